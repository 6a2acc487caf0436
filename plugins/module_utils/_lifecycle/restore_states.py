# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The states that a node's restore journal can record. No side effects."""

from __future__ import annotations

RUNNING = "running"
FAILED = "failed"
DONE = "steps_done"
RESTORED = "restored"
