# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Updates the groups in a ``hosts.yml`` file while preserving the rest of the user's text."""

from __future__ import annotations

import itertools
import re
import typing as t

import yaml

from . import discovery

#: The hosts of a group with their new variables, or None for those that keep theirs
WantedHosts = t.Mapping[str, t.Mapping[str, t.Any] | None]
Wanted = t.Mapping[str, WantedHosts]
#: The lines of each host's entry, without indentation
HostLines = dict[str, list[str]]
SOURCES_GROUP = "dsm_backup_sources"
#: The headings of entries that have become comments. A failback also looks for them in files of earlier releases.
_REMOVED = "# Removed from all groups when production changed. Do not start any DSM node listed here:"
_REPLACED = f"# Earlier entries of {SOURCES_GROUP}:"
_COMMENTED = "#   "
#: Variables that are other names of a host.
_NAMES = ("ansible_host", "dsm_address", "dsm_node_name")


class UnchangeableFileError(ValueError):
    """An existing file cannot be changed without losing what the user wrote."""


class HostsSection(t.NamedTuple):
    """A group's ``hosts`` key, which spans lines ``start`` (inclusive) to ``end`` (exclusive).

    ``comment`` is the comment that follows the key. ``hosts`` holds each host's lines without indentation, including
    the comments above the host.
    """

    start: int
    end: int
    column: int
    comment: str
    hosts: dict[str, list[str]]


class CommentedEntry(t.NamedTuple):
    """A host's entry that has become a comment: the number of its first line, and its lines without comment marks."""

    host: str
    start: int
    lines: list[str]


def replace_unedited_files(
    new: t.Mapping[str, str], there: t.Mapping[str, str], found: discovery.DiscoveredInventory
) -> dict[str, str]:
    """Return the existing files, substituting the new text for any file that the user has not edited.

    No file is replaced if the files describe another cluster, if this run found fewer hosts than they list, or if they
    lack the group that holds the login settings (the hosts would be left without a login).
    """
    hosts_text = next((text for path, text in there.items() if path.endswith(discovery.HOSTS_FILE)), "")
    if hosts_text and f"{discovery.SITE_GROUP}:" not in hosts_text:
        return dict(there)
    try:
        before = parse_inventory_groups(hosts_text) if hosts_text else {}
    except UnchangeableFileError:
        return dict(there)
    is_another_cluster = bool(before) and discovery.plan_inventory_groups(before, found) is None
    others = [group for group in discovery.GROUPS if group != "dsm_nodes"]
    knows_less = any(len(found.hosts[group]) < len(before.get(group, ())) for group in others)
    if is_another_cluster or knows_less:
        return dict(there)
    replaced = {path: new[path] for path, text in there.items() if path in new and discovery.is_unedited(text)}
    has_new_variables = any(path.endswith(discovery.VARIABLES_FILE) for path in replaced)
    # The new variables may name a CA that the first run has not found.
    authority = {path: text for path, text in new.items() if has_new_variables and path.endswith(discovery.CA_FILE)}
    return {**authority, **there, **replaced}


def update_inventory_files(
    new: t.Mapping[str, str],
    there: t.Mapping[str, str],
    found: discovery.DiscoveredInventory,
    successor: discovery.NewProduction | None,
) -> tuple[dict[str, str], dict[str, str]]:
    """Return the new text of each file, and the reasons why any other files cannot be changed.

    No files are added to an existing inventory.

    :param new: the texts for a new inventory
    """
    kinds = {name: any(path.endswith(f"/{name}") for path in there) for name in _KINDS}
    texts = {}
    foreign = {}
    for path, text in new.items():
        if path.endswith(discovery.LOGIN_FILE):
            if path in there or not kinds[discovery.HOSTS_FILE]:
                texts[path] = there.get(path, text)
            continue
        kind = next(name for name in _KINDS if path.endswith(f"/{name}"))
        try:
            if kind == discovery.CA_FILE and kinds[discovery.VARIABLES_FILE]:
                texts.update({path: there[path]} if path in there else {})
            elif path in there:
                texts[path] = text if there[path] == text else _update_file(kind, there[path], found, successor)
            elif not any(kinds[name] for name in _KINDS[_KINDS.index(kind) :]):
                texts[path] = text
        except UnchangeableFileError as error:
            foreign[path] = str(error)
    return texts, foreign


#: Inventory files in the order in which they are written. If one exists, missing ones before it are not created.
_KINDS = (discovery.CA_FILE, discovery.VARIABLES_FILE, discovery.HOSTS_FILE)


