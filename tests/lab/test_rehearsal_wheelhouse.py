# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The wheels for the lab's hosts, whose Python is older than the one that downloads them."""

from __future__ import annotations

from rehearsal import wheelhouse

PINS = f"""\
# A comment
always==1.0 \\
    --hash=sha256:aa \\
    --hash=sha256:bb
split==1.0 ; python_version <= "{wheelhouse.PYTHON}" \\
    --hash=sha256:cc
split==2.0 ; python_version > "{wheelhouse.PYTHON}" \\
    --hash=sha256:dd
"""


def test_markers_are_evaluated_for_the_python_of_the_hosts() -> None:
    assert [line.split() for line in wheelhouse.select_pins(PINS).splitlines()] == [
        ["always==1.0", "--hash=sha256:aa", "--hash=sha256:bb"],
        ["split==1.0", "--hash=sha256:cc"],
    ]
