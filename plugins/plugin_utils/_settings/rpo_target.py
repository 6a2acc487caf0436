# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Looks up the site's backup schedule to derive the default RPO target."""

from __future__ import annotations

import contextlib
import typing as t

import jinja2

from . import host_variables
from .schedule_targets import choose_default_target
from .setting_lookup import Settings, build_template_settings, reads_undefined


def read_default_target(settings: Settings, host: str) -> int:
    """Return the default RPO target in seconds, for a task on this host."""
    return choose_default_target({_read_schedule(settings, other) for other in (host, *settings.list_site_hosts())})


def _read_schedule(settings: Settings, host: str) -> str:
    """Return a host's backup schedule, or "". The rest of ``dsm_backup`` may be in a locked vault."""
    with contextlib.suppress(*host_variables.FAILURES):
        has_section = isinstance(settings.value_for(host, "dsm_backup"), t.Mapping)
        if has_section or settings.read_for_host(host, ["dsm_backup_schedule"]):
            return str(settings.value_for(host, "dsm_backup_schedule"))
    return ""


@reads_undefined
@jinja2.pass_context
def derive_rpo_target(context: t.Any, host: str) -> int:
    """Return the default RPO target for a template: ``inventory_hostname | kmsops.fortanix_dsm._derive_rpo_target``."""
    return read_default_target(build_template_settings(context), host)
