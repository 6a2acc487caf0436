# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parts that several sections of a report use. Pure."""

from __future__ import annotations

import typing as t

from .charts import icon
from .markup import Child, Html, join, tag


def section(title: str, *content: Child, intro: Child = None, class_: str | None = None) -> Html:
    """Create a section with a heading that labels it for screen readers."""
    name = "-".join(title.lower().split())
    paragraph = tag("p", intro, class_="intro") if intro else None
    return tag("section", tag("h2", title, id=name), paragraph, *content, aria_labelledby=name, class_=class_)


def table(columns: t.Sequence[str], rows: t.Iterable[t.Sequence[Child]]) -> Html:
    """Create a table that phones show stacked. This layout removes the implicit ARIA roles, so they are set."""
    head = tag("tr", [tag("th", name, scope="col", role="columnheader") for name in columns], role="row")
    body = []
    for first, *others in rows:
        cells = [tag("td", tag("div", cell), data_name=name, role="cell") for name, cell in zip(columns[1:], others)]
        body.append(tag("tr", tag("th", first, scope="row", role="rowheader"), cells, role="row"))
    groups = (tag("thead", head, role="rowgroup"), tag("tbody", body, role="rowgroup"))
    return tag("table", *groups, class_="stack", role="table")


def facts(pairs: t.Iterable[tuple[str, Child]]) -> Html:
    """List names with their values, without empty ones."""
    return tag("dl", [join(tag("dt", name), tag("dd", value)) for name, value in pairs if value], class_="facts")


def marked(state: str, *content: Child) -> Html:
    """Create a list item with the icon of its state."""
    return tag("li", tag("span", icon(state), class_=state), tag("div", *content))


def listing(title: str, items: t.Sequence[Html], most: int = 100) -> Html | None:
    """Create a section with a list of :func:`marked` items, unless there are none."""
    return section(title, tag("ul", items[:most], class_="list"), rest(most, len(items), "entries")) if items else None


def rest(shown: int, all_: int, what: str) -> Html | None:
    """Say how many entries a long list omits."""
    return tag("p", f"{all_ - shown:,} more {what} are not shown.", class_="soft small") if all_ > shown else None
