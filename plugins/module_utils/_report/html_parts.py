# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Renders the HTML sections, tables and lists shared by several parts of a report. No side effects."""

from __future__ import annotations

import typing as t

from .charts import draw_icon
from .markup import Child, Html, join_html, render_tag


def render_section(title: str, *content: Child, intro: Child = None, class_: str | None = None) -> Html:
    """Create a section with a heading that labels it for screen readers."""
    name = "-".join(title.lower().split())
    paragraph = render_tag("p", intro, class_="intro") if intro else None
    return render_tag(
        "section", render_tag("h2", title, id=name), paragraph, *content, aria_labelledby=name, class_=class_
    )


def render_table(columns: t.Sequence[str], rows: t.Iterable[t.Sequence[Child]]) -> Html:
    """Create a table that is stacked on phones.

    Stacking removes the implicit ARIA roles, so they are set explicitly.
    """
    head = render_tag("tr", [render_tag("th", name, scope="col", role="columnheader") for name in columns], role="row")
    body = []
    for first, *others in rows:
        cells = [
            render_tag("td", render_tag("div", cell), data_name=name, role="cell")
            for name, cell in zip(columns[1:], others)
        ]
        body.append(render_tag("tr", render_tag("th", first, scope="row", role="rowheader"), cells, role="row"))
    groups = (render_tag("thead", head, role="rowgroup"), render_tag("tbody", body, role="rowgroup"))
    return render_tag("table", *groups, class_="stack", role="table")


def render_definition_list(pairs: t.Iterable[tuple[str, Child]]) -> Html:
    """Render names and their values, omitting empty values."""
    return render_tag(
        "dl",
        [join_html(render_tag("dt", name), render_tag("dd", value)) for name, value in pairs if value],
        class_="facts",
    )


def render_state_item(state: str, *content: Child) -> Html:
    """Create a list item with an icon for its state."""
    return render_tag("li", render_tag("span", draw_icon(state), class_=state), render_tag("div", *content))


def render_list_section(title: str, items: t.Sequence[Html], most: int = 100) -> Html | None:
    """Create a section with a list of :func:`render_state_item` items, unless there are none."""
    return (
        render_section(
            title, render_tag("ul", items[:most], class_="list"), render_omitted_count(most, len(items), "entries")
        )
        if items
        else None
    )


def render_omitted_count(shown: int, all_: int, what: str) -> Html | None:
    """Show how many entries were omitted from a long list."""
    return (
        render_tag("p", f"{all_ - shown:,} more {what} are not shown.", class_="soft small") if all_ > shown else None
    )