def _update_file(
    kind: str, text: str, found: discovery.DiscoveredInventory, successor: discovery.NewProduction | None
) -> str:
    if not discovery.is_written_by_discover(text):
        raise UnchangeableFileError("discover did not write it")
    if kind == discovery.HOSTS_FILE:
        wanted = discovery.plan_inventory_groups(parse_inventory_groups(text), found)
        if wanted is None:
            raise UnchangeableFileError("it lists the nodes of another cluster")
        if wanted[discovery.HOME] and discovery.HOME not in parse_inventory_groups(text):
            text = re.sub(r"(?m)^( +)dsm_dr_nodes:", rf"\1{discovery.HOME}:\n\1  hosts: {{}}\n\g<0>", text, count=1)
        return rewrite_groups(text, wanted)
    if not successor:
        return text
    changed = discovery.promote_recovery_variables(text, found.cluster, successor)
    before = parse_plain_values(text)
    after = parse_plain_values(changed or "")
    if successor.backup:
        before["dsm_backup"] = before.get("dsm_recovery_backup")
    if changed is None or {**after, discovery.FORMER: None} != {**before, discovery.FORMER: None}:
        raise UnchangeableFileError("dsm_recovery_backup is missing from it, or was generated from dsm_backup")
    if _is_overridden(before.get("dsm_recovery_backup"), successor.scp):
        raise UnchangeableFileError("another file overrides its dsm_recovery_backup")
    return changed


def _is_overridden(written: t.Any, scp: t.Mapping[str, t.Any]) -> bool:
    """Return whether the effective destination ``scp`` differs from the ``dsm_recovery_backup`` written in the file."""
    written_scp = written.get("scp") if isinstance(written, dict) else None
    if not scp or not isinstance(written_scp, dict):
        return False
    for key in ("server_ip", "path"):
        _tag, text = written_scp.get(key) or ("", "")
        is_literal = "{" not in text and not text.startswith("$ANSIBLE_VAULT")
        if is_literal and text.rstrip("/") != scp[key]:
            return True
    return False


def parse_inventory_groups(text: str) -> dict[str, dict[str, list[str]]]:
    """Return each group's hosts and their aliases. Raises :class:`UnchangeableFileError`."""
    return {
        group: {
            host: [value[1] for name, value in given.items() if name in _NAMES and isinstance(value, tuple)]
            for host, given in (content.get("hosts") or {}).items()
        }
        for group, content in _parse_children(text).items()
    }


def rewrite_groups(text: str, wanted: Wanted) -> str:
    """Return the text with each group updated to contain the requested hosts.

    Hosts that no longer belong to any group are listed in comments at the end. Raises :class:`UnchangeableFileError`.
    """
    lines = text.rstrip("\n").split("\n")
    sections = _parse_sections(text, lines)
    # A host can also be in groups of the user. Prefer its variables in the groups of this collection, home first.
    order = sorted(sections, key=lambda group: (group in wanted, group == discovery.HOME))
    lines_of_hosts: dict[str, list[str]] = {}
    staying: set[str] = set()
    for group in order:
        lines_of_hosts.update(sections[group].hosts)
        staying.update(wanted.get(group, sections[group].hosts))

    changed = {group: hosts for group, hosts in wanted.items() if _group_differs(sections.get(group), hosts)}
    if not changed:
        return text
    missing = sorted(set(changed) - set(sections))
    if missing:
        raise UnchangeableFileError(f"group {' and '.join(missing)} is missing")

    # From the bottom to the top, so that the line numbers of the remaining sections stay true.
    for group in sorted(changed, key=lambda group: sections[group].start, reverse=True):
        section = sections[group]
        end = section.end
        if end < len(lines) and lines[end].strip().startswith(discovery.EXAMPLE):
            end += 1
        lines[section.start : end] = _format_section(group, section, changed[group], lines_of_hosts)

    gone = []
    for host, host_lines in lines_of_hosts.items():
        if host not in staying:
            gone += host_lines
    lines += _format_commented_entries(_REMOVED, gone)
    if SOURCES_GROUP in changed:
        entries = {
            host: [discovery.format_host_entry(host, given)] if given else lines_of_hosts.get(host, [])
            for host, given in changed[SOURCES_GROUP].items()
        }
        lines += _format_commented_entries(_REPLACED, _list_lost_entries(text, entries, staying))
    result = "\n".join(lines) + "\n"
    _require_rest_unchanged(text, result, changed, order)
    return result


def parse_host_lines(text: str) -> dict[str, HostLines]:
    """Return the entries of each group's hosts. Raises :class:`UnchangeableFileError`."""
    return {group: section.hosts for group, section in _parse_sections(text, text.split("\n")).items()}


def parse_commented_hosts(text: str) -> HostLines:
    """Return the entries that ``discover`` has turned into comments. The last entry of a host counts."""
    return {entry.host: entry.lines for entry in _find_commented_entries(text.split("\n"))}


