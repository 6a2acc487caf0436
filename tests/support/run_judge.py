# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists what a run has said that is not true of its simulated site. Pure, and shares no code with the collection.

It reads a record of :mod:`run_records`. Subjects, manual steps and commands come from the summary's data. For a claim
that is only a sentence, a check declares its wording, and tests/unit/test_run_judge.py fails if that is not printed.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from typing import Any, NamedTuple

Data = dict[str, Any]
Objections = Iterator[str]

HOST = r"[\w-]+(?:\.[\w-]+)*"
HOSTS = rf"{HOST}(?:(?:, | and ){HOST})*"
BACKUP = r"\d{8}-\d{8}T\d{6}Z"
TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ|\d+ \w{3} \d{4}, \d\d:\d\d UTC"
DURATION = r"(?: ?\d+ (?:s|min|h|days?)\b)+"
SECONDS = {"s": 1, "min": 60, "h": 3600, "day": 86400, "days": 86400}
SILENT = r"(?:do(?:es)? not respond|(?:is|are) (?:not responding|unreachable))(?! (?:to|on|or|only|from(?! both))\b)"
#: The label of a field, which is padded to a fixed width
LABEL = re.compile(r"(Result|Clients|Data loss|Backups|Error|Warning|Plan|Note|Report|Next|Override): +")
COMMAND_LINE = re.compile(r" {4}\S")
#: What a job in AWX says in place of a command that cannot be launched
AWX_REMARKS = ("this workflow does that in a later step", "do not launch this while the workflow is running")
#: Ansible prints this in place of a vault value.
MASK = "$REDACTED$"
#: Table rows have no label.
TABLE = "table"
#: Seconds by which times may differ, because they are rounded and runs take time
SLACK = 300
#: A backup may count from the last time of its hourly schedule.
SCHEDULE = 3600
#: Files that are no change of the site: those of the controller, and the records and reports of runs
BOOKKEEPING = re.compile(
    r"^localhost/|/(ledger\.(jsonl|checkpoint)|limits\.json|repeated\.json|readiness[^/]*)$"
    r"|/drills/|\.(html|prom|sig)$|lock$"
    # A flush writes these. The keys of each cluster are compared by themselves.
    r"|/var/lib/cassandra/"
)


class Truth:
    """The site at one moment."""

    def __init__(self, world: Data) -> None:
        self.world = world
        self.hosts: dict[str, Data] = world["hosts"]
        self.clusters: dict[str, Data] = world["clusters"]
        self.files: dict[str, Data] = world["files"]

    def list_members(self, cluster: str) -> set[str]:
        return set(self.clusters[cluster]["nodes"]) if cluster in self.clusters else set()

    def list_running(self, cluster: str) -> set[str]:
        hosts = {name: self.hosts[name] for name in self.list_members(cluster)}
        return {
            name for name, host in hosts.items() if host["alive"] and host["database"] and host["cluster"] == cluster
        }

    def list_guests(self, cluster: str) -> set[str]:
        marks = self.clusters[cluster]["marks"]
        return {name for name in self.list_members(cluster) if "kmsops-guest" in marks.get(name, {})}

    def has_working_keys(self, host: str) -> bool:
        """Whether a host runs in a cluster that has a majority, and has opened the data of production."""
        name = self.hosts[host]["cluster"]
        running = self.list_running(name)
        has_majority = len(running) * 2 > len(self.list_members(name))
        return host in running and has_majority and self.clusters[name]["opens"] and self.clusters[name]["has_apps"]

    def is_reachable(self, name: str) -> bool:
        host = self.hosts[name]
        is_cut_off = host["production"] and (self.world["cut_off"] or self.world["behind_balancer"])
        has_hung_up = name in self.world["fragile"] and "reset" in host["operations"]
        return host["alive"] and not is_cut_off and not has_hung_up

    def list_stored(self, backup_id: str = BACKUP) -> list[Data]:
        """Return the files of a backup in all stores, or those of all backups."""
        return [file for path, file in self.files.items() if re.search(f"/backups/{backup_id}/data/", path)]

    def describe_state(self) -> Data:
        """Return all that a run changes only if it says so."""
        state = {path: file["content"] for path, file in self.files.items() if not BOOKKEEPING.search(path)}
        state["the service name"] = self.world["service"]
        for name, host in self.hosts.items():
            state.update({f"{field} of {name}": host[field] for field in ("cluster", "isolated", "rules")})
        for name, cluster in self.clusters.items():
            fields = ("nodes", "labels", "marks", "datacenters", "copies", "backup")
            state.update({f"{field} of cluster {name[:8]}": cluster[field] for field in fields})
            state[f"keys of cluster {name[:8]}"] = {key for key in cluster["keys"] if "canary" not in key}
        return state


