# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Redacts tool output for a survey, keeping only the parts that are known to be harmless. No side effects.

Programs can echo their environment variables and arguments in notices, errors and help text. Java does so every time it
starts.
"""

from __future__ import annotations

import re

LEFT_OUT = "(left out)"

#: Phrases that identify an error's cause. All surrounding text is discarded.
_KNOWN_ERRORS = re.compile(
    "|".join(
        (
            # nodetool, and kubectl exec
            r"authentication failed|credentials required|password file",
            r"container [a-z0-9-]+ (?:is not valid|not found)",
            r"executable file not found|no such file or directory|: not found|permission denied",
            r"failed to connect|connection refused|(?-i:\b(?:[A-Z][a-z]+)+Exception\b)",
            # kubectl
            r"you must be logged in to the server|was refused - did you specify the right host or port",
            r"\((?:Unauthorized|Forbidden|NotFound|ServiceUnavailable|TooManyRequests)\)",
            r"x509: certificate (?:has expired|signed by unknown authority|is valid for)|TLS handshake timeout",
            r"etcdserver: (?:request timed out|leader changed|no leader|too many requests)|database space exceeded",
            r"i/o timeout|no route to host|network is unreachable|deadline exceeded|error loading config file",
        )
    ),
    re.IGNORECASE,
)

_NAME = r"[\w.-]+"
_ADDRESSES = r"\[[0-9A-Fa-f.:,\[\] ]*\]"
_NUMBER = r"-?[0-9][0-9.,]*(?: ?(?:[KMGT]?i?B|bytes|ms))?"
#: The recognised output lines for each nodetool command
_NODETOOL_LINES = {
    "version": (rf"ReleaseVersion: {_NAME}",),
    "status": (
        r"Datacenter: [\w .:/-]+",
        r"=+|Status=Up/Down|\|/ State=Normal/Leaving/Joining/Moving(?:/Stopped)?",
        r"--\s+Address[A-Za-z ()]*",
        r"[UD?][A-Z]\s+\[?[0-9A-Fa-f]*[.:][0-9A-Fa-f.:]+[\w\s.,%?:/\]-]*",
    ),
    "describecluster": (
        r"Cluster Information:|Schema versions:|Stats for all nodes:|Data Centers:|Database versions:|Keyspaces:",
        r"(?:Name|Snitch|DynamicEndPointSnitch|Partitioner): [\w .-]+",
        r"(?:Live|Joining|Moving|Leaving|Unreachable): [0-9]+",
        rf"{_NAME} #Nodes: [0-9]+ #Down: [0-9]+",
        rf"(?:[0-9A-Fa-f-]{{36}}|UNREACHABLE|[0-9]+\.{_NAME}): {_ADDRESSES}",
        rf"\w+ -> Replication class: {_NAME} \{{(?:[\w.:/-]+=[0-9/]+(?:, )?)*\}}",
    ),
    "tablestats": (
        rf"-+|Keyspace ?: \w+|Table(?: \(index\))?: {_NAME}",
        rf"(?:Total number of tables|SSTable count|Space used \((?:live|total)\)|Memtable data size): {_NUMBER}",
    ),
}
#: Matches a line's indentation and label. These are kept to show how an output format has changed.
_LABEL = re.compile(r"[ \t]*(?:[A-Z][A-Za-z ()/-]*:(?=\s|$))?")

_NAMES_IN_KUBERNETES = re.compile(r"NAMESPACE +NAME *|[a-z0-9-]+ +[a-z0-9.-]+ *")

_USAGE = re.compile(r"^usage:\s*\S.*(?:\n[ \t]+\S.*)*", re.IGNORECASE | re.MULTILINE)
_OPTION = re.compile(r"(?<![\w=-])(?:--[a-z][a-z0-9-]*|-[A-Za-z])(?![\w-])")
_WORD_OF_USAGE = re.compile(r"[^\s\[\]()|={},]+")
_PLACEHOLDER = re.compile(r"[A-Z_/:.]+|<[a-z_/-]+>")
_KNOWN_WORDS = ("usage:", "sdkms-cluster", "create", "join", "remove", "reset", "options")


def redact_error(text: str) -> str:
    """Return only the recognised error phrases from a failed command's output."""
    phrases = dict.fromkeys(_KNOWN_ERRORS.findall(text))
    return " ... ".join([*phrases, LEFT_OUT]) if text.strip() else ""


def redact_nodetool_output(command: str, text: str) -> str:
    """Redact nodetool output. Unrecognised lines are replaced rather than dropped, so parsers still encounter them."""
    known = re.compile("|".join(_NODETOOL_LINES[command]))
    return "\n".join(line if known.fullmatch(line.strip()) else _redact_line(line) for line in text.split("\n"))


def _redact_line(line: str) -> str:
    label = _LABEL.match(line)
    kept = label[0] if label else ""
    has_more = bool(line[len(kept) :].strip())
    if not has_more:
        return line
    return f"{kept} {LEFT_OUT}" if kept.strip() else f"{kept}{LEFT_OUT}"


def redact_kubectl_names(text: str) -> str:
    """Return the lines of kubectl output that consist of a namespace and a name."""
    return "".join(f"{line}\n" for line in text.splitlines() if _NAMES_IN_KUBERNETES.fullmatch(line))


def parse_umask(text: str) -> str:
    """Return the umask on the last line of shell output, or an empty string."""
    last = text.strip().rpartition("\n")[2]
    return last if re.fullmatch(r"[0-7]{3,4}", last) else ""


def redact_help(text: str) -> str:
    """Reduce help text to its usage and option names. Descriptions are dropped because they may quote defaults."""
    usage = _USAGE.search(text)
    paragraphs = [_WORD_OF_USAGE.sub(_redact_usage_word, usage[0])] if usage else []
    options = dict.fromkeys(_OPTION.findall(_USAGE.sub("", text, 1)))
    if options:
        paragraphs.append(f"options: {' '.join(options)}")
    return "\n\n".join(paragraphs)


def _redact_usage_word(found: re.Match[str]) -> str:
    word = found[0]
    if word.lower() in _KNOWN_WORDS or _OPTION.fullmatch(word) or _PLACEHOLDER.fullmatch(word):
        return word
    looks_like_a_placeholder = word[0].isupper() or word[0] == "<"
    return "<value>" if looks_like_a_placeholder else "..."
