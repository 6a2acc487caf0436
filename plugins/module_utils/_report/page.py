# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Renders the HTML readiness or drill report for auditors and managers. No side effects.

The page contains no scripts and loads nothing from other hosts. Any key in the document may be missing or null.
"""

from __future__ import annotations

import typing as t

from . import findings, heading, node_sections, time_sections
from .formatting import Record, coerce_number, coerce_record, coerce_text, format_count, format_size, render_time
from .html_parts import render_definition_list, render_section
from .markup import Html, join_html, render_tag
from .style import STYLE

KINDS = ("readiness", "drill")
#: With this policy, browsers block scripts and requests to other hosts.
_POLICY = "default-src 'none'; style-src 'unsafe-inline'; img-src data:"


def render_report_page(document: t.Mapping[str, t.Any]) -> str:
    """Return the page for a document of kind ``readiness`` or ``drill``."""
    document = coerce_record(dict(document))
    title = f"{heading.read_verdict(document)[1]}: {heading.read_cluster_name(document)}"
    head = (
        '<meta charset="utf-8">',
        render_tag("meta", name="viewport", content="width=device-width, initial-scale=1"),
        render_tag("meta", http_equiv="Content-Security-Policy", content=_POLICY),
        # The script verify_evidence.py reads this.
        render_tag(
            "meta",
            name="signed-report" if _read_signer(document) else "unsigned-report",
            content=_build_report_name(document),
        ),
        render_tag("link", rel="icon", href="data:,"),
        render_tag("title", title),
        render_tag("style", Html(STYLE)),
    )
    body = join_html(
        heading.render_heading(document),
        heading.render_targets(document),
        findings.render_to_do_list(document),
        time_sections.render_time_to_serve(document),
        time_sections.render_timeline(document),
        time_sections.render_upcoming_problems(document),
        findings.render_rehearsal_history(document),
        node_sections.render_decrypting_nodes(document),
        node_sections.render_nodes_by_datacenter(document),
        findings.render_failover_needs(document),
        findings.render_proofs(document),
        findings.render_passed_checks(document),
        node_sections.render_backup_table(document),
        _render_evidence(document),
        _render_sign_off(document),
    )
    root = render_tag(
        "html", render_tag("head", *map(Html, head)), render_tag("body", render_tag("main", body)), lang="en"
    )
    return f"<!DOCTYPE html>\n{root}\n"


def _build_report_name(document: Record) -> str:
    """Return the name that signatures use for this page.

    It includes a time, to distinguish reports on the same drill.
    """
    cluster = coerce_record(document.get("cluster"))
    about = document.get("id") or document.get("kind")
    served = coerce_record(document.get("served")).get("at")
    written = document.get("made_at") or served or document.get("ended") or document.get("began")
    return " ".join(filter(None, map(coerce_text, (cluster.get("id"), about, written))))


def _read_signer(document: Record) -> str:
    return coerce_text(coerce_record(document.get("log")).get("signed_by"))


def _render_sign_off(document: Record) -> Html:
    """Render blank tables to be completed manually.

    They identify the report because they may print on a separate sheet.
    """
    written = render_time(document.get("made_at") or document.get("began"))
    return render_section(
        "Findings and sign-off",
        render_tag("div", _render_blank_table(("Finding", "Owner", "Due"), 4)),
        render_tag("div", _render_blank_table(("Name and role", "Date", "Signature"), 2), style="margin-top:1rem"),
        intro=join_html("Applies to the report on ", heading.read_cluster_name(document), " dated ", written, "."),
        class_="together",
    )


def _render_blank_table(columns: tuple[str, ...], rows: int) -> Html:
    head = render_tag("tr", [render_tag("th", name, scope="col") for name in columns])
    body = [render_tag("tr", [render_tag("td")] * len(columns))] * rows
    return render_tag("table", render_tag("thead", head), render_tag("tbody", body), class_="blank")


def _render_evidence(document: Record) -> Html:
    """Render the report's origin and how to verify it."""
    log, backup, versions = (coerce_record(document.get(name)) for name in ("log", "backup", "versions"))
    approved = coerce_record(document.get("approved"))
    checksum = coerce_text(backup.get("sha256"))
    collection = coerce_text(document.get("collection_version"))
    operator = coerce_text(document.get("operator")) or ("an unknown user" if heading.is_drill(document) else "")
    return render_tag(
        "footer",
        render_tag("h2", "Evidence"),
        render_definition_list(
            (
                (
                    "Cluster",
                    render_tag("code", coerce_text(coerce_record(document.get("cluster")).get("id"), "unknown")),
                ),
                ("Record", coerce_text(document.get("id"))),
                ("Node", coerce_text(document.get("node"))),
                ("Backup", _render_backup(backup) if backup else None),
                ("Backup SHA-256", render_tag("code", checksum) if checksum else None),
                (
                    "DSM",
                    ", ".join(f"{name} {coerce_text(value)}" for name, value in versions.items() if coerce_text(value)),
                ),
                ("Collection", f"kmsops.fortanix_dsm {collection}" if collection else None),
                ("Started by", _render_person_and_time(operator, document.get("began"))),
                ("Approved by", _render_person_and_time(approved.get("by"), approved.get("at"))),
                ("Job", coerce_text(document.get("job"))),
                ("Ended", render_time(document["ended"]) if document.get("ended") else None),
                ("Event log", _describe_event_count(log)),
                ("Last event", render_tag("code", coerce_text(log.get("head"), "unknown"))),
                ("Signature", _describe_signature(_read_signer(document))),
            )
        ),
    )


def _render_person_and_time(person: object, time: object) -> Html | None:
    return join_html(coerce_text(person), ", ", render_time(time)) if coerce_text(person) else None


def _describe_event_count(log: Record) -> str:
    events = coerce_number(log.get("events"))
    signed = coerce_number(log.get("signed"))
    if events is None:
        return "unknown"
    counted = format_count(int(events), "event")
    return counted if signed is None else f"{counted}, {int(signed):,} of them signed by the run that recorded them"


def _describe_signature(key: str) -> str:
    """Describe how to verify the signature. The signature is stored separately, so the page must not call it valid."""
    return f"verify with verify_evidence.py and the public key of {key}" if key else "not signed"


def _render_backup(backup: Record) -> Html:
    return join_html(
        render_tag("code", coerce_text(backup.get("id"), "unknown")),
        ", ",
        render_time(backup.get("taken_at")),
        ", ",
        format_size(backup.get("bytes")),
    )
