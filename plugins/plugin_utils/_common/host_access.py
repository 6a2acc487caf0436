# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Diagnoses why a host could not be queried, based on SSH, sudo or Ansible errors. No side effects.

Only an unreachable ("silent") host may be down. If a module runs but a tool that it calls fails, the module reports the
failure itself.
"""

from __future__ import annotations

import re
import shlex
import typing as t
from dataclasses import dataclass

from ...module_utils._base.output.playbook_commands import AnsibleCommand, build_prepare_command
from ...module_utils._base.problems import Fix, Problem, Way, read_ways

Result = t.Mapping[str, t.Any]
AccessKind = t.Literal["silent", "jump host", "host key", "login", "module", "new store", "lost store"]

#: The code of a problem that states why its subject could not be queried
UNREACHABLE = "HOST_UNREACHABLE"
_STORE_MISSING = "STORE_MISSING"


@dataclass(frozen=True, init=False)
class AccessProblem(Problem):
    """The reason why a run could not query a host, and how to fix it."""

    kind: AccessKind

    def __init__(self, kind: AccessKind, message: str, ways: Fix, code: str = UNREACHABLE, **fields: t.Any) -> None:
        super().__init__(code, message, ways, **fields)
        vars(self).update(kind=kind)

    @classmethod
    def from_dict(cls, data: Result) -> AccessProblem:
        return cls(data["kind"], data["message"], read_ways(data), data["code"])

    def as_dict(self) -> dict[str, t.Any]:
        return {**super().as_dict(), "kind": self.kind}

    @property
    def is_silence(self) -> bool:
        return self.kind == "silent"

    @property
    def host_is_up(self) -> bool:
        """Whether the host itself responded. With an unknown or changed host key, it may have been another machine."""
        return self.kind in ("login", "module")

    def describe(self, host: str) -> str:
        return f"{host} {'is not responding' if self.is_silence else 'could not be queried'}: {self.message}"


CHECK_CONTROLLER = Way("check this controller's network connection, including any VPN")
START = "start any hosts that are down, or check ansible_host, the network and SSH"
_CHECK_LOGIN = "check the user (-u) and the SSH key (--private-key)"
_CHECK_HOST_KEY = "verify the fingerprint on the host's console, then add its key to known_hosts"
_LOG_IN = "log in to the host as the Ansible user, and check the user's password, sudo, Python and free disk space"
#: SSH's final error lines for an unreachable host, and their meanings
_SILENCES = (
    ("connection refused", "SSH connection refused"),
    ("timeout, server .* not responding", "the SSH connection was lost"),
    ("timed out", "SSH timed out"),
    ("no route to host|network is unreachable", "no route to host"),
    ("could not resolve|name or service not known", "unknown host name"),
)
_DENIED = r"permission denied [(]|too many authentication failures|incorrect (username/)?password"
#: Final error lines from a host that accepted the login, and their fixes
_REMEDIES = (
    (
        "(missing|incorrect) sudo password|sudo: a password is required",
        "add -K and enter the sudo password, or set ansible_become_password in a vault",
    ),
    ("must have a tty", "sudo requires a terminal (requiretty), so set ansible_pipelining: false for this host"),
    (
        "(password|account) (has|is) expired|password change required",
        "renew the Ansible user's password or account on the host (passwd, chage)",
    ),
    (
        "no space left|quota exceeded|no usable temporary directory",
        "free some disk space on the host, starting with /tmp and the home directory",
    ),
    ("not in the sudoers|is not allowed to (run sudo|execute)", "allow the Ansible user to run sudo on the host"),
    ("waiting for privilege escalation", f"try again in case the host is just slow. Otherwise, {_LOG_IN}"),
    ("failed to create temporary directory", _LOG_IN),
)
_PREFIX = re.compile(r"^(Task failed: |Failed to connect to the host via ssh: |Data could not be sent .*? over ssh: )+")
#: Lines that do not indicate a cause. JSON lines are the start of a result, which may contain secrets.
_NOISE = re.compile(
    r"debug\d:|\[notice]|[{]|(Shared c|C)onnection to \S+ closed[.]|Disconnected from |stdio forwarding failed"
    r"|kex_exchange_identification|Connection closed by UNKNOWN|Traceback|File \"|[.^~]+$"
)
#: SSH prints this in place of the address of a host behind a proxy.
_BEHIND_PROXY = "UNKNOWN port 65535"
_FORWARDING_PROHIBITED = "open failed: administratively prohibited"
#: A working jump host reports that it cannot connect to the host behind it.
_FORWARDING_FAILED = "open failed: connect failed"
_LONGEST_QUOTE = 300


def diagnose_connection(said: str) -> AccessProblem:
    """Diagnose a connection error from its last lines. Earlier lines may be an arbitrary login banner."""
    lines = _list_telling_lines(said)
    last = lines[-1].lower() if lines else ""
    if "host key verification failed" in last:
        has_changed = "HOST IDENTIFICATION HAS CHANGED" in said
        why = "the SSH host key has changed" if has_changed else "unknown SSH host key"
        return AccessProblem("host key", why, _CHECK_HOST_KEY)
    is_denied = re.search(_DENIED, last)
    is_behind_proxy = _BEHIND_PROXY in said
    if is_behind_proxy and (is_denied or last.startswith("ssh: ") or _FORWARDING_PROHIBITED in last):
        return AccessProblem(
            "jump host",
            f"the jump host connection failed: {_quote(lines[-1:])}",
            "repair the jump host, or correct your login to it",
        )
    if is_denied:
        return AccessProblem("login", "SSH login denied", _CHECK_LOGIN)
    why = next((meaning for words, meaning in _SILENCES if re.search(words, last)), "")
    if not why and (complaint := recognise_complaint(said)):
        return complaint
    why = why or _quote(lines[-2:]) or "no SSH response"
    # With ControlPersist, SSH discards the messages of the jump host. A failing jump host and a dead host behind a
    # working one then give the same error, so the host still counts as silent.
    if is_behind_proxy and _FORWARDING_FAILED not in last:
        why += "; the jump host may be the cause"
    return AccessProblem("silent", why, START)


def recognise_complaint(said: str) -> AccessProblem | None:
    """Return the problem if the output ends with a known login, sudo or disk space error."""
    last_lines = _list_telling_lines(said)[-2:]
    for words, remedy in _REMEDIES:
        if complaints := [line for line in last_lines if re.search(words, line.lower())]:
            return AccessProblem("module", f"Ansible cannot run modules on the host: {_quote(complaints)}", remedy)
    return None


def diagnose_result(result: Result) -> AccessProblem | None:
    """Diagnose why a task received no result from its host. Return None if the module did return a result."""
    if result.get("access"):
        return AccessProblem.from_dict(result["access"])
    message = str(result.get("msg") or "")
    if result.get("unreachable") or result.get("no_response"):
        return diagnose_connection(message)
    if "module_stderr" not in result:
        is_from_ansible = re.fullmatch(r"(Task failed: )?(Missing|Incorrect) sudo password", message)
        return recognise_complaint(message) if is_from_ansible else None
    # With a terminal, the host's words are in the standard output, and the standard error has the banner.
    printed = f"{result['module_stderr']}\n{result.get('module_stdout') or ''}"
    last_words = _quote(_list_telling_lines(printed)[-1:] or _list_telling_lines(message)[:1])
    return recognise_complaint(printed) or AccessProblem(
        "module", f"a module exited without returning a result: {last_words}", _LOG_IN
    )


def describe_module_failure(result: Result) -> AccessProblem:
    """Describe the problem when the query module ran on a host but failed."""
    why = _quote(_list_telling_lines(str(result.get("msg") or "a module failed"))[:1])
    return AccessProblem("module", why, read_ways(result) or _LOG_IN)


def diagnose_missing_store(result: Result) -> AccessProblem | None:
    """Return the problem if a module ran on the store host but could not list the store directory."""
    if result.get("error_code") != _STORE_MISSING:
        return None
    if is_new_store(result):
        fix: Fix = ["if the store held backups, mount its disk", Way("otherwise, set it up", build_prepare_command())]
        return AccessProblem("new store", "has not been set up yet", fix, _STORE_MISSING)
    fix = "mount its disk, or correct dsm_store_path"
    return AccessProblem("lost store", "cannot list its directory", fix, _STORE_MISSING)


def diagnose_unread_store(result: Result) -> AccessProblem | None:
    """Return the module's own error if it ran on the store host but could not read the cluster's files."""
    if not result.get("error_code"):
        return None
    error = str(result.get("introduction") or result.get("msg")).rstrip(".")
    return AccessProblem("lost store", f"cannot be read: {error}", read_ways(result), result["error_code"])


def is_new_store(result: Result) -> bool:
    """Return whether a module failed because the backup store has never been set up on its host."""
    return result.get("error_code") == _STORE_MISSING and bool((result.get("details") or {}).get("is_new"))


def quote_program_failure(result: Result) -> str:
    """Return the last output line of a program that failed or did not start. Empty if the host was unreachable."""
    result = next((item for item in result.get("results") or () if item.get("failed")), result)
    if result.get("rc") == 0 or result.get("skipped") or result.get("unreachable"):
        return ""
    printed = [str(result.get(key) or "") for key in ("msg", "module_stderr", "module_stdout", "stderr")]
    return _quote(_list_telling_lines("\n".join(printed))[-1:])


def build_login_test(hosts: t.Sequence[str]) -> Way:
    return Way("to test the connection", AnsibleCommand("", ad_hoc=f"-m ping {shlex.quote(','.join(hosts))}"))


def _list_telling_lines(said: str) -> list[str]:
    lines = (line.strip() for line in _PREFIX.sub("", said.strip()).splitlines())
    return [line for line in lines if line and not _NOISE.match(line)]


def _quote(lines: t.Sequence[str]) -> str:
    """Return a host's output on one line, without control characters."""
    printable = "".join(letter if letter.isprintable() else " " for letter in " ".join(lines))
    return printable[:_LONGEST_QUOTE].rstrip(". ")
