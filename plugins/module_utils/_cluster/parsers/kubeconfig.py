# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the cluster and user for the ``current-context`` from a kubeconfig, as kubectl does. No side effects.

A kubeconfig is YAML or JSON, but the collection cannot rely on a YAML library on DSM nodes. This parser supports only
the subset that kubectl, kubeadm and operators write: mappings, lists and plain values, in block or flow style.
"""

from __future__ import annotations

import json
import re
import typing as t

from ..._base.errors import Unreadable
from ..._base.filesystem import text_encoding

_KEY = re.compile(r"""(?P<quote>["']?)(?P<key>[\w./-]+)(?P=quote)\s*:(?:\s+|$)""")
_TOKEN = re.compile(r"""\s*([{}\[\],:]|"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|[^\s{}\[\],"'](?:[^{}\[\],:]|:(?!\s))*)""")
_FIELD = r"""(?<![\w-])["']?%s["']?\s*:\s*["']?([^\s"',}]+)"""
_Lines = t.List[t.Tuple[int, str]]


class KubeContext(t.NamedTuple):
    """The cluster and the user, with keys such as ``certificate-authority-data`` and ``client-certificate-data``."""

    cluster: t.Mapping[str, t.Any]
    user: t.Mapping[str, t.Any]


def parse_current_context(text: str) -> KubeContext:
    """Return the current context's cluster and user, falling back to the only ones in the file.

    :raises Unreadable: there are several clusters, and it is not clear which one to use
    """
    text = text.lstrip("\ufeff")
    unknown = ""
    try:
        config = _parse_document(text)
        context = _find_entry(config, "contexts", "context", config.get("current-context")) or {}
        cluster = _find_entry(config, "clusters", "cluster", context.get("cluster"))
        user = _find_entry(config, "users", "user", context.get("user"))
        known = bool(config.get("clusters"))
        if config.get("current-context") not in [entry.get("name") for entry in config.get("contexts") or ()]:
            unknown = str(config.get("current-context") or "")
    except (AttributeError, IndexError, LookupError, TypeError, ValueError):
        known = False
    if not known:  # not a valid kubeconfig: use a certificate only if it is the only one
        cluster = _find_only_certificate(text, "certificate-authority")
        user = _find_only_certificate(text, "client-certificate")
    if cluster is None:
        raise _build_unclear_error(text, known, unknown)
    return KubeContext(cluster, user or {})


def _build_unclear_error(text: str, known: bool, unknown: str) -> Unreadable:
    """Return the error for a kubeconfig whose cluster is ambiguous.

    :param unknown: the ``current-context``, if it does not exist
    """
    for number, line in enumerate(text_encoding.split_lines(text), 1):
        odd = text_encoding.find_invisible_character(line) or ("tab" if re.match(" *\t", line) and not known else "")
        if odd:
            return Unreadable(
                f"The kubeconfig cannot be read: line {number} has an invisible character: {odd}.",
                remedy="Retype that line using ordinary spaces, then check the result with 'kubectl config view'.",
            )
    if not known:
        return Unreadable(
            "The kubeconfig has several clusters, and is incomplete or not in the format that kubectl writes.",
            remedy="Copy it again from a control plane node (/etc/kubernetes/admin.conf).",
        )
    if unknown:
        return Unreadable(
            f"The kubeconfig has several clusters, and its current-context {unknown!r} is not one of its contexts.",
            remedy=(
                "List the contexts with 'kubectl config get-contexts', then select one with 'kubectl config "
                "use-context'."
            ),
        )
    return Unreadable(
        "The kubeconfig has several clusters, and it is not clear which one to use.",
        remedy="Set its current-context (kubectl config use-context), or use a kubeconfig with one cluster.",
    )


def _find_entry(
    config: t.Mapping[str, t.Any], section: str, kind: str, name: str | None
) -> t.Mapping[str, t.Any] | None:
    """Return a section's named entry, falling back to its only entry. Return None if the choice is ambiguous."""
    entries = config.get(section) or [{kind: {}}]
    if not isinstance(entries, list):
        raise TypeError(section)
    named = [entry for entry in entries if name and entry.get("name") == name] or entries
    return dict(named[0][kind] or {}) if len(named) == 1 else None


def _find_only_certificate(text: str, name: str) -> t.Mapping[str, t.Any] | None:
    """Return the only certificate in the text, or its file path. Return None if there are several."""
    found = {key: set(re.findall(_FIELD % key, text)) for key in (name, f"{name}-data")}
    return {key: min(values) for key, values in found.items() if values} if sum(map(len, found.values())) < 2 else None


def _parse_document(text: str) -> t.Any:
    if text.lstrip().startswith("{"):
        return _parse_flow(_TOKEN.findall(text))
    lines = [(len(line) - len(line.lstrip(" ")), line.strip()) for line in text.splitlines()]
    lines = [(indent, line) for indent, line in lines if line and not re.match(r"#|%|---(\s|$)", line)]
    value = _parse_block(lines)
    if lines:
        raise ValueError(lines[0][1])
    return value


def _parse_block(lines: _Lines) -> t.Any:
    """Parse the value starting on the first line, and remove the consumed lines from the list."""
    indent, text = lines[0]
    if _is_item(lines, indent):
        items = []
        while _is_item(lines, indent):
            rest = lines[0][1][1:].lstrip()
            lines[:1] = [(indent + len(lines[0][1]) - len(rest), rest)] if rest else []
            items.append(_parse_block(lines))
        return items
    if not _KEY.match(text):
        return _parse_value(lines.pop(0)[1])
    mapping = {}
    while lines and lines[0][0] == indent and not _is_item(lines, indent):
        key = _KEY.match(lines[0][1])
        if key is None:
            raise ValueError(lines[0][1])
        rest = lines.pop(0)[1][key.end() :]
        if rest and not rest.startswith("#"):
            while lines and lines[0][0] > indent:  # a value over several lines
                rest += " " + lines.pop(0)[1]
            mapping[key.group("key")] = _parse_value(rest)
        elif lines and (lines[0][0] > indent or _is_item(lines, indent)):
            mapping[key.group("key")] = _parse_block(lines)
        else:
            mapping[key.group("key")] = None
    return mapping


def _is_item(lines: _Lines, indent: int) -> bool:
    return bool(lines) and lines[0][0] == indent and f"{lines[0][1]} ".startswith("- ")


def _parse_value(text: str) -> t.Any:
    if text[0] in "{[\"'":
        return _parse_flow(_TOKEN.findall(text))
    return _parse_scalar(re.sub(r"\s+#.*|^[|>][-+]?\s+", "", text))


def _parse_scalar(text: str) -> str | None:
    if text[0] == '"':
        return str(json.loads(text))
    if text[0] == "'":
        return text[1:-1].replace("''", "'")
    return None if text in ("~", "null") else text


def _parse_flow(tokens: list[str]) -> t.Any:
    """Parse the value starting at the first token, and remove the consumed tokens from the list."""
    token = tokens.pop(0)
    if token not in ("{", "["):
        return _parse_scalar(token.strip())
    mapping = {}
    items = []
    while tokens[0] not in ("}", "]"):
        value = _parse_flow(tokens)
        if tokens[0] == ":":
            tokens.pop(0)
            mapping[value] = _parse_flow(tokens) if tokens[0] not in (",", "}") else None
        else:
            items.append(value)
        if tokens[0] == ",":
            tokens.pop(0)
    tokens.pop(0)
    return mapping if token == "{" else items
