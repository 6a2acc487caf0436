# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the rule for a recovery account may go into a drop-in file."""

from __future__ import annotations

import fnmatch

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.account import sshd_layout, sshd_rule

INCLUDE = "Include /etc/ssh/sshd_config.d/*.conf\n"
FILES = {
    "/etc/ssh/block": "Match Group staff\nForceCommand /bin/false\n",
    "/etc/ssh/harmless block": "Match Group staff\nX11Forwarding no\n",
    "/etc/ssh/setting": "PermitTTY no\n",
    "/etc/ssh/kmsops-other": "Match User other\nPermitTTY no\n",
    "/etc/ssh/kmsops-edited": "Match User other,d*\nPermitTTY no\n",
}


@pytest.mark.parametrize(
    ("config", "is_allowed"),
    [
        (f"{INCLUDE}PasswordAuthentication no\n#Match User anoncvs\n#\tPermitTTY no\n", True),
        ('include = "sshd_config.d/*" # local settings\r\n', True),
        (f"#{INCLUDE}", False),
        ("Include /etc/ssh/*.conf\n", False),
        (f"Match Group staff\n{INCLUDE}", False),
        (f"{INCLUDE}MATCH User ada\n\tpermittty=no", False),
        (f"{INCLUDE}Match all\nPasswordAuthentication no\n", False),
        (f"{INCLUDE}Include setting block\n", False),
        (f'{INCLUDE}Include "harmless block"\nPermitTTY no\n', True),
        (f"{INCLUDE}Match Group staff\nInclude setting\n", False),
        (f"{INCLUDE}Include kmsops-other\n", True),
        (f"{INCLUDE}Include kmsops-edited\n", False),
    ],
)
def test_a_drop_in_file_must_be_read_and_override_nothing(config: str, is_allowed: bool) -> None:
    def read_files(pattern: str) -> list[tuple[str, str]]:
        return [(path, FILES[path]) for path in fnmatch.filter(FILES, pattern)]

    layout = sshd_layout.parse_layout("/etc/ssh/sshd_config", config, read_files)
    assert layout.allows_drop_in("/etc/ssh/sshd_config.d/50-new.conf", "dsm", sshd_rule.KEYWORDS) is is_allowed
