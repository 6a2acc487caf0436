# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Removes the text that Ansible and modules add around a failure message. No side effects."""

from __future__ import annotations

import re

_PREFIX = re.compile(r"^(Task failed: |Action failed: |Module failed: |Failed to connect to the host via ssh: )+")
#: Ansible's account of how it reached the filter that rejected a value
_BEFORE_A_WRONG_VALUE = re.compile(r"(?s)^.*(?:\._\w+' failed|original message): (?=VARIABLE_TYPE: )")


def strip_ansible_prefixes(text: str) -> str:
    """Return a message without the prefixes that Ansible adds."""
    return _PREFIX.sub("", _BEFORE_A_WRONG_VALUE.sub("", text.strip()))
