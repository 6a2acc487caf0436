#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: host_survey
short_description: (Private) Survey a host in one call
version_added: 0.9.0
description:
  - Looks for programs and files, and reads the other facts about a host that the setup and readiness checks need.
  - Each fact is read only if its option is set. A fact that cannot be read is empty.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.node.read_back
options:
  programs:
    description: The programs to look for.
    type: list
    elements: str
    default: []
  files:
    description: The files and directories to look for.
    type: list
    elements: str
    default: []
  disk:
    description: A path on the disk whose free space is measured. It does not have to exist yet.
    type: str
  host_key_file:
    description: One of the host's public SSH host key files. The other host keys are in the same directory.
    type: str
  openssh:
    description: Whether to read the OpenSSH version.
    type: bool
    default: false
  version_argv:
    description: A command that prints the DSM version. It runs only if O(read_back) finds a node without a cluster.
    type: list
    elements: str
  store_python:
    description: A Python interpreter that must be able to import paramiko.
    type: str
  watcher_config:
    description: The configuration file of a quorum watcher.
    type: str
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

from ..module_utils._base import module
from ..module_utils._lifecycle.survey import host_facts

ARGUMENT_SPEC = {
    "programs": {"type": "list", "elements": "str", "default": []},
    "files": {"type": "list", "elements": "str", "default": []},
    "disk": {"type": "str"},
    "host_key_file": {"type": "str"},
    "openssh": {"type": "bool", "default": False},
    "version_argv": {"type": "list", "elements": "str"},
    "store_python": {"type": "str"},
    "watcher_config": {"type": "str"},
    "read_back": {"type": "dict"},
}


def main() -> None:
    module.run_module(ARGUMENT_SPEC, host_facts.survey_host)


if __name__ == "__main__":
    main()
