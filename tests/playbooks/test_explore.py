# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The explorer runs a story with real playbooks, and can continue it from any moment."""

from __future__ import annotations

from pathlib import Path

import pytest
from explore.story import Moment, Teller, new_site


@pytest.fixture
def teller(tmp_path: Path) -> Teller:
    return Teller(new_site(tmp_path))


def told(teller: Teller, moment: Moment, text: str) -> Moment:
    """Run a step that must have no findings. Returns the moment after it."""
    after = teller.tell(moment, text)
    assert after.moment is not None
    assert not after.findings
    return after.moment


@pytest.mark.slow(reason="it takes several runs; CI plays the usual cases of this file")
def test_a_story_goes_on_from_any_moment(teller: Teller) -> None:
    cut_off = told(teller, teller.beginning, "prepare dr1 cut at cluster_remove@dc1-n1")
    assert cut_off.view.machines["dr1"].node_of == cut_off.view.service
    assert cut_off.guests == {"dr1"}
    prepared = told(teller, told(teller, cut_off, "write"), "prepare dr1")
    assert not prepared.view.machines["dr1"].disk
    assert prepared.view.openable("dr1")
    assert prepared.line == "prepare dr1 cut at cluster_remove@dc1-n1; write; prepare dr1"

    assert teller.tell(cut_off, "production back").moment is None
    lost = told(teller, cut_off, "production lost")
    assert not lost.view.served.works
    assert not lost.view.stored or not lost.view.machines["dr1"].isolated
