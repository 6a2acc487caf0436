# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wraps text so that the terminal does not split words."""

from __future__ import annotations

import shutil
import textwrap
from typing import TextIO


def say(*texts: object, file: TextIO | None = None) -> None:
    """Print each text on lines of its own. Indented lines are commands or tables, and stay whole."""
    width = shutil.get_terminal_size().columns
    wrapper = textwrap.TextWrapper(width, break_long_words=False, break_on_hyphens=False)
    for line in "\n".join(map(str, texts)).split("\n"):
        print(line if line.startswith(" ") else wrapper.fill(line), file=file, flush=True)