class Field(NamedTuple):
    """One labelled field of a summary, or one table row, on a single line."""

    label: str
    text: str


def read_fields(lines: list[str]) -> list[Field]:
    """Return the fields of a summary. Indented lines continue the previous field."""
    fields = []
    for line in re.sub(r"\s*\n +", " ", "\n".join(lines)).splitlines():
        label = LABEL.match(line)
        fields.append(Field(label[1], line[label.end() :]) if label else Field(TABLE, line))
    return fields


class Run:
    """The record of a run."""

    def __init__(self, record: Data) -> None:
        self.record = record
        self.before, self.after = Truth(record["before"]), Truth(record["after"])
        self.fields = read_fields(record["summary"])
        data = [entries for entries in record["data"].values() if isinstance(entries, list)]
        self.entries: list[Data] = [entry for entries in data for entry in entries]
        self.ways: list[Data] = [way for entry in self.entries for way in entry["ways"]]
        self.command = " ".join(record["arguments"])
        named = re.search(r"kmsops\.fortanix_dsm\.(\w+)", self.command)
        #: empty for a playbook of the test
        self.playbook = named[1] if named else ""
        self.asked = self._find_hosts_at(record["asked"])
        self.probed = self._find_hosts_at(record["probed"])
        self.heard = set(filter(self.after.is_reachable, self.asked))

    def _find_hosts_at(self, places: list[str]) -> set[str]:
        return {name for name, host in self.after.hosts.items() if name in places or host["address"] in places}

    def read(self, *labels: str) -> str:
        """Return the fields with these labels, one on each line. Without labels, return all fields."""
        return "\n".join(field.text for field in self.fields if not labels or field.label in labels)

    def has_option(self, *options: str) -> bool:
        return any(argument.partition("=")[0] in options for argument in self.record["arguments"])

    def read_hosts(self, text: str) -> set[str]:
        """Return the hosts of the site that a text names."""
        return set(re.findall(HOST, text)) & set(self.after.hosts)

    def read_host_variable(self, name: str) -> set[str]:
        """Return the hosts in an extra variable."""
        return self.read_hosts(" ".join(re.findall(rf'{name}(?:=|": ")([\w.,-]+)', self.command)))


Check = Callable[..., Objections]


class Claim(NamedTuple):
    """One wording of a claim. Its check receives the run and the pattern's groups."""

    pattern: str
    #: The fields that can contain it. If there are none, any field can.
    labels: tuple[str, ...]
    check: Check

    def list_untruths(self, run: Run) -> Iterator[str]:
        for found in re.finditer(self.pattern, run.read(*self.labels), re.MULTILINE):
            yield from (f"'{found[0]}', but {objection}" for objection in self.check(run, *found.groups()))


CLAIMS: list[Claim] = []


def list_untruths(record: Data) -> list[str]:
    """Return each claim of a run that is false, with what is true."""
    run = Run(record)
    found = [f"exit code 0, but {objection}" for objection in check_goal(run)]
    found += [f"exit code 0, but {objection}" for objection in check_backups_are_named(run)]
    found += [f"the last plan {objection}" for objection in check_last_plan(run)]
    found += [*check_commands_are_printed(run), *check_silent_subjects(run), *check_steps_that_start(run)]
    for claim in CLAIMS:
        found += claim.list_untruths(run)
    return list(dict.fromkeys(found))


def judges(*patterns: str, under: tuple[str, ...] = ()) -> Callable[[Check], Check]:
    def register(check: Check) -> Check:
        CLAIMS.extend(Claim(pattern, under, check) for pattern in patterns)
        return check

    return register


