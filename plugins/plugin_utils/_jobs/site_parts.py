# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Provides the ``_site`` filter, through which templates read the site's hosts and what follows from them."""

from __future__ import annotations

import typing as t

import jinja2

from .._common.site_task_files import classify_redirect_step
from .._inventory.target_hosts import TargetHosts
from .._plan.facts.node_regions import AWAY_STEPS, HOME_STEPS
from .._recovery_kit.kit_task_files import list_delegate_hosts
from .._settings import setting_lookup
from .._shipping.ship_plan import find_former_production


class SiteParts(TargetHosts):
    """Adds the parts that depend on the site's task files, its redirection steps or its event log."""

    @property
    def kit_hosts(self) -> list[str]:
        """The groups that a recovery kit must reach, and the hosts to which their task files delegate."""
        groups = self._list_groups_to_read("dsm_second_store_group")
        inventories = self._variables.get("ansible_inventory_sources") or []
        return [*groups, *list_delegate_hosts(self._hostvars, self._groups, groups, inventories)]

    @property
    def former_production(self) -> dict[str, t.Any]:
        """The cluster that was replaced last according to the event log. It is empty if there is none."""
        folded = (self._variables.get("__dsm_event_log") or {}).get("folded")
        return find_former_production(folded) if folded else {}

    @property
    def redirect_kinds(self) -> list[str]:
        """The kind of each step that redirects clients to the DR node."""
        steps = self._settings.value_for(self.named_dr_node or self.dr_nodes[0], AWAY_STEPS)
        return [classify_redirect_step(step) for step in steps or ()]

    @property
    def home_redirect_kinds(self) -> dict[str, list[str]]:
        """The same for the home site, by variable. ``dsm_home_service_steps`` does not take its default here."""
        if not self.failback_nodes:
            return {}
        host = self.failback_nodes[0]
        given = {
            HOME_STEPS: self._hostvars[host].get(HOME_STEPS),
            AWAY_STEPS: self._settings.value_for(host, AWAY_STEPS),
        }
        return {name: [classify_redirect_step(step) for step in steps or ()] for name, steps in given.items()}


@setting_lookup.reads_undefined
@jinja2.pass_context
def read_site_part(context: t.Any, name: str) -> t.Any:
    """Return a property of :class:`SiteParts`: ``'dr_nodes' | kmsops.fortanix_dsm._site``."""
    with setting_lookup.refuse_in_template():
        return getattr(SiteParts(context, setting_lookup.build_template_settings(context)), name)