def replace_delivery_hosts(text: str, hosts: HostLines) -> str:
    """Return the text with exactly these delivery hosts. Raises :class:`UnchangeableFileError`.

    The comment that a returning entry was taken from is deleted.
    """
    lines = text.rstrip("\n").split("\n")
    section = _parse_sections(text, lines).get(SOURCES_GROUP)
    if section is None:
        raise UnchangeableFileError(f"group {SOURCES_GROUP} is missing")
    if hosts == section.hosts:
        return text
    returning = [entry for entry in _find_commented_entries(lines) if hosts.get(entry.host) == entry.lines]
    dropped = {entry.start + offset for entry in returning for offset in range(len(entry.lines))}
    above = [lines[number] for number in range(section.start) if number not in dropped]
    below = [lines[number] for number in range(section.end, len(lines)) if number not in dropped]
    new_section = _format_section(SOURCES_GROUP, section._replace(hosts=hosts), dict.fromkeys(hosts), {})
    lines = _drop_empty_headings([*above, *new_section, *below])
    lines += _format_commented_entries(_REPLACED, _list_lost_entries(text, hosts, section.hosts))
    result = "\n".join(lines) + "\n"

    expected = parse_plain_values(text)
    expected["all"]["children"][SOURCES_GROUP]["hosts"] = _parse_entries(hosts)
    if parse_plain_values(result) != expected:
        raise UnchangeableFileError(f"{SOURCES_GROUP} cannot be updated without affecting the rest of the file")
    return result


def _parse_entries(hosts: HostLines) -> dict[str, t.Any]:
    return dict(parse_plain_values("\n".join(line for entry in hosts.values() for line in entry)))


def _list_lost_entries(text: str, new: HostLines, among: t.Container[str]) -> list[str]:
    """Return the lines of each delivery host with a variable that neither its ``new`` entry nor another group has.

    Its source does not count, because ``dsm_former_sources`` or ``dsm_recovery_sources`` has the same value.

    :param among: the hosts to consider
    """
    groups = {name: content.get("hosts", {}) for name, content in _parse_children(text).items()}
    present = groups.pop(SOURCES_GROUP)
    remaining = [*groups.values(), _parse_entries(new)]
    lost = []
    for host, entry in parse_host_lines(text)[SOURCES_GROUP].items():
        kept = [variable for hosts in remaining for variable in hosts.get(host, {}).items()]
        missing = {name for name, value in present[host].items() if (name, value) not in kept}
        if host in among and missing - {"dsm_backup_source"}:
            lost += entry
    return lost


def _format_commented_entries(heading: str, lines: t.Sequence[str]) -> list[str]:
    return [heading, *(_COMMENTED + line for line in lines)] if lines else []


def _find_commented_entries(lines: t.Sequence[str]) -> t.Iterator[CommentedEntry]:
    """Yield the entries below each heading. A list that is no longer valid YAML is skipped."""
    starts = [number + 1 for number, line in enumerate(lines) if line in (_REMOVED, _REPLACED)]
    for start in starts:
        commented = itertools.takewhile(lambda line: line.startswith(_COMMENTED), lines[start:])
        block = [line[len(_COMMENTED) :] for line in commented]
        try:
            entries = yaml.compose("\n".join(block))
        except yaml.YAMLError:
            continue
        if not isinstance(entries, yaml.MappingNode):
            continue
        begins = [_find_comment_start(host.start_mark.line, -1, block) for host, _given in entries.value]
        for (host, _given), begin, end in zip(entries.value, begins, [*begins[1:], len(block)], strict=False):
            yield CommentedEntry(str(host.value), start + begin, block[begin:end])


def _drop_empty_headings(lines: t.Sequence[str]) -> list[str]:
    pairs = zip(lines, [*lines[1:], ""], strict=False)
    return [line for line, following in pairs if line not in (_REMOVED, _REPLACED) or following.startswith(_COMMENTED)]


def _group_differs(section: HostsSection | None, hosts: WantedHosts) -> bool:
    """Return whether a group needs different hosts, a different order or new variables."""
    present = list(section.hosts) if section else []
    return list(hosts) != present or any(hosts.values())


def _format_section(
    group: str, section: HostsSection, hosts: WantedHosts, lines_of_hosts: t.Mapping[str, list[str]]
) -> list[str]:
    """Return the new lines of a section.

    A host without new variables keeps its existing lines, even if they come from another group.
    """
    indent = " " * section.column
    if not hosts:
        example = [indent + discovery.format_group_example(group)] if group in discovery.GROUPS else []
        return [f"{indent}hosts: {{}}{section.comment}", *example]
    lines = [f"{indent}hosts:{section.comment}"]
    for host, given in hosts.items():
        existing = section.hosts.get(host, lines_of_hosts.get(host, []))
        host_lines = [discovery.format_host_entry(host, given or {})] if given or not existing else existing
        lines += [f"{indent}  {line}" for line in host_lines]
    return lines


