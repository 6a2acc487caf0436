# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a node opens a backup, from the evidence of any caller."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.decryptability import (
    DecryptionEvidence,
    DecryptionObstacle,
    judge_decryptability,
)

FITTING = DecryptionEvidence(made_by="5.6", node_runs="5.6", sealed_releases=("5.6",))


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
    assert judge_decryptability(FITTING._replace(**changes)) == (certainty, ())


@pytest.mark.parametrize(
    ("changes", "against"),
    [
        ({"is_damaged": True}, [DecryptionObstacle.DAMAGED]),
        ({"made_by": "5.5"}, [DecryptionObstacle.MADE_BY_OTHER_RELEASE]),
        ({"has_failed": True}, [DecryptionObstacle.DID_NOT_OPEN]),
        ({"sealed_releases": ()}, [DecryptionObstacle.NO_COPY]),
        ({"copy_is_refuted": True}, [DecryptionObstacle.NO_COPY]),
        ({"sealed_releases": ("5.4", "5.5")}, [DecryptionObstacle.SEALED_FOR_OTHER_RELEASE]),
        ({"node_runs": "5.7"}, [DecryptionObstacle.MADE_BY_OTHER_RELEASE, DecryptionObstacle.SEALED_FOR_OTHER_RELEASE]),
    ],
)
def test_all_reasons_count_more_than_an_earlier_success(changes: dict, against: list[DecryptionObstacle]) -> None:
    evidence = FITTING._replace(has_opened=True, copy_is_certain=True, **changes)
    assert judge_decryptability(evidence) == ("impossible", tuple(against))
