# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Creates the HTML page about readiness or a drill, for auditors and managers. Pure.

The page has no scripts and loads nothing from other hosts. Every key of the document may be missing or null.
"""

from __future__ import annotations

import typing as t

from . import findings, heading, node_sections, time_sections
from .formatting import Record, count, moment, number, record, size, text
from .html_parts import facts, section
from .markup import Html, join, tag
from .style import STYLE

KINDS = ("readiness", "drill")
#: With this policy, browsers block scripts and requests to other hosts.
_POLICY = "default-src 'none'; style-src 'unsafe-inline'; img-src data:"


def page(document: t.Mapping[str, t.Any]) -> str:
    """Return the page for a document of kind ``readiness`` or ``drill``."""
    document = record(dict(document))
    title = f"{heading.verdict(document)[1]}: {heading.name_of_cluster(document)}"
    head = (
        '<meta charset="utf-8">',
        tag("meta", name="viewport", content="width=device-width, initial-scale=1"),
        tag("meta", http_equiv="Content-Security-Policy", content=_POLICY),
        # The script verify_evidence.py reads this.
        tag("meta", name="signed-report" if _signed_by(document) else "unsigned-report", content=_name(document)),
        tag("link", rel="icon", href="data:,"),
        tag("title", title),
        tag("style", Html(STYLE)),
    )
    body = join(
        heading.heading(document),
        heading.targets(document),
        findings.to_do(document),
        time_sections.time_to_serve(document),
        time_sections.time_spent(document),
        time_sections.coming(document),
        findings.history(document),
        node_sections.openers(document),
        node_sections.places(document),
        findings.needs(document),
        findings.proofs(document),
        findings.checks(document),
        node_sections.all_backups(document),
        _origin(document),
        _sign_off(document),
    )
    root = tag("html", tag("head", *map(Html, head)), tag("body", tag("main", body)), lang="en")
    return f"<!DOCTYPE html>\n{root}\n"


def _name(document: Record) -> str:
    """Return the name by which signatures refer to the page. Another page about the same drill has another time."""
    cluster = record(document.get("cluster"))
    about = document.get("id") or document.get("kind")
    served = record(document.get("served")).get("at")
    written = document.get("made_at") or served or document.get("ended") or document.get("began")
    return " ".join(filter(None, map(text, (cluster.get("id"), about, written))))


def _signed_by(document: Record) -> str:
    return text(record(document.get("log")).get("signed_by"))


def _sign_off(document: Record) -> Html:
    """Show empty tables to fill in by hand. In print they may have a sheet of their own, so they name the report."""
    written = moment(document.get("made_at") or document.get("began"))
    return section(
        "Findings and sign-off",
        tag("div", _blank(("Finding", "Owner", "Due"), 4)),
        tag("div", _blank(("Name and role", "Date", "Signature"), 2), style="margin-top:1rem"),
        intro=join("For the report on ", heading.name_of_cluster(document), " of ", written, "."),
        class_="together",
    )


def _blank(columns: tuple[str, ...], rows: int) -> Html:
    head = tag("tr", [tag("th", name, scope="col") for name in columns])
    body = [tag("tr", [tag("td")] * len(columns))] * rows
    return tag("table", tag("thead", head), tag("tbody", body), class_="blank")


def _origin(document: Record) -> Html:
    """Show where the report comes from, and how to verify it."""
    log, backup, versions = (record(document.get(name)) for name in ("log", "backup", "versions"))
    approved = record(document.get("approved"))
    return tag(
        "footer",
        tag("h2", "Evidence"),
        facts(
            (
                ("Cluster", tag("code", text(record(document.get("cluster")).get("id"), "unknown"))),
                ("Record", text(document.get("id"))),
                ("Node", text(document.get("node"))),
                ("Backup", _backup(backup) if backup else None),
                ("DSM", ", ".join(f"{name} {text(value)}" for name, value in versions.items() if text(value))),
                ("Begun by", _by_whom(document.get("operator"), document.get("began"))),
                ("Approved by", _by_whom(approved.get("by"), approved.get("at"))),
                ("Job", text(document.get("job"))),
                ("Ended", moment(document["ended"]) if document.get("ended") else None),
                ("Event log", _events(log)),
                ("Last event", tag("code", text(log.get("head"), "unknown"))),
                ("Signature", _signature(_signed_by(document))),
            )
        ),
    )


def _by_whom(person: object, time: object) -> Html | None:
    return join(text(person), ", ", moment(time)) if text(person) else None


def _events(log: Record) -> str:
    events = number(log.get("events"))
    signed = number(log.get("signed"))
    if events is None:
        return "unknown"
    counted = count(int(events), "event")
    return counted if signed is None else f"{counted}, {int(signed):,} of them signed by the run that recorded them"


def _signature(key: str) -> str:
    """Say how to verify the signature. The page cannot contain it, so it must not claim that it is valid."""
    return f"to be verified with verify_evidence.py and the public key of {key}" if key else "not signed"


def _backup(backup: Record) -> Html:
    return join(
        tag("code", text(backup.get("id"), "unknown")),
        ", ",
        moment(backup.get("taken_at")),
        ", ",
        size(backup.get("bytes")),
    )