def _require_rest_unchanged(before: str, after: str, changed: Wanted, order: t.Iterable[str]) -> None:
    """Verify that only the changed groups differ. Raises :class:`UnchangeableFileError`."""
    expected, found = _parse_children(before), _parse_children(after)
    known = {host: given for group in order for host, given in expected[group]["hosts"].items()}
    for group, hosts in changed.items():
        own = expected[group].get("hosts") or {}
        expected[group]["hosts"] = {}
        for host, given in hosts.items():
            if given:
                expected[group]["hosts"].update(
                    _to_plain_values(yaml.compose(discovery.format_host_entry(host, given)))
                )
            else:
                expected[group]["hosts"][host] = own.get(host, known.get(host, {}))
    for content in (*expected.values(), *found.values()):
        content["hosts"] = content.get("hosts") or {}
    if expected != found:
        raise UnchangeableFileError("its groups cannot be updated without affecting the rest of the file")


def _parse_children(text: str) -> dict[str, dict[str, t.Any]]:
    """Return the groups in a ``hosts.yml`` as plain values."""
    try:
        content = _to_plain_values(yaml.compose(text))
        children = content["all"]["children"]
        hosts = [given for content in children.values() for given in content.get("hosts", {}).values()]
        if all(isinstance(given, dict) for given in hosts):
            return dict(children)
    except (yaml.YAMLError, AttributeError, KeyError, TypeError):
        pass
    raise UnchangeableFileError("it does not list its groups under all.children")


def parse_plain_values(text: str) -> t.Any:
    """Parse YAML into values that can be compared as written. Raises :class:`UnchangeableFileError`."""
    try:
        return _to_plain_values(yaml.compose(text))
    except yaml.YAMLError:
        raise UnchangeableFileError("it is not valid YAML") from None


def _to_plain_values(node: yaml.Node | None) -> t.Any:
    """Return the values of a YAML node with their tags, so that vaults and templates are compared as written."""
    if isinstance(node, yaml.MappingNode):
        return {str(name.value): _to_plain_values(value) for name, value in node.value}
    if isinstance(node, yaml.SequenceNode):
        return [_to_plain_values(value) for value in node.value]
    if node is None or node.tag == "tag:yaml.org,2002:null":
        return {}
    return (node.tag, node.value)


def _parse_sections(text: str, lines: t.Sequence[str]) -> dict[str, HostsSection]:
    _parse_children(text)
    root: t.Any = yaml.compose(text)
    children = _find_value(_find_value(root, "all"), "children")
    found = {}
    for group, content in children.value:
        for name, hosts in content.value if isinstance(content, yaml.MappingNode) else ():
            if name.value == "hosts":
                found[str(group.value)] = _parse_section(name, hosts, text, lines)
    return found


def _find_value(node: yaml.Node, key: str) -> t.Any:
    return next(value for name, value in node.value if name.value == key)


def _parse_section(name: yaml.Node, hosts: t.Any, text: str, lines: t.Sequence[str]) -> HostsSection:
    start = name.start_mark.line
    column = name.start_mark.column
    pairs = hosts.value if isinstance(hosts, yaml.MappingNode) else []
    if not pairs or hosts.flow_style:
        own = {
            str(host.value): [" ".join(text[host.start_mark.index : given.end_mark.index].split("\n"))]
            for host, given in pairs
        }
        last = max(start, _find_last_line(hosts, lines))
        behind = lines[last][hosts.end_mark.column :] if last == hosts.end_mark.line else ""
        return HostsSection(start, last + 1, column, behind if "#" in behind else "", own)
    begins = [_find_comment_start(host.start_mark.line, start, lines) for host, _given in pairs]
    end = _find_last_line(pairs[-1][1], lines) + 1
    inner = pairs[0][0].start_mark.column
    own = {
        str(host.value): [line[inner:] if line[:inner].isspace() else line.lstrip() for line in lines[begin:until]]
        for (host, _given), begin, until in zip(pairs, begins, [*begins[1:], end], strict=False)
    }
    return HostsSection(start, end, column, lines[start][name.end_mark.column + 1 :].rstrip(), own)


def _find_comment_start(line: int, start: int, lines: t.Sequence[str]) -> int:
    """Return the first line of the comments directly above a host."""
    while line - 1 > start and lines[line - 1].strip().startswith("#"):
        line -= 1
    return line


def _find_last_line(node: yaml.Node, lines: t.Sequence[str]) -> int:
    """Return the last line of a value. Its end mark may be at the beginning of the next value."""
    line = node.end_mark.line
    column = node.end_mark.column
    if line >= len(lines) or not lines[line][:column].strip():
        line = min(line, len(lines)) - 1
        while not lines[line].strip() or lines[line].strip().startswith("#"):
            line -= 1
    return line
