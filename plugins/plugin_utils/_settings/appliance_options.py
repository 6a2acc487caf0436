# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Reads the port of the API from ``dsm_appliance``, for tasks that do not run on a node."""

from __future__ import annotations

import typing as t

from ...module_utils._base.settings import appliance


def read_api_port(given: t.Any, of_service: bool = False) -> int:
    """Return the port of the API on the nodes, or under the service name. ``given`` is ``dsm_appliance``."""
    settings = appliance.parse_appliance(given)
    return settings.port_of_service if of_service else settings.api_port