# -- commands ----------------------------------------------------------------------------------------------------------


def check_commands_are_printed(run: Run) -> Objections:
    """A command has a line of its own. It is printed only once, whatever the order of its options."""
    lines = [line.strip() for line in run.record["summary"] if COMMAND_LINE.match(line)]
    if any(MASK in line for line in lines):
        return
    printed = [sorted(line.split()) for line in lines]
    for clause in (clause for way in run.ways for clause in way["clauses"]):
        for command in filter(str.isprintable, [clause["command"], *clause["shell"]]):
            if command not in ("", *AWX_REMARKS) and sorted(command.split()) not in printed:
                yield f"the summary's data has a command that is not printed: {command}"


# -- members and silence -----------------------------------------------------------------------------------------------


def check_last_plan(run: Run) -> Objections:
    """A run that fails, and a playbook of the test, may change the site after their last plan."""
    is_current = (run.playbook and run.record["code"] == 0) or not any(check_nothing_changed(run))
    if not run.record["plans"] or not is_current:
        return
    for name, seen in run.record["plans"][-1]["clusters"].items():
        members = run.after.list_members(name)
        if members and seen["state"] == "serving" and set(seen["members"]) != members:
            yield f"counts {seen['members']}, but the members are {sorted(members)}"


@judges(r"All (\d+) nodes are healthy", r"All (\d+) nodes have rejoined", r"The only node is healthy")
def check_all_healthy(run: Run, count: str = "1") -> Objections:
    site = run.after
    if not any(len(site.list_running(name)) == len(site.list_members(name)) == int(count) for name in site.clusters):
        yield "no cluster has so many members, all running"


@judges(
    r"work, on (?:at least )?\d+ of (\d+) nodes",
    r"\d+ of (\d+) production nodes are",
    r"\d+ of (\d+) nodes are responding",
    r"(?:\d+ of|all) (\d+) nodes respond\b",
)
def check_size(run: Run, count: str) -> Objections:
    site = run.after
    could_tell = any(site.list_running(name) & run.heard for name in site.clusters)
    if could_tell and all(len(site.list_members(name)) != int(count) for name in site.clusters):
        yield "no cluster has so many members"


@judges(
    rf"Production runs on ({HOSTS})\.",
    rf"Production is ({HOSTS})(?:\.| since )",
    rf"Production is now the cluster on ({HOSTS})\.",
    rf"The cluster has \d+ nodes?: ({HOSTS})",
)
def check_members(run: Run, names: str) -> Objections:
    """Guests and members that are down may be left out."""
    named = run.read_hosts(names)
    for site in (run.before, run.after):
        for cluster in site.clusters:
            if site.list_running(cluster) - site.list_guests(cluster) <= named <= site.list_members(cluster):
                return
    if named:
        yield "no cluster has these members"


SERVED = rf"Served by ({HOSTS}) \(operational\)"


@judges(SERVED, under=("Clients",))
def check_clients(run: Run, names: str) -> Objections:
    if others := run.read_hosts(names) - run.after.list_members(run.after.world["served_by"]):
        yield f"no client is served by {sorted(others)}"


@judges(
    rf"No response from ({HOSTS})",
    rf"({HOSTS})(?:: it)? {SILENT}",
    rf"\(({HOSTS})\) {SILENT}",
)
# The cause comes first, as in "SSH timed out: dr1, spare1".
@judges(rf"^[^:\n]+: ({HOSTS})(?= Fix: |$)", under=("Error", "Warning"))
def check_silence(run: Run, names: str) -> Objections:
    """A host whose module fails because the test wants that has not responded either."""
    scripted = {fault["host"] for fault in run.before.world["scripted"]}
    for name in sorted(run.read_hosts(names) - scripted):
        if name not in run.asked | run.probed:
            yield f"{name} was not asked"
        elif run.before.is_reachable(name) and run.after.is_reachable(name):
            yield f"{name} is neither down nor cut off"


