# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Renders the report sections on node locations and the backups that each node can decrypt. No side effects."""

from __future__ import annotations

from .charts import draw_icon
from .drill_kinds import is_rehearsal
from .formatting import (
    Record,
    coerce_record,
    coerce_records,
    coerce_text,
    coerce_texts,
    format_count,
    format_size,
    render_time,
)
from .heading import was_isolated
from .html_parts import render_list_section, render_omitted_count, render_section, render_state_item, render_table
from .markup import Html, join_html, render_tag, render_wrappable_name

PAIRS = {
    "proved": ("good", "has restored the newest backup"),
    "golden": ("good", "can decrypt the newest backup, which was taken while the node was a cluster member"),
    "presumed": ("unknown", "is expected to decrypt the newest backup (not tested yet)"),
    "impossible": ("bad", "cannot decrypt the newest backup"),
}
ROLES = {"production": "production", "dr": "DR node", "spare": "spare", "former": "former production"}
MOST_BACKUPS, MOST_NODES = 60, 60


def render_decrypting_nodes(document: Record) -> Html | None:
    """Show whether each DR node can decrypt the newest backup, and how many stored backups it can decrypt."""
    backups = sorted(coerce_records(document.get("backups")), key=lambda backup: coerce_text(backup.get("taken_at")))
    lines = []
    for name in dict.fromkeys(coerce_text(name) for backup in backups for name in coerce_record(backup.get("pairs"))):
        kinds = [coerce_text(coerce_record(backup.get("pairs")).get(name), "impossible") for backup in backups]
        state, words = PAIRS.get(kinds[-1], PAIRS["impossible"])
        why = coerce_text(coerce_record(backups[-1].get("why")).get(name)) if state == "bad" else ""
        opened = len(kinds) - kinds.count("impossible")
        sums = f"Expected to decrypt: {opened} of {len(kinds)} stored backups." if len(kinds) > 1 else ""
        sentence = render_tag("p", render_tag("strong", render_wrappable_name(name)), f" {words}{why and ': '}{why}.")
        lines.append(render_state_item(state, sentence, render_tag("p", sums, class_="small soft") if sums else None))
    return render_list_section("Backup decryption by node", lines)


def render_backup_table(document: Record) -> Html | None:
    """Show a table of all backups."""
    backups = sorted(
        coerce_records(document.get("backups")), key=lambda backup: coerce_text(backup.get("taken_at")), reverse=True
    )
    if not backups:
        return None
    rows = []
    for backup in backups[:MOST_BACKUPS]:
        pairs = coerce_record(backup.get("pairs"))
        able = [
            f"{name} (not tested yet)" if kind == "presumed" else name
            for name, kind in pairs.items()
            if kind != "impossible"
        ]
        opens_on = ", ".join(able) if len(able) < 4 else f"{len(able)} of {len(pairs)} nodes"
        rows.append(
            (
                render_tag("code", coerce_text(backup.get("id"), "unnamed")),
                render_time(backup.get("taken_at")),
                format_size(backup.get("bytes")),
                _describe_integrity(backup),
                render_tag("span", render_wrappable_name(opens_on or "no node"), class_="name"),
            )
        )
    return render_section(
        "Backups",
        render_table(("Backup", "Taken", "Size", "Integrity", "Decrypts on"), rows),
        render_omitted_count(len(rows), len(backups), "backups"),
    )


def _describe_integrity(backup: Record) -> str:
    found = backup.get("verified")
    if not isinstance(found, bool):
        return "not verified"
    if not found:
        return "damaged"
    return "not checked" if backup.get("not_checked") else "verified"


def render_nodes_by_datacenter(document: Record) -> Html | None:
    """Show the nodes by data centre: the current ones, or those before and after a drill."""
    now, before, after = (coerce_records(document.get(name)) for name in ("nodes", "nodes_before", "nodes_after"))
    if now:
        return render_section("Nodes", _draw_node_map([(node, *_describe_liveness(node)) for node in now]))
    if not after:
        return None
    names = [{coerce_text(node.get("name")) for node in side} for side in (before, after)]
    stay = [(node, "good", "before and after") for node in after if coerce_text(node.get("name")) in names[0]]
    gone = [(node, "gone", "only before") for node in before if coerce_text(node.get("name")) not in names[1]]
    new = [(node, "new", "only after") for node in after if coerce_text(node.get("name")) not in names[0]]
    intro = f"Production had {format_count(len(before), 'node')} before and {format_count(len(after), 'node')} after."
    differences = [
        render_tag("li", difference) for difference in coerce_texts(document.get("differences"))[:MOST_NODES]
    ]
    return render_section(
        "Nodes before and after",
        render_tag("ul", differences) if differences else None,
        _draw_node_map(stay + gone + new + _describe_rehearsing_node(document)),
        intro=intro,
    )


def _describe_rehearsing_node(drill: Record) -> list[tuple[Record, str, str]]:
    """Return the rehearsal node, which is drawn in a separate box."""
    if not is_rehearsal(drill):
        return []
    version = coerce_record(drill.get("versions")).get("node")
    node = {"name": drill.get("node"), "role": "dr", "version": version, "datacenter": "Outside production"}
    return [(node, "good", "isolated") if was_isolated(drill) else (node, "unknown", "isolation not proved")]


def _describe_liveness(node: Record) -> tuple[str, str]:
    alive = node.get("alive")
    if not isinstance(alive, bool):
        return "unknown", "not checked"
    return ("good", "responding") if alive else ("bad", "not responding")


def _draw_node_map(nodes: list[tuple[Record, str, str]]) -> Html:
    """Draw nodes grouped by data centre. Each item contains a node, its state and its description."""
    found: dict[str, list[Html]] = {}
    for node, state, words in nodes[:MOST_NODES]:
        role = coerce_text(node.get("role"))
        version = coerce_text(node.get("version"))
        about = ", ".join(filter(None, (ROLES.get(role, role), words, version and f"DSM\u00a0{version}")))
        label = render_tag(
            "span",
            render_tag("strong", render_wrappable_name(coerce_text(node.get("name"), "unnamed"))),
            " ",
            render_tag("small", about),
        )
        line = render_tag("li", render_tag("span", draw_icon(state), class_=state), label)
        found.setdefault(coerce_text(node.get("datacenter"), "Unknown data centre"), []).append(line)
    drawn = [
        render_tag("div", render_tag("h3", place), render_tag("ul", lines), class_="place")
        for place, lines in sorted(found.items())
    ]
    return join_html(
        render_tag("div", drawn, class_="places"),
        render_omitted_count(min(len(nodes), MOST_NODES), len(nodes), "nodes"),
    )
