# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks of the guide, in an order in which each has its real job to do."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from playbench.measurement import Measurement, measure_playbook
from playbench.sizes import Size

if TYPE_CHECKING:
    from guide_site import GuideSite

ROOT = Path(__file__).resolve().parents[2]
#: The number of backups that the cleaning and pruning jobs each delete
EXPIRED = 12
CONFIRMED = {"dsm_confirm": "dr1"}
OPENED = {"dsm_open_service": True, "dsm_accepted_by": "Bench"}
ATTESTED = {"dsm_confirm": "dr1,spare1,spare2", "dsm_attested_by": "Bench"}


class Step(NamedTuple):
    """One row of the table. Its name is the playbook, followed by a colon and a variant if there are several."""

    name: str
    #: Text in the output that shows that the playbook has done its job
    proof: str
    variables: Mapping[str, object] = {}
    #: What happens to the site before this step
    event: Callable[[GuideSite], object] = lambda _site: None
    #: Whether later steps depend on this one, so that it runs even if it is not chosen
    is_needed: bool = False
    #: The code of a refusal that a first, unmeasured run reports together with its override
    override: str = ""


def change_schedule(site: GuideSite) -> None:
    site.variables["dsm_backup"] = {**site.setting("dsm_backup"), "cron_schedule": "40 * * * *"}
    site.vault["vault_dsm_scp_password"] = site.world.hosts["landing"].scp_password


def deliver_backup(site: GuideSite) -> None:
    site.deliver_scheduled(f"written at {site.world.now()}")


def leave_old_deliveries(site: GuideSite) -> None:
    from playbench.sites import restore_deliveries

    restore_deliveries(site, EXPIRED)
    site.variables["dsm_source_clean_older_than"] = "2h"


def add_datacenters(site: GuideSite) -> None:
    site.variables["dsm_relabel_steps"] = [{"name": "move", "argv": ["move-database", "{node}", "{datacenter}"]}]
    for name in site.groups["dsm_nodes"]:
        site.hostvars.setdefault(name, {})["dsm_datacenter"] = "dc2" if name == "dc2-n1" else "dc1"


def exchange_member(site: GuideSite) -> None:
    site.exchange("dc3-n1")
    site.enter_serial("dc3-n1")


def power_home_site(site: GuideSite, is_on: bool) -> None:
    for host in site.world.hosts.values():
        if host.production:
            host.alive = is_on


def end_false_alarm(site: GuideSite) -> None:
    power_home_site(site, is_on=True)
    site.world.service = site.production


#: The first day, the daily jobs, a disaster, and the day after
GUIDE = (
    Step("check_appliance", ""),
    Step("create_recovery_account", "", event=lambda site: site.remove_recovery_account()),
    Step("check_setup", ""),
    Step("configure_backup", "", event=change_schedule),
    Step("test_dr_node", "", CONFIRMED),
    Step("prepare_dr_node", "", {**CONFIRMED, "dsm_backup_max_age": "12h"}),
    Step("rehearse", ""),
    Step("schedule_jobs", "", {"dsm_mail_to": "oncall@example.com"}),
    Step("clean_sources:idle", ""),
    Step("ship_backups", "", event=deliver_backup),
    Step("verify_backups", ""),
    Step("list_backups", ""),
    Step("cluster_status", ""),
    Step("report_readiness", "", {"dsm_fail_when": "not_ready"}),
    Step("clean_sources", "", event=leave_old_deliveries),
    Step("prune_backups", ""),
    Step("fail_over", "", {**CONFIRMED, **OPENED}, lambda site: power_home_site(site, is_on=False), is_needed=True),
    Step("expand_cluster", "", is_needed=True),
    Step("discover", "", is_needed=True),
    Step("save_former_production", "", event=lambda site: power_home_site(site, is_on=True)),
    Step("fail_back", "", {**ATTESTED, **OPENED}, lambda site: power_home_site(site, is_on=True)),
)
#: The parts of ``examples/roles.yml``, for a disaster that turns out to be a false alarm
ROLES = (
    Step("roles:prepare", "", {**CONFIRMED, "dsm_backup_max_age": "12h"}),
    Step("roles:ship", "", event=deliver_backup),
    Step("roles:recover", "", {**CONFIRMED, **OPENED}, lambda site: power_home_site(site, is_on=False), is_needed=True),
    Step("abort_recovery", "", {**ATTESTED, **CONFIRMED}, end_false_alarm, override="WAS_OPENED"),
)
REPAIRS = (
    Step("recover_nodes", ""),
    Step("replace_node", "", {"dsm_broken_node": "dc3-n1", "dsm_new_node": "dc3-n1"}, exchange_member),
    Step("label_datacenters", "", event=add_datacenters),
)
#: Each story begins with a new copy of the site.
STORIES = (GUIDE, ROLES, REPAIRS)
STEP_NAMES = [step.name for story in STORIES for step in story]


def play_stories(
    label: str, size: Size, directory: Path, chosen: Collection[str], is_verbose: bool
) -> dict[str, Measurement]:
    """Measure the chosen steps on copies of a built site. A step that fails is reported, and has no measurement."""
    from playbench.sites import copy_site

    measurements = {}
    for story in STORIES:
        steps = _cut_after_last_chosen(story, chosen)
        if not steps:
            continue
        with copy_site(directory) as site:
            _apply_settings(site, size)
            for step in steps:
                if step.name not in chosen and not step.is_needed:
                    continue
                step.event(site)
                measurement = _play_step(site, step, label, is_verbose)
                if measurement is None and step.is_needed:
                    break
                if measurement is not None and step.name in chosen:
                    measurements[step.name] = measurement
    return measurements


def _cut_after_last_chosen(story: Sequence[Step], chosen: Collection[str]) -> Sequence[Step]:
    return story[: max((number for number, step in enumerate(story, 1) if step.name in chosen), default=0)]


def _apply_settings(site: GuideSite, size: Size) -> None:
    """Set the variables of the guide's last step."""
    site.variables.update(dsm_source_clean_older_than="7d", dsm_rehearsal_host="dr1", dsm_version_argv=["dsm-release"])
    site.variables["dsm_max_age"] = f"{size.backups - EXPIRED - 1}h"
    shutil.copy(ROOT / "examples/roles.yml", site.top)


def _play_step(site: GuideSite, step: Step, label: str, is_verbose: bool) -> Measurement | None:
    playbook, _colon, variant = step.name.partition(":")
    arguments = ["roles.yml", f"--tags={variant}"] if playbook == "roles" else [playbook]
    if step.override:
        refused, _cost = measure_playbook(site, *arguments, **step.variables)
        arguments += [f"--extra-vars={word}" for word in refused.summary.split() if word.startswith("dsm_accept=")][:1]
    played, cost = measure_playbook(site, *arguments, **step.variables)
    if played.code or step.proof not in " ".join(played.output.split()):
        print(f"{label}, {step.name}: FAILED, or did not report {step.proof!r}", file=sys.stderr)
        print(played.output[-1500:], file=sys.stderr)
        return None
    parts = {"controller": cost.controller, "hosts": cost.hosts}
    lines = [f"{label}, {step.name}: {cost.seconds:.1f} s, {cost.megabytes:.0f} MB"]
    if is_verbose:
        parts.update(sorted(cost.modules.items(), key=lambda item: -item[1].seconds)[:5])
        lines += [f"  {name}: {usage.seconds:.1f} s, {usage.megabytes:.0f} MB" for name, usage in parts.items()]
        lines.append(f"  {played.summary[:400]}")
    print(*lines, sep="\n", file=sys.stderr, flush=True)
    return cost
