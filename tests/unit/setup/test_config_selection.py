# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selection of the host whose ``config.yaml`` is applied, and reasons not to change any file."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import config_selection

HOSTS = ["a1", "b1", "c1"]
PATH = "/etc/dsm/config.yaml"
MISSING = {"error_code": "CONFIG_MISSING", "msg": "There is no file."}
SILENT = {"unreachable": True, "msg": "no route"}
INVALID = {"error_code": "CRON_INVALID", "reasons": [{"code": "CRON_INVALID", "message": "no schedule"}]}
EMPTIED = {"error_code": "CONFIG_EMPTIED", "reasons": [{"code": "CONFIG_EMPTIED", "message": "it is empty"}]}


def read(applied: bool = True, backup: str = "new", **settings: str) -> dict[str, Any]:
    """The result for a file whose backup section is to be ``new``."""
    before = {"backup": backup, "auditBackup": None, "applied": applied}
    return {"config": PATH, "settings": settings, "before": before, "after": dict(before, backup="new")}


SAME, OLD = read(cluster="1", ntp="1"), read(cluster="0", ntp="1")


@pytest.mark.parametrize(
    ("found", "told"),
    [
        ([SAME, SAME, SAME], {}),
        ([MISSING, SAME, SILENT], {}),
        ([SAME, read(cluster="1", ntp="1", backup="old"), SAME], {}),
        ([SAME, SAME, OLD], {"CONFIG_DIFFERS": "one on a1, b1; another on c1 (differing sections: cluster)"}),
        ([SAME, MISSING, read(cluster="1")], {"CONFIG_DIFFERS": "one on a1; another on c1 (differing sections: ntp)"}),
        ([SAME, EMPTIED, MISSING], {}),
        ([MISSING, EMPTIED, EMPTIED], {"CONFIG_EMPTIED": "b1, c1: it is empty"}),
        ([SAME, OLD, INVALID], {"CRON_INVALID": "c1: ", "CONFIG_DIFFERS": "one on a1; another on b1"}),
        (
            [MISSING, MISSING, SILENT],
            {"CONFIG_MISSING": "on a1, b1", "HOST_UNREACHABLE": "c1: no route"},
        ),
    ],
)
def test_no_file_is_changed_while_two_say_different_things(found: list[dict[str, Any]], told: dict[str, str]) -> None:
    reasons = config_selection.check_config_files(found, HOSTS, PATH)
    assert [reason["code"] for reason in reasons] == list(told)
    assert all(
        text in reason["message"] and reason["remedy"] for reason, text in zip(reasons, told.values(), strict=False)
    )


@pytest.mark.parametrize(
    ("found", "host"),
    [
        ([SAME, SAME, SAME], "a1"),
        ([SILENT, MISSING, SAME], "c1"),
        # This run changes only the file of b1.
        ([SAME, read(backup="old"), SAME], "b1"),
        # An earlier run changed the file of c1, but did not apply it.
        ([SAME, read(backup="old"), read(applied=False)], "c1"),
        ([MISSING, MISSING, SILENT], ""),
    ],
)
def test_one_file_is_applied(found: list[dict[str, Any]], host: str) -> None:
    assert config_selection.choose_config_host(found, HOSTS) == host