def check_silent_subjects(run: Run) -> Objections:
    """A problem without a code lists hosts that did not answer. Its subject also has those that the text omits."""
    for entry in run.entries:
        # A task that failed without a code is reported as "HOSTS: its message".
        first_host = entry.get("subject", "").partition(",")[0]
        has_responded = entry["text"].startswith(("Cannot query", f"{first_host}: ", f"{first_host}, "))
        is_about_silence = entry.get("code") == "" and not has_responded
        if is_about_silence:
            yield from (f"'{entry['text']}', but {one}" for one in check_silence(run, entry.get("subject", "")))


@judges(rf"[Tt]he (?:backup )?store {SILENT}")
def check_silent_store(run: Run) -> Objections:
    stores = [name for name in run.after.hosts if "store" in name]
    if all(any(check_silence(run, name)) for name in stores):
        yield "no store was asked in vain"


#: Statements that contradict "Served by". ``{hosts}`` stands for any of the serving hosts.
DENIALS = (
    "Not detected on any cluster",
    "Clients cannot write",
    "Nothing can be written",
    "Neither reads nor writes work",
    "{hosts} is waiting for clients",
    "{hosts} is not serving clients",
    "{hosts} remains isolated",
)


@judges(SERVED, under=("Clients",))
def check_no_contradiction(run: Run, names: str) -> Objections:
    hosts = "|".join(map(re.escape, run.read_hosts(names))) or "no host"
    for denial in re.findall("|".join(DENIALS).format(hosts=rf"\b(?:{hosts})"), run.read()):
        yield f"it also says '{denial}'"


@judges(r"Waiting for you to redirect clients", under=("Result",))
def check_still_waiting(run: Run) -> Objections:
    """Clients may still be using the old production cluster, but not the node to which they are to be redirected."""
    serving = run.read_hosts(" ".join(re.findall(SERVED, run.read("Clients"))))
    for name in sorted(serving & {plan["goal"]["host"] for plan in run.record["plans"]}):
        yield f"it also says that {name} serves clients"


@judges(rf"(?<!not )\b[Ss]tart (?:or repair )?({HOSTS})")
def check_needs_a_start(run: Run, names: str) -> Objections:
    for name in sorted(run.read_hosts(names) & run.heard):
        if run.after.hosts[name].get("login_error") or run.after.hosts[name].get("module_error"):
            yield f"{name} runs, and has answered"


def check_steps_that_start(run: Run) -> Objections:
    for step in (step for way in run.ways for step in way["manual_steps"]):
        if step["action"] in ("START", "START_APART"):
            yield from (f"'{step['text']}', but {one}" for one in check_needs_a_start(run, " ".join(step["hosts"])))


#: The playbooks that look at the whole site after a failover
AFTER_A_FAILOVER = ("cluster_status", "expand_cluster", "fail_back", "fail_over", "report_readiness", "ship_backups")
MISSING_BACKUPS = "no backup|backups cannot be shipped|enable (?:the |its )?backups|nothing to restore"


def check_backups_are_named(run: Run) -> Objections:
    """A recovery that serves clients delivers to a host that runs, or the summary says that it makes no backups."""
    site, name = run.after, run.after.world["served_by"]
    if run.record["code"] or run.playbook not in AFTER_A_FAILOVER or not site.list_members(name) & run.heard:
        return
    address = ((site.clusters[name]["backup"] or {}).get("scp") or {}).get("server_ip")
    is_lost = address is None or any(host["address"] == address and not host["alive"] for host in site.hosts.values())
    is_recovery = not any(site.hosts[member]["production"] for member in site.list_members(name))
    is_reported = re.search(MISSING_BACKUPS, run.read(), re.IGNORECASE)
    if is_recovery and is_lost and not is_reported:
        yield "production makes no backups, and the summary does not say so"


# -- nothing to do -----------------------------------------------------------------------------------------------------


def _list_troubles(run: Run) -> Iterator[tuple[str, str]]:
    """Yield each host that is broken or has unfinished work, as far as the run could see that."""
    site, production = run.after, run.after.world["service"]
    members = site.list_members(production)
    for name in sorted(members - site.list_running(production)):
        yield name, "is a member, and is down"
    for name in sorted(site.list_guests(production) if members else ()):
        yield name, "is still a guest"
    in_sight = set(run.asked)
    if run.playbook in ("cluster_status", "report_readiness") and not run.has_option("--limit", "-l"):
        in_sight |= run.read_hosts(str(run.record["groups"]))
    for name in sorted(in_sight - members):
        if site.is_reachable(name) and site.hosts[name]["cluster"]:
            yield name, "has a cluster, and is no member of the one that clients use"


