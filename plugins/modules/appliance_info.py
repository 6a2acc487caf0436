#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: appliance_info
short_description: (Private) Inspect a DSM appliance
version_added: 0.2.0
description:
  - Collects file names, the C(sdkms-cluster) help text, pods, C(nodetool) output, ports and certificates for the
    C(check_appliance), C(test_dr_node) and C(discover) playbooks. The module does not make changes or return secrets.
  - The help text of the vendor's commands is read only on a node that has no cluster.
  - This module is private to the collection. Its options and its result can change at any time.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.node.own_api
options:
  config_path:
    description: The expected path of C(config.yaml). Other locations are also searched.
    type: path
    default: /etc/dsm/config.yaml
  deliveries:
    description: Directories to which DSM delivers backups. The module lists the directories that exist on this host.
    type: list
    elements: path
    default: []
  store_path:
    description: Directory of the backup store.
    type: path
    default: /srv/dsm-store
  timeout:
    description:
      - Time to wait for each command, in seconds. A command that times out is retried once, with three times the
        timeout.
    default: 60
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

from ..module_utils._base import module
from ..module_utils._cluster.local_node import build_local_api_spec
from ..module_utils._lifecycle.survey.appliance_survey import ApplianceSurvey


def survey_appliance(context: module.ModuleContext) -> module.ModuleOutcome:
    return module.ModuleOutcome(False, answers=ApplianceSurvey(context).collect_answers())


def main() -> None:
    spec = dict(
        module.build_kubeconfig_spec(60.0),
        config_path={"type": "path", "default": "/etc/dsm/config.yaml"},
        deliveries={"type": "list", "elements": "path", "default": []},
        store_path={"type": "path", "default": "/srv/dsm-store"},
        **module.build_appliance_spec(),
        **build_local_api_spec(),
    )
    module.run_module(spec, survey_appliance)


if __name__ == "__main__":
    main()
