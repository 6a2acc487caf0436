# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The wiped recovery has left one copy, and the preparation of the DR node none."""

from __future__ import annotations

import json

KEPT = "/var/lib/kmsops-kept"


def test_the_copy_is_of_the_flushed_database_and_has_hard_links(host, of):
    of("dr1")
    with host.sudo():
        (name,) = host.file(KEPT).listdir()
        manifest = json.loads(host.file(f"{KEPT}/{name}/manifest.json").content_string)
    assert manifest["notes"] == []
    assert manifest["linked"] > 0


def test_the_copy_is_unchanged(host, of):
    of("dr1")
    with host.sudo():
        assert host.run(f"cd {KEPT}/*/ && sha256sum --check --quiet --strict SHA256SUMS").rc == 0


def test_only_root_reads_the_copy(host, of):
    of("dr1")
    with host.sudo():
        assert host.check_output(f"stat --format '%U %a' {KEPT} {KEPT}/*").splitlines() == ["root 700"] * 2