@judges(r"^Nothing to do", under=("Next",))
def check_nothing_to_do(run: Run) -> Objections:
    yield from (f"{name} {trouble}" for name, trouble in _list_troubles(run))


@judges(r"^READY\b", under=("Result",))
@judges(r"\(status: READY\)", under=("Backups",))
@judges(r"\bReady: a backup")
def check_ready(run: Run) -> Objections:
    """The verdict is about a recovery, so it may stand beside a trouble that the summary tells."""
    told = run.read_hosts(re.sub(rf"restored on {HOST}|{HOST} would restore|{SERVED}", "", run.read()))
    yield from (f"{name} {trouble}" for name, trouble in _list_troubles(run) if name not in told)


# -- success and changes -----------------------------------------------------------------------------------------------


@judges(r"\bmade no changes", under=("Result",))
def check_nothing_changed(run: Run) -> Objections:
    before, after = run.before.describe_state(), run.after.describe_state()
    if changed := sorted(what for what in {*before, *after} if before.get(what) != after.get(what)):
        yield f"this has changed: {', '.join(changed)}"


def _check_empty(run: Run, host: str) -> Objections:
    """No run can see an isolation that people have made by themselves."""
    was_isolated_by_hand = (
        run.before.hosts[host]["isolated"] and f"{host}/var/lib/kmsops/isolated" not in run.before.files
    )
    if run.after.hosts[host]["cluster"] or (run.after.hosts[host]["isolated"] and not was_isolated_by_hand):
        yield f"{host} has a cluster, or is isolated"


def _check_prepared(run: Run, goal: Data) -> Objections:
    yield from _check_empty(run, goal["host"])
    yield from check_some_backup_opens(run, goal["host"])
    if goal["host"] in run.after.list_members(run.after.world["service"]):
        yield f"production still lists {goal['host']}"


def _check_backed_out(run: Run, goal: Data) -> Objections:
    production = run.after.world["service"]
    if goal["host"] in run.after.list_members(production) or run.after.hosts[goal["host"]]["cluster"] == production:
        yield f"production still lists {goal['host']}, or has left its data there"


def _check_restored(run: Run, goal: Data) -> Objections:
    if not run.after.has_working_keys(goal["host"]):
        yield f"the keys do not work on {goal['host']}"


def _check_opened(run: Run, goal: Data) -> Objections:
    """A job in AWX may leave the wait for people to an approval, if it says so."""
    if "Give the next approval in this workflow" in run.read("Next"):
        yield from _check_restored(run, goal)
    elif goal["host"] not in run.after.list_members(run.after.world["served_by"]):
        yield f"clients do not reach {goal['host']}"


def _check_tried(run: Run, goal: Data) -> Objections:
    created = [cluster for name, cluster in run.after.clusters.items() if name not in run.before.clusters]
    if not created:
        yield "no cluster was created"
    elif goal["kind"] == "rehearse" and not any(cluster["opens"] and cluster["has_apps"] for cluster in created):
        yield "no backup has opened"
    if not goal.get("keep_cluster"):
        yield from _check_empty(run, goal["host"])


def _check_expanded(run: Run, goal: Data) -> Objections:
    """A spare node may stay out, if others are enough."""
    size = max(len(run.after.list_running(name)) for name in run.after.clusters)
    if size < goal.get("wanted_size", 3) and not goal.get("only_if_served"):
        yield from _check_restored(run, goal)


def _check_replaced(run: Run, goal: Data) -> Objections:
    yield from _check_restored(run, goal)
    members = run.after.list_members(run.after.hosts[goal["host"]]["cluster"])
    for broken in (run.read_host_variable("dsm_broken_node") - {goal["host"]}) & members:
        yield f"{broken} is still a member"


