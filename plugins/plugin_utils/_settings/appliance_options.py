# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Reads from ``dsm_appliance`` what tasks on other hosts than a node need."""

from __future__ import annotations

import typing as t

from ...module_utils._base.settings import appliance


def port(given: t.Any, of_service: bool = False) -> int:
    """Return the port of the API on the nodes, or under the service name. ``given`` is ``dsm_appliance``."""
    settings = appliance.read(given)
    return settings.port_of_service if of_service else settings.api_port
