# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Keeps this node's isolation rules loaded, restoring them after a reboot or a firewall flush.

While the node is isolated, a copy of this file runs as a service, so it must import only the standard library. It takes
one argument: ``load``, ``watch`` or ``lift``. ``lift`` removes the rules, the service and the copy.
"""

from __future__ import annotations

import contextlib
import fcntl
import glob
import ipaddress
import json
import os
import re
import shutil
import subprocess
import sys
import time
import typing as t
from pathlib import Path

DIRECTORY = "/var/lib/kmsops/firewall"
RECORD = f"{DIRECTORY}/rules.json"
#: Lists the blocked destinations that the node has tried to reach, one per line
BLOCKED = f"{DIRECTORY}/blocked"
UNIT = "kmsops-isolation.service"
UNIT_FILE = f"/etc/systemd/system/{UNIT}"
#: Our table in nftables
TABLE = "kmsops"
#: Our chains in the iptables ``mangle`` table, keyed by the built-in chain that jumps to each
CHAINS = {"PREROUTING": "KMSOPS-IN", "POSTROUTING": "KMSOPS-OUT"}
#: Where services such as netfilter-persistent save the rules that they load at boot
SAVED_IN = "/etc"
_SAVED_AS = ("*tables*", "*tables*/*", "sysconfig/*tables*")
#: Seconds between checks of the rules
INTERVAL = 0.5

_RULE_OF_NFT = re.compile(r"(?m)^\s*(?!\s|table |set |chain ).* # handle \d+$")
_JUMPS = {f"-A {hook} -j {chain}" for hook, chain in CHAINS.items()}
_SAVED = re.compile(
    "|".join(
        [
            # Our chains, their rules and the jumps to them, as printed by iptables-save
            r"^(?::|(?:\[\d+:\d+\] )?-A (?:\w+ -j )?)KMSOPS-(?:IN|OUT)\b.*\n",
            # Our table, as printed by nft
            rf"^table inet {TABLE} \{{.*\n(?:\t.*\n|\n)*\}}$\n?",
            # Our iptables-nft chains and the jumps to them, as printed by nft
            r"^\tchain KMSOPS-(?:IN|OUT) \{.*\n(?:\t\t.*\n)*\t\}\n",
            r"^\t\t.*\bjump KMSOPS-(?:IN|OUT)\b.*\n",
        ]
    ).encode(),
    re.MULTILINE,
)
_NOTED_BY_NFT = re.compile(r"([0-9a-f.:]+) \. (\w+) \. (\d+)")
_NOTED_BY_IPTABLES = re.compile(r"->([0-9a-f.:]+):(\d+) ")
_PROTOCOLS = {"6": "tcp", "17": "udp"}


class FirewallCommandError(Exception):
    """A firewall command failed. The message contains the command's error output."""


#: Runs a command with the given standard input and returns its output. Raises :class:`FirewallCommandError`.
Run = t.Callable[[t.Sequence[str], str], str]