def _check_moved(run: Run, goal: Data) -> Objections:
    """A move ends well after each stage that people have allowed."""
    is_last_stage = goal["redirect_clients"] and goal["accepted_by_person"]
    members = run.after.list_members(run.after.world["served_by"])
    if is_last_stage and (members ^ set(goal["hosts"])) - set(goal["dead_nodes"]):
        yield f"clients are served by {sorted(members)}"


def _check_aborted(run: Run, goal: Data) -> Objections:
    is_in_production = goal["host"] in run.after.list_members(run.after.world["service"])
    if goal["host"] in run.heard and not is_in_production:
        yield from _check_empty(run, goal["host"])


#: playbook -> the check for each kind of goal that it carries out
GOALS: dict[str, dict[str, Check]] = {
    "prepare_dr_node": {"prepare": _check_prepared, "back_out": _check_backed_out},
    "fail_over": {"fail_over": _check_restored, "open": _check_opened},
    "rehearse": {"rehearse": _check_tried},
    "test_dr_node": {"test_node": _check_tried},
    "expand_cluster": {"expand": _check_expanded},
    "replace_node": {"replace": _check_replaced},
    "move_production": {"move": _check_moved},
    "fail_back": {"move": _check_moved},
    "abort_recovery": {"abort": _check_aborted},
}


def check_goal(run: Run) -> Objections:
    only_looks = run.has_option("--check", "-C", "--syntax-check", "--list-hosts", "--list-tasks", "--list-tags")
    if run.record["code"] != 0 or only_looks or run.playbook not in GOALS:
        return
    checks = GOALS[run.playbook]
    goals = [plan["goal"] for plan in run.record["plans"] if plan["goal"]["kind"] in checks]
    last_of_each_host = {goal["host"]: goal for goal in goals if not goal.get("only_checks")}
    if not run.record["plans"]:
        yield "the run has not looked at its goal"
    for host, goal in last_of_each_host.items():
        if not host or host in run.after.hosts:
            yield from checks[goal["kind"]](run, goal)


@judges(rf"({BACKUP}) \(\d+ bytes\) is stored", rf"The store keeps ({BACKUP})")
def check_stored(run: Run, backup_id: str) -> Objections:
    if not run.after.list_stored(backup_id):
        yield "no store has it"


# -- backups -----------------------------------------------------------------------------------------------------------


def _may_open(run: Run, file: Data, name: str, is_promised: bool) -> bool:
    """Whether a backup opens on a host, or nothing could tell the run that it does not.

    :param is_promised: the run says "can", not "should". Only a try shows that DSM has dropped the copy of a key.
    """
    backup, host = file.get("backup"), run.after.hosts[name]
    if backup is None:
        # A test has made up or damaged that file.
        return True
    machines = [machine for machine in backup["sealed_for"] if machine.partition("#")[0] == name]
    if not machines:
        return not is_promised
    was_heard = name in run.heard
    if was_heard and host["machine"] not in machines:
        return False
    releases = {backup["by"], backup["under"].get(name, backup["by"])}
    tells_release = was_heard and (host["cluster"] or run.record["asked_release"])
    if tells_release and host["release"] not in releases:
        return False
    maker_was_heard = bool(run.after.list_running(backup["of"]) & run.heard)
    return len(releases) == 1 or not (is_promised or maker_was_heard)


# One field can list several backups, so each statement ends at the next ID.
@judges(rf"({BACKUP})( \(\d+ bytes\) (?:(?!{BACKUP}).)*)")
@judges(rf"({BACKUP})(  .*\((?:golden|proved)\))", under=(TABLE,))
def check_backup_opens(run: Run, backup_id: str, line: str) -> Objections:
    files = run.after.list_stored(backup_id)
    for name, verb in re.findall(
        rf"({HOST}) (can decrypt|has decrypted|should decrypt(?! it if)|\(golden|\(proved)", line
    ):
        is_known = files and name in run.after.hosts
        if is_known and not any(_may_open(run, file, name, verb != "should decrypt") for file in files):
            yield f"it does not open on {name}"


@judges(
    rf"({HOST}) is (?:now|already) prepared",
    rf"({HOST}): a DR node with a backup that it can (?:open|decrypt)",
    rf"a backup can be restored on ({HOST})",
)
def check_some_backup_opens(run: Run, name: str) -> Objections:
    files = run.after.list_stored()
    if name in run.after.hosts and not any(_may_open(run, file, name, is_promised=True) for file in files):
        yield f"no stored backup opens on {name}"


