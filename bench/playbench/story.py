# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks of the guide, in an order in which each has its real job to do."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from playbench.measurement import Measurement, measure_playbook, share_payload_costs
from playbench.sizes import Size

if TYPE_CHECKING:
    from guide_site import GuideSite

ROOT = Path(__file__).resolve().parents[2]
#: The number of deliveries that are left for cleaning, and roughly the number of backups that have expired
EXPIRED = 12
CONFIRMED = {"dsm_confirm": "dr1"}
OPENED = {"dsm_open_service": True, "dsm_accepted_by": "Bench"}
ATTESTED = {"dsm_confirm": "dr1,spare1,spare2", "dsm_attested_by": "Bench"}
REPLACED = {"dsm_broken_node": "dc3-n1", "dsm_new_node": "dc3-n1"}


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
    #: Whether a first, unmeasured run is refused, and prints the override that the measured run needs
    needs_override: bool = False


def change_schedule(site: GuideSite) -> None:
    site.variables["dsm_backup"] = {**site.setting("dsm_backup"), "cron_schedule": "40 * * * *"}
    site.vault["vault_dsm_scp_password"] = site.world.hosts["landing"].scp_password


def deliver_backup(site: GuideSite) -> None:
    from playbench.sites import deliver_like_stored

    site.wait(1800)
    deliver_like_stored(site)


def remove_deliveries(site: GuideSite) -> None:
    """Remove the golden backup's delivery, which is old enough to be cleaned on the larger sites."""
    for delivery in site.deliveries():
        delivery.unlink()


def leave_old_deliveries(site: GuideSite) -> None:
    from playbench.sites import restore_deliveries

    restore_deliveries(site, EXPIRED)
    site.variables["dsm_source_clean_older_than"] = "2h"


def add_datacenters(site: GuideSite) -> None:
    site.variables["dsm_relabel_steps"] = [{"name": "move", "argv": ["move-database", "{node}", "{datacenter}"]}]
    for name in site.groups["dsm_nodes"]:
        site.hostvars.setdefault(name, {})["dsm_datacenter"] = "dc2" if name == "dc2-n1" else "dc1"


def exchange_hardware(site: GuideSite, name: str) -> None:
    site.exchange(name)
    site.enter_serial(name)


def lose_home_site(site: GuideSite) -> None:
    for host in site.world.hosts.values():
        host.alive = not host.production


def start_home_site(site: GuideSite) -> None:
    for host in site.world.hosts.values():
        host.alive = True


def end_false_alarm(site: GuideSite) -> None:
    start_home_site(site)
    site.world.service = site.production


#: The first day, the daily jobs, a disaster, and the day after
GUIDE = (
    Step("check_appliance", "are correct"),
    Step("create_recovery_account", "restored cluster works", event=lambda site: site.remove_recovery_account()),
    Step("check_setup", "Result: Nothing"),
    Step("configure_backup", "now in effect", event=change_schedule),
    Step("test_dr_node", "Passed on dr1", CONFIRMED),
    Step("rehearse", "Passed on dr1"),
    Step("schedule_jobs", "has these jobs", {"dsm_mail_to": "oncall@example.com"}),
    Step("clean_sources:idle", "No backups were deleted", event=remove_deliveries),
    Step("ship_backups", "Found 1 new backup", event=deliver_backup),
    Step("verify_backups", "match their checksums"),
    Step("list_backups", "KEPT BECAUSE"),
    Step("cluster_status", "OPERATIONAL"),
    Step("report_readiness", "would restore", {"dsm_fail_when": "not_ready"}),
    Step("clean_sources", "Deleted these backups", event=leave_old_deliveries),
    Step("prune_backups", "Result: Deleted"),
    Step("fail_over", "FAILOVER COMPLETE", {**CONFIRMED, **OPENED}, lose_home_site, is_needed=True),
    Step("expand_cluster", "has 3 nodes", is_needed=True),
    Step("discover", "lists the new production", is_needed=True),
    Step("save_former_production", "as the final backup", event=start_home_site),
    Step("fail_back", "FAILBACK COMPLETE", {**ATTESTED, **OPENED}, start_home_site),
)
#: Repairs while production is running
REPAIRS = (
    Step("recover_nodes", "have rejoined"),
    Step("prepare_dr_node", "dr1 is now prepared", CONFIRMED, lambda site: exchange_hardware(site, "dr1")),
    Step("replace_node", "has been replaced", REPLACED, lambda site: exchange_hardware(site, "dc3-n1")),
    Step("label_datacenters", "now match", event=add_datacenters),
)
#: The parts of ``examples/roles.yml``, in a disaster that turns out to be a false alarm
ROLES = (
    Step("roles:prepare", "join dr1 to production temporarily", CONFIRMED, lambda site: exchange_hardware(site, "dr1")),
    Step("roles:ship", "changed: [store1]", event=deliver_backup),
    Step("roles:recover", "changed: [spare2]", {**CONFIRMED, **OPENED}, lose_home_site, is_needed=True),
    Step("abort_recovery", "RECOVERY ABORTED", {**ATTESTED, **CONFIRMED}, end_false_alarm, needs_override=True),
)
#: Each story begins with a new copy of the site.
STORIES = (GUIDE, REPAIRS, ROLES)
#: By site, the rows that run only on request. Each of 30 members would be wiped and joined in turn.
TOO_SLOW = {"members": {"fail_back"}}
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
        with copy_site(directory) as site, share_payload_costs(site):
            apply_settings(site, size)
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


def apply_settings(site: GuideSite, size: Size) -> None:
    """Set the variables of the guide's last step."""
    site.variables.update(dsm_source_clean_older_than="7d", dsm_rehearsal_host="dr1", dsm_version_argv=["dsm-release"])
    site.variables["dsm_max_age"] = f"{size.backups - EXPIRED - 1}h"
    shutil.copy(ROOT / "examples/roles.yml", site.top)


def _play_step(site: GuideSite, step: Step, label: str, is_verbose: bool) -> Measurement | None:
    playbook, _colon, variant = step.name.partition(":")
    arguments = ["roles.yml", f"--tags={variant}"] if playbook == "roles" else [playbook]
    if step.needs_override:
        refused, _cost = measure_playbook(site, *arguments, **step.variables)
        arguments += [f"--extra-vars={word}" for word in refused.summary.split() if word.startswith("dsm_accept=")][:1]
    played, cost = measure_playbook(site, *arguments, **step.variables)
    if played.code or step.proof not in " ".join(played.output.split()):
        print(f"{label}, {step.name}: FAILED, or did not report {step.proof!r}", file=sys.stderr)
        print(played.output[-1500:], file=sys.stderr)
        return None
    lines = [f"{label}, {step.name}: {cost.seconds:.1f} s, {cost.megabytes:.0f} MB"]
    if is_verbose:
        parts = {"controller": cost.controller, "hosts": cost.hosts}
        parts.update(sorted(cost.modules.items(), key=lambda item: -item[1].seconds)[:5])
        lines += [f"  {name}: {usage.seconds:.1f} s, {usage.megabytes:.0f} MB" for name, usage in parts.items()]
        lines.append(f"  {played.summary[:400]}")
    print(*lines, sep="\n", file=sys.stderr, flush=True)
    return cost
