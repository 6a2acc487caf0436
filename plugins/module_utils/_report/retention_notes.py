# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""LEGACY: re-exports."""

from __future__ import annotations

from .._store.retention.retention_notes import describe_history as describe_history
from .._store.retention.retention_notes import explain_hold as explain_hold
from .._store.retention.retention_notes import format_warnings as format_warnings
