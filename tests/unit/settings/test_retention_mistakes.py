# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Valid settings that are slips stop a run that deletes, and ordinary ones do not."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.module_table import MODULES
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.duration_settings import (
    convert_duration_options,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.retention_mistakes import (
    check_retention_mistakes,
)


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"dsm_keep_history": None, "daily": 7, "monthly": 3}, "indent daily and monthly"),
        ({"dsm_keep_whithin": "2d"}, "Did you mean dsm_keep_within?"),
        ({"dsm_source_clean_older_than": "3m"}, "write 3min or 93d"),
        ({"dsm_max_age": "36m"}, "write 36min or 1116d"),
        ({"dsm_keep_weekly": 8}, "Did you mean dsm_keep_history?"),
        ({"dsm_keep_montly": 8}, "Did you mean dsm_keep_history?"),
        ({"dsm_keep_last": 60}, "Did you mean dsm_keep?"),
        ({"dsm_source_keep": 60}, "Did you mean dsm_source_clean_keep?"),
        ({"dsm_max_age": "2d", "dsm_keep_within": "30d"}, "raise dsm_max_age"),
        ({"dsm_max_age": "172800s", "dsm_keep_within": "4w "}, "raise dsm_max_age"),
        ({"dsm_max_age": "1d", "_raw_params": "12h"}, "without spaces"),
    ],
)
def test_a_slip_is_named(given: dict[str, object], said: str) -> None:
    (reason,) = check_retention_mistakes(list(given), given)
    assert said in reason.remedy and reason.is_hard


WITHOUT_UNIT = [1, 30, 730, 2592000, -1, 0.5, 30.0, "30", " 30 ", "30.", "1e3", "1_000"]


@pytest.mark.parametrize("name", ["dsm_max_age", "dsm_keep_within", "dsm_source_clean_older_than"])
@pytest.mark.parametrize("age", WITHOUT_UNIT)
def test_a_variable_needs_a_unit(name: str, age: object) -> None:
    (reason,) = check_retention_mistakes([name], {name: age})
    assert (reason.code, reason.is_hard) == ("RETENTION_UNCLEAR", True) and reason.message.startswith(name)


@pytest.mark.parametrize(
    ("module", "option", "holder"),
    [
        ("backup_prune", "max_age", "dsm_max_age"),
        ("backup_prune", "keep_within", "dsm_keep_within"),
        ("backup_table", "max_age", "dsm_max_age"),
        ("source_clean", "older_than", "dsm_source_clean_older_than"),
        ("source_clean", "older_than", "older_than"),
    ],
)
def test_a_module_option_needs_a_unit(module: str, option: str, holder: str) -> None:
    ages = MODULES[module].retention_ages
    for age in (*WITHOUT_UNIT, "6m"):
        converted, (reason,) = convert_duration_options({option: age}, {"forks": age, holder: age}, ages)
        assert not converted and reason.code == "RETENTION_UNCLEAR" and reason.message.startswith(holder)
    for age, seconds in (("30s", 30), ("1.5h", 5400), ("0", 0), (0, 0), (None, None)):
        assert convert_duration_options({option: age}, {}, ages) == ({option: seconds}, [])


def test_an_age_that_deletes_nothing_may_be_in_seconds() -> None:
    assert convert_duration_options({"max_age": "30"}, {}, MODULES["backup_verify"].retention_ages) == (
        {"max_age": 30},
        [],
    )


@pytest.mark.parametrize("age", ["90min", "30s", "30 days", 0, "0", 0.0, False, None, ""])
def test_ordinary_settings_pass(age: object) -> None:
    given = {"dsm_max_age": age, "dsm_keep": 3, "dsm_keep_within": "1s", "dsm_keep_wiped_days": 7, "daily": "own"}
    assert check_retention_mistakes([*given, "dsm_keep_note", "keep"], given) == []
