# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The release of this collection, and how to get an Ansible that runs it. Pure."""

from __future__ import annotations

#: As in galaxy.yml, which a module cannot read. A test compares the two.
COLLECTION_VERSION = "0.6.0"


def describe_ansible_upgrade(oldest: str) -> str:
    """Return the remedy for an old Ansible. pipx keeps the Python of an installation, so that has to go first."""
    return (
        f"Use ansible-core {oldest} or newer, which requires at least Python 3.10 on the controller. With Python "
        f"3.11: pipx uninstall ansible-core; pipx install --python python3.11 'ansible-core>={oldest}'"
    )
