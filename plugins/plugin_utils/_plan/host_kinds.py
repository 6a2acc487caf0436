# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Constants that describe a standby host's current use. Modules can import them without importing the planner.

No side effects.
"""

from __future__ import annotations

PREPARING = "preparing"
RECOVERY = "recovery"
DRILL = "drill"
REMOVED = "removed"
