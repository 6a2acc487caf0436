# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""config.yaml is encrypted for the owners of the recipient files, and never for their issuers."""

from __future__ import annotations

import pytest
from named_certificates import issue

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping.escrow_recipients import (
    read_recipient_certificates,
)

ROOT, CA = issue("Root"), issue("CA", "Root")
ADA, BO = issue("Ada", "CA"), issue("Bo", "CA")
CY, CY_RENEWED, DI = issue("Cy"), issue("Cy"), issue("Di")
USABLE = {
    "one certificate": ([ADA], [ADA]),
    "with its issuer": ([ADA, CA], [ADA]),
    "with its whole chain, in any order": ([ADA, ROOT, CA], [ADA]),
    "two people": ([ADA, BO], [ADA, BO]),
    "two people, each with a chain": ([ADA, CA, ROOT, BO, CA, ROOT], [ADA, BO]),
    "self-signed people": ([CY, CY_RENEWED, DI], [CY, CY_RENEWED, DI]),
    "a CA that was named on purpose": ([CA, ROOT], [CA]),
}
UNCLEAR = {
    "the issuer comes first": [CA, ADA],
    "a chain with a gap": [ADA, ROOT],
    "people with different issuers": [CY, ADA, CA],
}


@pytest.mark.parametrize("case", USABLE)
def test_the_owners_are_the_recipients(case: str) -> None:
    listed, owners = USABLE[case]
    chains = [] if listed == owners else ["a.pem"]
    found = read_recipient_certificates({"a.pem": "".join(listed)})
    assert found == {"certificates": owners, "unusable": [], "chains": chains}


@pytest.mark.parametrize("case", UNCLEAR)
def test_a_file_is_refused_if_somebody_might_lose_or_gain_access(case: str) -> None:
    found = read_recipient_certificates({"a.pem": "".join(UNCLEAR[case])})
    (why,) = found["unusable"]
    assert why.startswith("a.pem") and found["certificates"] == []


def test_an_issuer_with_a_file_of_its_own_is_a_recipient() -> None:
    assert read_recipient_certificates({"a.pem": ADA + CA, "b.pem": CA, "c.pem": ADA})["certificates"] == [ADA, CA]
