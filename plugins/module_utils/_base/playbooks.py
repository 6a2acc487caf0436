# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The commands that messages name. The summary of a run adapts them to how that run was started. Pure."""

from __future__ import annotations

import re

#: A command with its inventory, its playbook and its options, and the punctuation after it
COMMAND = re.compile(
    r"ansible(?:-playbook)? -i (\S+) (?:kmsops\.fortanix_dsm\.(\w+))?((?: ?-(?:e|m ping) \S*[^\s.,;]| --check)*)[.,;]?"
)
#: Stands for the DR node where a message cannot know it. The summary replaces it if it can.
HOST = "HOST"


def command(playbook: str, *options: str, **variables: str) -> str:
    """Return the command that runs a playbook of the collection."""
    given = [f"-e {name}={value}" for name, value in variables.items()]
    return " ".join([f"ansible-playbook -i inventory kmsops.fortanix_dsm.{playbook}", *given, *options])


def prepare(host: str = HOST) -> str:
    """Return the command that prepares a DR node."""
    return command("prepare_dr_node", dsm_confirm=host)


def rehearse(host: str = HOST) -> str:
    """Return the command that rehearses the recovery on a DR node."""
    return command("rehearse", dsm_rehearsal_host=host)
