# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Constants for what a standby host is currently used for. Modules can import them without the planner.

No side effects.
"""

from __future__ import annotations

PREPARING = "preparing"
RECOVERY = "recovery"
DRILL = "drill"
REMOVED = "removed"
