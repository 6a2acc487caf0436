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
  - Reads names of files, the help of C(sdkms-cluster), pods, the output of C(nodetool), ports and certificates, for the
    playbooks C(check_appliance), C(test_dr_node) and C(discover). It changes nothing, and returns no secrets.
  - The help of the vendor's commands is only read on a node without a cluster.
  - This module is private to the collection. Its options and its result can change at any time.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.node.own_api
attributes:
  diff_mode:
    support: N/A
    details:
      - This module only reads.
options:
  config_path:
    description: Where C(config.yaml) is expected. Other places are searched, too.
    type: path
    default: /etc/dsm/config.yaml
  deliveries:
    description: Directories to which DSM delivers backups. Those that this host has are listed.
    type: list
    elements: path
    default: []
  store_path:
    description: Directory of the backup store.
    type: path
    default: /srv/dsm-store
  thorough:
    description: Whether to read also what no setting depends on, such as CronJobs and the statistics of the database.
    type: bool
    default: true
  timeout:
    description:
      - Time to wait for one command, in seconds. One that times out is repeated once, with three times as much.
    default: 60
"""

EXAMPLES = r"""
- name: Read how the appliance works
  kmsops.fortanix_dsm.appliance_info:
    config_path: /home/administrator/config.yaml
  register: appliance
"""

RETURN = r"""
answers:
  description: What the host and its tools have answered.
  returned: success
  type: dict
"""

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.local_node import build_local_api_spec
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.survey.appliance_survey import (
    ApplianceSurvey,
)


def survey_appliance(context: module.ModuleContext) -> module.ModuleOutcome:
    return module.ModuleOutcome(False, answers=ApplianceSurvey(context).collect_answers())


def main() -> None:
    spec = dict(
        module.build_kubeconfig_spec(60.0),
        config_path={"type": "path", "default": "/etc/dsm/config.yaml"},
        deliveries={"type": "list", "elements": "path", "default": []},
        store_path={"type": "path", "default": "/srv/dsm-store"},
        thorough={"type": "bool", "default": True},
        **module.build_appliance_spec(),
        **build_local_api_spec(),
    )
    module.run_module(spec, survey_appliance)


if __name__ == "__main__":
    main()
