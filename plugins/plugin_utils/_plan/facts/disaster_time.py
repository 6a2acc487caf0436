# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines the disaster time to use when reporting data loss. No side effects.

The client gate does not use this module, because only a time given in the current command may relax its check.
"""

from __future__ import annotations

from ..site import Backup, LimitName, NotedLimit, Site


def find_reported_disaster_time(restored: Backup, site: Site) -> float | None:
    """Return the disaster time from this command, falling back to the time that an earlier run recorded for this
    recovery.
    """
    if site.disaster_at is not None:
        return site.disaster_at
    noted = find_current_disaster_note(site)
    if noted is None or restored.taken is None:
        return None
    is_about_earlier_disaster = noted.given_at < restored.taken.earliest
    return None if is_about_earlier_disaster else noted.value


def find_current_disaster_note(site: Site) -> NotedLimit | None:
    """Return the disaster time recorded on a DR node, unless an operator has since aborted that recovery."""
    noted = _find_note("disaster_at", site)
    called_off = _find_note("called_off", site)
    if noted and called_off and called_off.given_at >= noted.given_at:
        return None
    return noted


def _find_note(name: LimitName, site: Site) -> NotedLimit | None:
    return next((limit for limit in site.noted_limits if limit.name == name), None)