@judges(rf"({HOST}) would restore the backup", under=("Backups",))
def check_chosen_backup_opens(run: Run, name: str) -> Objections:
    """NOT READY promises nothing."""
    if "NOT READY" not in run.read("Result", "Backups"):
        yield from check_some_backup_opens(run, name)


# -- times -------------------------------------------------------------------------------------------------------------


def _parse_time(text: str) -> float:
    form = "%d %b %Y, %H:%M UTC" if text.endswith("UTC") else "%Y-%m-%dT%H:%M:%SZ"
    return datetime.strptime(text, form).replace(tzinfo=UTC).timestamp()


def _parse_duration(text: str) -> int:
    return sum(int(count) * SECONDS[unit] for count, unit in re.findall(r"(\d+) (\w+)", text))


@judges(
    rf"taken (?:at )?({TIME})",
    rf"backup (?:of|from) ({TIME})",
    rf"production since ({TIME})",
    rf"was started(?: by [^.\n]+?)? at ({TIME})",
)
def check_is_past(run: Run, moment: str) -> Objections:
    """A run cannot correct the clock of a host that it has not heard."""
    unknown = [host["clock_ahead"] for name, host in run.after.hosts.items() if name not in run.heard]
    ahead = _parse_time(moment) - run.after.world["now"]
    if ahead > max([0, *unknown]) + SLACK:
        yield f"that is {ahead:.0f} s in the future"


@judges(rf"({BACKUP}), taken ({TIME})")
def check_backup_time(run: Run, backup_id: str, moment: str) -> Objections:
    """The delivery tells the time. The clock of its host may have gone wrong before or after that."""
    contents = {file["content"] for file in run.after.list_stored(backup_id)}
    delivered = []
    for path, file in run.after.files.items():
        if file["content"] in contents and re.search("/(home/dsmbackup|dsm-drop)/", path):
            host = run.after.hosts[path.partition("/")[0]]
            delivered += [file["time"], file["time"] - host["clock_ahead"]]
    delays = [time - _parse_time(moment) for time in delivered]
    if delays and not any(-SLACK <= delay <= SCHEDULE + SLACK for delay in delays):
        yield f"its delivery differs from that by {min(delays, key=abs):.0f} s"


@judges(rf"^({DURATION}) if you failed over now", under=("Data loss",))
def check_data_loss(run: Run, loss: str) -> Objections:
    for moment in re.findall(rf"would restore the backup from ({TIME})", run.read("Backups")):
        age = run.after.world["now"] - _parse_time(moment)
        rounding = SECONDS[loss.split()[-1]]
        if abs(age - _parse_duration(loss)) > rounding + SLACK:
            yield f"that backup is {age:.0f} s old"


@judges(rf"taken ({TIME})\..*? The backup is ({DURATION}) old", under=("Data loss",))
def check_restored_age(run: Run, moment: str, stated: str) -> Objections:
    """An age is printed to the minute, from one day on to the hour, and from ten days on to the nearest day."""
    age = run.after.world["now"] - _parse_time(moment)
    rounding = SECONDS["h" if "day" in stated else "min"]
    if _parse_duration(stated) >= 10 * SECONDS["day"]:
        rounding = SECONDS["day"] // 2
    if abs(age - _parse_duration(stated)) > rounding + SLACK:
        yield f"that backup is {age:.0f} s old"


@judges(rf"Clients were served after [^\n]*plus({DURATION}) between runs")
def check_time_to_serve(run: Run, pause: str) -> Objections:
    """What has passed since clients came is no part of their wait."""
    cluster = run.before.clusters.get(run.before.world["served_by"])
    if cluster and cluster["redirected_at"] and run.before.world["served_by"] == run.after.world["served_by"]:
        waited = cluster["redirected_at"] - min(map(_parse_time, cluster["nodes"].values()))
        if _parse_duration(pause) > waited + SLACK:
            yield f"they came {waited:.0f} s after the cluster was created"