class RuleTable(t.NamedTuple):
    """The rules for one program: ``nft`` or one of the iptables variants."""

    program: str
    rules: str
    count_of_rules: int

    def read_rules(self, run: Run) -> str:
        """Return the rules currently loaded in the kernel, or an empty string if the table does not exist."""
        of_nft = ["nft", "-a", "-n", "list", "table", "inet", TABLE]
        # "iptables -S" would take the lock, causing other programs' commands to fail unless they wait for it.
        of_iptables = [f"{self.program}-save", "-t", "mangle"]
        with contextlib.suppress(FirewallCommandError):
            return run(of_nft if self.program == "nft" else of_iptables, "")
        return ""

    def has_traces_in(self, listing: str) -> bool:
        """Return whether the listing contains our table or one of our chains."""
        return f"table inet {TABLE} " in listing or any(f":{chain} " in listing for chain in CHAINS.values())

    def is_whole_in(self, listing: str) -> bool:
        """Return whether the listing has the expected rule count and, for iptables, whether our chains run first."""
        if self.program == "nft":
            return len(_RULE_OF_NFT.findall(listing)) == self.count_of_rules
        lines = listing.splitlines()
        for hook, chain in CHAINS.items():
            first = next((line for line in lines if line.startswith(f"-A {hook} ")), "")
            if first != f"-A {hook} -j {chain}":
                return False
        return sum(line.startswith("-A KMSOPS-") for line in lines) == self.count_of_rules

    def load(self, run: Run) -> None:
        """Load the rules into the kernel, atomically replacing any earlier version."""
        if self.program == "nft":
            run(["nft", "-f", "/dev/stdin"], f"{self.rules}\n")
        else:
            self._change_chains(run, [self.rules, *(f"-I {hook} -j {chain}" for hook, chain in CHAINS.items())])

    def remove(self, run: Run) -> None:
        """Remove the rules from the kernel if they are loaded."""
        if self.program == "nft":
            run(["nft", "-f", "/dev/stdin"], f"table inet {TABLE}\ndelete table inet {TABLE}\n")
        else:
            self._change_chains(run, [f"-X {chain}" for chain in CHAINS.values()])

    def _change_chains(self, run: Run, changes: t.Sequence[str]) -> None:
        """Flush our chains, delete the jumps to them and apply ``changes``, all in one transaction."""
        deletions = [line.replace("-A", "-D", 1) for line in self.read_rules(run).splitlines() if line in _JUMPS]
        lines = ["*mangle", *(f":{chain} - [0:0]" for chain in CHAINS.values()), *deletions, *changes, "COMMIT", ""]
        run([f"{self.program}-restore", "-w", "--noflush"], "\n".join(lines))


class IsolationRecord(t.NamedTuple):
    """The saved state of this node's isolation."""

    tables: list[RuleTable]
    #: The deadline (Unix time) for a new login to confirm the rules before they are removed; 0 once confirmed.
    confirm_by: float = 0


def read_isolation_record() -> IsolationRecord | None:
    """Return the isolation record, or None if the node is not isolated."""
    try:
        with open(RECORD, encoding="utf-8") as file:
            found = json.load(file)
    except FileNotFoundError:
        return None
    return IsolationRecord([RuleTable(**table) for table in found["tables"]], found["confirm_by"])


