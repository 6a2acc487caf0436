# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Sections of a report about nodes and backups: where the nodes are, and which backups they can open. Pure."""

from __future__ import annotations

from .charts import icon
from .formatting import Record, count, moment, record, records, size, text, texts
from .html_parts import listing, marked, rest, section, table
from .markup import Html, breakable, join, tag

PAIRS = {
    "proved": ("good", "has restored the newest backup"),
    "golden": ("good", "can decrypt the newest backup, which was taken while it was a member"),
    "presumed": ("unknown", "is expected to decrypt the newest backup (not tried yet)"),
    "impossible": ("bad", "cannot decrypt the newest backup"),
}
ROLES = {"production": "production", "dr": "DR node", "spare": "spare", "former": "former production"}
MOST_BACKUPS, MOST_NODES = 60, 60


def openers(document: Record) -> Html | None:
    """Say for each DR node whether it opens the newest backup, and how many of all backups."""
    backups = sorted(records(document.get("backups")), key=lambda backup: text(backup.get("taken_at")))
    lines = []
    for name in dict.fromkeys(text(name) for backup in backups for name in record(backup.get("pairs"))):
        kinds = [text(record(backup.get("pairs")).get(name), "impossible") for backup in backups]
        state, words = PAIRS.get(kinds[-1], PAIRS["impossible"])
        why = text(record(backups[-1].get("why")).get(name)) if state == "bad" else ""
        opened = len(kinds) - kinds.count("impossible")
        sums = f"Expected to decrypt: {opened} of {len(kinds)} stored backups." if len(kinds) > 1 else ""
        sentence = tag("p", tag("strong", breakable(name)), f" {words}{why and ': '}{why}.")
        lines.append(marked(state, sentence, tag("p", sums, class_="small soft") if sums else None))
    return listing("Which node can decrypt which backup", lines)


def all_backups(document: Record) -> Html | None:
    """Show a table of all backups."""
    backups = sorted(records(document.get("backups")), key=lambda backup: text(backup.get("taken_at")), reverse=True)
    if not backups:
        return None
    rows = []
    for backup in backups[:MOST_BACKUPS]:
        pairs = record(backup.get("pairs"))
        able = [
            f"{name} (not tried yet)" if kind == "presumed" else name
            for name, kind in pairs.items()
            if kind != "impossible"
        ]
        opens_on = ", ".join(able) if len(able) < 4 else f"{len(able)} of {len(pairs)} nodes"
        rows.append(
            (
                tag("code", text(backup.get("id"), "unnamed")),
                moment(backup.get("taken_at")),
                size(backup.get("bytes")),
                _integrity(backup),
                tag("span", breakable(opens_on or "no node"), class_="name"),
            )
        )
    return section(
        "Backups",
        table(("Backup", "Taken", "Size", "Integrity", "Decrypts on"), rows),
        rest(len(rows), len(backups), "backups"),
    )


def _integrity(backup: Record) -> str:
    found = backup.get("verified")
    if not isinstance(found, bool):
        return "not verified"
    if not found:
        return "damaged"
    return "not checked" if backup.get("not_checked") else "verified"


def places(document: Record) -> Html | None:
    """Show the nodes by data centre: the current ones, or those before and after a drill."""
    now, before, after = (records(document.get(name)) for name in ("nodes", "nodes_before", "nodes_after"))
    if now:
        return section("Nodes", _map([(node, *_life(node)) for node in now]))
    if not after:
        return None
    names = [{text(node.get("name")) for node in side} for side in (before, after)]
    stay = [(node, "good", "before and after") for node in after if text(node.get("name")) in names[0]]
    gone = [(node, "gone", "only before") for node in before if text(node.get("name")) not in names[1]]
    new = [(node, "new", "only after") for node in after if text(node.get("name")) not in names[0]]
    intro = f"{count(len(before), 'node')} before, {count(len(after), 'node')} after."
    differences = [tag("li", difference) for difference in texts(document.get("differences"))[:MOST_NODES]]
    return section(
        "Nodes before and after", tag("ul", differences) if differences else None, _map(stay + gone + new), intro=intro
    )


def _life(node: Record) -> tuple[str, str]:
    alive = node.get("alive")
    if not isinstance(alive, bool):
        return "unknown", "not checked"
    return ("good", "responds") if alive else ("bad", "does not respond")


def _map(nodes: list[tuple[Record, str, str]]) -> Html:
    """Draw nodes by data centre. Each comes with its state and its description."""
    found: dict[str, list[Html]] = {}
    for node, state, words in nodes[:MOST_NODES]:
        role = text(node.get("role"))
        version = text(node.get("version"))
        about = ", ".join(filter(None, (ROLES.get(role, role), words, version and f"DSM\u00a0{version}")))
        label = tag("span", tag("strong", breakable(text(node.get("name"), "unnamed"))), " ", tag("small", about))
        line = tag("li", tag("span", icon(state), class_=state), label)
        found.setdefault(text(node.get("datacenter"), "Unknown data centre"), []).append(line)
    drawn = [tag("div", tag("h3", place), tag("ul", lines), class_="place") for place, lines in sorted(found.items())]
    return join(tag("div", drawn, class_="places"), rest(min(len(nodes), MOST_NODES), len(nodes), "nodes"))
