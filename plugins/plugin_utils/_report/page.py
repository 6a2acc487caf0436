# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Renders the HTML readiness or drill report for auditors and managers.

The page contains no scripts and loads nothing from other hosts. Any key in the document may be missing or null.
Only the files in ``templates/`` are templates. Values from the document are escaped, and never evaluated.
"""

from __future__ import annotations

import functools
import json
import pathlib
import typing as t
import unicodedata

import jinja2

from ...module_utils._base.output import formatting
from ...module_utils._base.output.formatting import Record, coerce_record, coerce_text
from ...module_utils._store.drill_kinds import describe_completeness
from . import findings, heading, node_sections, time_sections

#: Longer messages are truncated, so that the page opens quickly.
LONGEST = 2000
#: Unicode categories to replace: direction marks could reverse the rest of a line, control characters are invalid HTML.
_HARMFUL = ("Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp")
_FILTERS: dict[str, t.Callable[..., t.Any]] = {
    "as_number": formatting.coerce_number,
    "as_record": formatting.coerce_record,
    "as_text": formatting.coerce_text,
    "as_timestamp": formatting.parse_timestamp,
    "counted": formatting.format_count,
    "duration": formatting.format_seconds,
    "moment": formatting.format_time,
    "percent": lambda share: f"{min(max(share, 0), 1):.2%}",
    "sentence": formatting.format_sentence,
    "size": formatting.format_size,
}


def write_report_page(
    options: Record, read: t.Callable[..., dict[str, t.Any]], write: t.Callable[..., dict[str, t.Any]]
) -> dict[str, t.Any]:
    """Render the page that a ``report_page`` task specifies, and return the task's result.

    :param read: runs the module with an additional option, and waits for its result
    :param write: runs the module with an additional option, asynchronously if the task is
    """
    document = options.get("document")
    log = options.get("log", {})
    if not isinstance(document, dict) or not isinstance(log, dict):
        # Without a page, the module validates and converts the options, and returns the report.
        result = read(rendered=None)
        if "report_json" not in result:
            return result
        document, log = json.loads(result["report_json"])
    html = render_report_page({**document, "log": {**coerce_record(document.get("log")), **log}})
    return write(rendered={"html": html})


def render_report_page(document: Record) -> str:
    """Return the page for a document of kind ``readiness`` or ``drill``."""
    template = _load_environment().get_template("page.html.j2")
    return template.render(
        document=document,
        report_name=_build_report_name(document),
        is_drill=heading.is_drill(document),
        heading=heading.build_heading(document),
        targets=heading.list_targets(document),
        completeness=describe_completeness(document),
        problems=findings.list_problems(document),
        next_steps=findings.list_next_steps(document),
        passed_checks=findings.list_passed_checks(document),
        needs=findings.list_failover_needs(document),
        history=findings.build_history(document),
        claims=findings.collect_claims(document),
        served=time_sections.build_time_to_serve(document),
        timeline=time_sections.build_timeline(document),
        upcoming=time_sections.list_upcoming_events(document),
        decrypting_nodes=node_sections.list_decrypting_nodes(document),
        node_map=node_sections.build_node_map(document),
        backups=node_sections.list_stored_backups(document),
    )


@functools.lru_cache(maxsize=1)
def _load_environment() -> jinja2.Environment:
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(pathlib.Path(__file__).with_name("templates")),
        autoescape=True,
        finalize=_make_printable,
        undefined=jinja2.StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        keep_trailing_newline=True,
    )
    environment.filters.update(_FILTERS)
    return environment


def _make_printable(value: object) -> object:
    """Truncate a text and replace its invisible characters. The HTML that a macro returns is not changed."""
    if not isinstance(value, str) or hasattr(value, "__html__"):
        return value
    if len(value) > LONGEST:
        value = f"{value[:LONGEST]} [{len(value) - LONGEST} more characters]"
    return value if value.isprintable() else "".join(map(_replace_harmful_character, value))


def _build_report_name(document: Record) -> str:
    """Return the name that signatures use for this page.

    It includes a time, to distinguish reports on the same drill.
    """
    cluster = coerce_record(document.get("cluster"))
    about = document.get("id") or document.get("kind")
    served = coerce_record(document.get("served")).get("at")
    written = document.get("made_at") or served or document.get("ended") or document.get("began")
    return " ".join(filter(None, map(coerce_text, (cluster.get("id"), about, written))))


def _replace_harmful_character(character: str) -> str:
    """Replace a line break or tab with a space, and a harmful character with the Unicode replacement character."""
    if character in "\n\r\t":
        return " "
    return "\ufffd" if unicodedata.category(character) in _HARMFUL else character
