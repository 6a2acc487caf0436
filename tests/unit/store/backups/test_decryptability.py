# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a node opens a backup, from the evidence of any caller."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.decryptability import (
    Against,
    Evidence,
    opens,
)

FITTING = Evidence(made_by="5.6", node_runs="5.6", sealed_releases=("5.6",))


@pytest.mark.parametrize(
    ("changes", "certainty"),
    [
        ({}, "presumed"),
        ({"copy_is_certain": True}, "golden"),
        ({"has_opened": True}, "proved"),
        ({"made_by": ""}, "presumed"),
        ({"node_runs": ""}, "presumed"),
        ({"sealed_releases": ("",)}, "presumed"),
        ({"sealed_releases": ("5.5", "5.6")}, "presumed"),
    ],
)
def test_what_is_unknown_rules_nothing_out(changes: dict, certainty: str) -> None:
    assert opens(FITTING._replace(**changes)) == (certainty, ())


@pytest.mark.parametrize(
    ("changes", "against"),
    [
        ({"is_damaged": True}, [Against.DAMAGED]),
        ({"made_by": "5.5"}, [Against.MADE_BY_OTHER_RELEASE]),
        ({"has_failed": True}, [Against.DID_NOT_OPEN]),
        ({"sealed_releases": ()}, [Against.NO_COPY]),
        ({"copy_is_refuted": True}, [Against.NO_COPY]),
        ({"sealed_releases": ("5.4", "5.5")}, [Against.SEALED_FOR_OTHER_RELEASE]),
        ({"node_runs": "5.7"}, [Against.MADE_BY_OTHER_RELEASE, Against.SEALED_FOR_OTHER_RELEASE]),
    ],
)
def test_all_reasons_count_more_than_an_earlier_success(changes: dict, against: list[Against]) -> None:
    evidence = FITTING._replace(has_opened=True, copy_is_certain=True, **changes)
    assert opens(evidence) == ("impossible", tuple(against))
