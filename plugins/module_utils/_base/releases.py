# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines this collection's version, and describes how to install a supported Ansible. No side effects."""

from __future__ import annotations

#: Copied from galaxy.yml, which a module cannot read. A test checks that the two match.
COLLECTION_VERSION = "0.8.0"


def describe_ansible_upgrade(oldest: str) -> str:
    """Return the fix for an outdated Ansible. It uninstalls first, because pipx keeps an installation's Python."""
    return (
        f"Use ansible-core {oldest} or newer, which requires at least Python 3.10 on the controller. With Python "
        f"3.11: pipx uninstall ansible-core; pipx install --python python3.11 'ansible-core>={oldest}'"
    )
