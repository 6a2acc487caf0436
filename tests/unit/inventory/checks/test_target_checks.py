# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A command of the operator that names hosts must name the host that it is run for."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import target_checks

HOSTVARS = {
    "dr1": {"dsm_address": "203.0.113.1", "dsm_node_name": "oor-dsm1"},
    "dr10": {"dsm_address": "203.0.113.10"},
}
RIGHT = {
    "its name": ["isolate", "dr1"],
    "its address": ["isolate", "--host=203.0.113.1"],
    "its name in Kubernetes, with a domain": ["ssh", "fw", "isolate OOR-DSM1.example.com"],
    "no host": ["/usr/local/sbin/isolate-site", "madrid"],
    "both": ["isolate", "dr1", "dr10"],
    "nothing": [],
}
WRONG = {
    "another name": ["isolate", "dr10"],
    "another address": "isolate root@203.0.113.10:443",
    "a step": [{"name": "a", "argv": ["true"]}, {"name": "b", "argv": ["pool", "--add", "dr10"]}],
}


@pytest.mark.parametrize("command", RIGHT.values(), ids=RIGHT)
def test_a_command_for_this_host_passes(command):
    assert target_checks.check_hosts_in_commands({"dsm_isolate_argv": command}, "dr1", HOSTVARS, HOSTVARS) == []


@pytest.mark.parametrize("command", WRONG.values(), ids=WRONG)
def test_a_command_for_another_host_is_told(command):
    (found,) = target_checks.check_hosts_in_commands({"dsm_isolate_argv": command}, "dr1", HOSTVARS, HOSTVARS)
    assert (found.code, found.is_hard) == ("COMMAND_NAMES_OTHER_HOST", False)
    assert "dr10, but this run is for dr1" in found.message
