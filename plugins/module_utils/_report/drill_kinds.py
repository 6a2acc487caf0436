# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""LEGACY: re-exports."""

from __future__ import annotations

from .._store.drill_kinds import is_rehearsal as is_rehearsal
from .._store.drill_kinds import is_restored_unchecked as is_restored_unchecked
