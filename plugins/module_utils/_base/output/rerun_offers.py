# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""LEGACY: delete this file. Use ``Way(text, build_rerun(...))``."""

from __future__ import annotations

from ..problems import Way
from .playbook_commands import build_rerun

Offer = Way


def build_offer(words: str, **variables: str) -> Way:
    return Way(words, build_rerun(**variables))
