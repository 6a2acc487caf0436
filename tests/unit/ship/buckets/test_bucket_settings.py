# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings about the settings of a bucket."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.buckets import bucket_settings


@pytest.mark.parametrize(
    ("endpoint", "warns"),
    [
        ("http://s3.example.test", True),
        ("http://localhost.example.test", True),
        ("http://ada:canary-2e@s3.example.test", True),
        ("https://s3.example.test", False),
        ("http://127.0.0.1:9000", False),
        (None, False),
    ],
)
def test_an_endpoint_without_tls_gets_a_warning(endpoint: str | None, warns: bool) -> None:
    sources = [{"bucket": {"type": "s3", "name": "b", "endpoint": endpoint}}, {"bucket": None}]
    found = list(bucket_settings.list_tls_warnings(sources))
    assert bool(found) is warns
    assert "canary" not in str(found)