@contextlib.contextmanager
def lock_rules() -> t.Iterator[None]:
    """Prevent the service and a module from changing the rules at the same time."""
    descriptor = os.open(os.path.dirname(DIRECTORY), os.O_RDONLY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
    finally:
        os.close(descriptor)


def repair_rules(record: IsolationRecord, run: Run) -> None:
    """Reload the rules if they are incomplete, and record the blocked destinations."""
    for table in record.tables:
        listing = table.read_rules(run)
        if not table.is_whole_in(listing):
            table.load(run)
            _print_line(f"Loaded the {table.program} rules because they were missing or had been changed.")
        record_blocked_destinations(listing)


def record_blocked_destinations(listing: str) -> list[str]:
    """Save the kernel's blocked destinations in :data:`BLOCKED` so that they survive a flush. Return the full list."""
    noted = _NOTED_BY_NFT.findall(listing)
    for family in ("ipt", "ip6t"):
        for protocol in ("tcp", "udp"):
            text = _read_text(f"/proc/net/{family}_hashlimit/{TABLE}_{protocol}")
            noted += [(address, protocol, port) for address, port in _NOTED_BY_IPTABLES.findall(text)]
    known = set(_read_text(BLOCKED).splitlines())
    found = known.union(filter(None, (_format_destination(*entry) for entry in noted)))
    if found != known:
        # A full disk must not stop the service.
        with contextlib.suppress(OSError), open(BLOCKED, "w", encoding="utf-8") as file:
            file.writelines(f"{line}\n" for line in sorted(found))
    return sorted(found)


def _format_destination(address: str, protocol: str, port: str) -> str:
    """Format a destination as ``192.0.2.7:443/tcp``. Multicast traffic is routine, so it yields an empty string."""
    parsed = ipaddress.ip_address(address)
    host = f"[{parsed}]" if parsed.version == 6 else parsed
    return "" if parsed.is_multicast else f"{host}:{port}/{_PROTOCOLS.get(protocol, protocol)}"


def _read_text(path: str) -> str:
    try:
        return Path(path).read_text("ascii", "replace")
    except OSError:
        return ""


def find_saved_rules() -> list[str]:
    """Return the saved firewall files that contain our rules and would reload them at boot."""
    paths = {os.path.realpath(path) for name in _SAVED_AS for path in glob.glob(f"{SAVED_IN}/{name}")}
    found = []
    for path in sorted(filter(os.path.isfile, paths)):
        with contextlib.suppress(OSError):
            found += [path] if _SAVED.search(Path(path).read_bytes()) else []
    return found


def _remove_saved_rules(path: str) -> None:
    """Remove our rules from a file, preserving its other lines, owner and mode."""
    before = os.stat(path)
    directory, name = os.path.split(path)
    temporary = f"{directory}/.{name}.{TABLE}"
    try:
        with open(temporary, "wb") as file:
            os.fchown(file.fileno(), before.st_uid, before.st_gid)
            os.fchmod(file.fileno(), before.st_mode)
            file.write(_SAVED.sub(b"", Path(path).read_bytes()))
            file.flush()
            os.fsync(file.fileno())
        os.replace(temporary, path)
    finally:
        Path(temporary).unlink(missing_ok=True)


def remove_isolation(tables: t.Iterable[RuleTable], run: Run) -> str:
    """Remove the rules, the service and all related files.

    The record is deleted last, which makes the service exit. Return a warning if any saved rules could not be removed,
    otherwise an empty string.
    """
    if os.path.exists(UNIT_FILE):
        # Deleting the unit file is sufficient, so failures in these two commands are ignored.
        with contextlib.suppress(FirewallCommandError):
            run(["systemctl", "disable", "--no-reload", UNIT], "")
        os.unlink(UNIT_FILE)
        with contextlib.suppress(FirewallCommandError):
            run(["systemctl", "daemon-reload"], "")
    for table in tables:
        table.remove(run)
    warnings = []
    for path in find_saved_rules():
        try:
            _remove_saved_rules(path)
        except OSError as error:
            warnings.append(
                f"{path} contains the isolation rules and cannot be changed ({error.strerror}). These rules will "
                "block all clients after the next reboot, unless you save the current firewall rules to that file."
            )
    if os.path.exists(DIRECTORY):
        shutil.rmtree(DIRECTORY)
    return " ".join(warnings)


def _print_line(line: str) -> None:
    """Write a line to standard output, which is the service's journal or the terminal."""
    os.write(1, f"{line}\n".encode())


def _run_command(argv: t.Sequence[str], text: str) -> str:
    try:
        # pylint: disable-next=ansible-bad-function  # a service runs this file, without Ansible
        done = subprocess.run(
            argv, input=text, capture_output=True, text=True, errors="replace", timeout=30, check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise FirewallCommandError(f"{argv[0]}: {error}") from None
    if done.returncode:
        raise FirewallCommandError(f"{argv[0]}: {done.stderr.strip()}")
    return done.stdout


def _run_guard_once(wish: str) -> bool:
    """Remove or repair the rules as required, and return whether the node is still isolated."""
    with lock_rules():
        record = read_isolation_record()
        is_unconfirmed = record is not None and 0 < record.confirm_by < time.time()
        if wish == "lift" or is_unconfirmed:
            warning = remove_isolation(record.tables if record else (), _run_command)
            _print_line(f"Network isolation has been removed. {warning}".strip())
            return False
        if record:
            repair_rules(record, _run_command)
        return record is not None


def main() -> None:
    wish = " ".join(sys.argv[1:])
    if wish not in ("load", "watch", "lift"):
        raise SystemExit(f"Usage: {sys.argv[0]} load|watch|lift")
    try:
        while _run_guard_once(wish) and wish == "watch":
            time.sleep(INTERVAL)
    except (FirewallCommandError, OSError) as error:
        raise SystemExit(str(error)) from None


if __name__ == "__main__":
    main()
