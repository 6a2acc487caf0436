# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the severity scale used to sort outstanding work. No side effects."""

from __future__ import annotations

import enum


class Severity(enum.IntEnum):
    """The consequence of leaving work undone, worst first."""

    TWO_CLUSTERS = enum.auto()
    NO_SERVICE = enum.auto()
    KEYS_AT_RISK = enum.auto()
    NO_BACKUPS = enum.auto()
    TOO_FEW_NODES = enum.auto()
    NO_DR_NODE = enum.auto()
    NO_MARGIN = enum.auto()
    CHORE = enum.auto()
