# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Valid settings that are slips stop a run that deletes, and ordinary ones do not."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.retention_mistakes import (
    check_retention_mistakes,
)


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"dsm_keep_history": None, "daily": 7, "monthly": 3}, "indent daily and monthly"),
        ({"dsm_keep_whithin": "2d"}, "Did you mean dsm_keep_within?"),
        ({"dsm_source_clean_older_than": "3m"}, "write 3min or 93d"),
        ({"dsm_keep_weekly": 8}, "Did you mean dsm_keep_history?"),
        ({"dsm_keep_montly": 8}, "Did you mean dsm_keep_history?"),
        ({"dsm_keep_last": 60}, "Did you mean dsm_keep?"),
        ({"dsm_source_keep": 60}, "Did you mean dsm_source_clean_keep?"),
        ({"dsm_max_age": "2d", "dsm_keep_within": "30d"}, "raise dsm_max_age"),
        ({"dsm_max_age": 172800, "dsm_keep_within": "4w "}, "raise dsm_max_age"),
        ({"dsm_max_age": "1d", "_raw_params": "12h"}, "without spaces"),
    ],
)
def test_a_slip_is_named(given: dict[str, object], said: str) -> None:
    (reason,) = check_retention_mistakes(list(given), given)
    assert said in reason.remedy and reason.hard


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"dsm_max_age": 30}, "write 30d or 30s"),
        ({"dsm_keep_within": "7"}, "write 7d or 7s"),
        ({"dsm_max_age": 172800, "dsm_keep_within": 2592000}, "raise dsm_max_age"),
        ({"dsm_max_age": "2d", "dsm_keep_within": "2592000.0"}, "raise dsm_max_age"),
    ],
)
def test_a_released_number_of_seconds_only_gets_a_warning(given: dict[str, object], said: str) -> None:
    (reason,) = check_retention_mistakes(list(given), given)
    assert said in reason.remedy and not reason.hard


@pytest.mark.parametrize("age", ["90m", "30s", 0, 1, 86400])
def test_ordinary_settings_pass(age: object) -> None:
    given = {"dsm_max_age": age, "dsm_keep": 3, "dsm_keep_within": "1s", "dsm_keep_wiped_days": 7, "daily": "own"}
    assert check_retention_mistakes([*given, "dsm_keep_note", "keep"], given) == []
