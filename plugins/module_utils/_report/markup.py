# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds HTML, escaping all text that is not already :class:`Html`. No side effects."""

from __future__ import annotations

import html
import typing as t
import unicodedata

#: Longer messages are truncated, so that the page opens quickly.
LONGEST = 2000
#: Unicode categories to replace: direction marks could reverse the rest of a line, control characters are invalid HTML.
_HARMFUL = ("Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp")
_EMPTY = ("meta", "link", "br")


class Html(str):
    """Escaped HTML. Only this module's functions and this package's constants may create instances."""

    __slots__ = ()


Child = t.Union[str, None, t.Sequence[str]]


def escape_html(value: str) -> Html:
    """Escape text for HTML and remove invisible characters."""
    if isinstance(value, Html):
        return value
    if len(value) > LONGEST:
        value = f"{value[:LONGEST]} [{len(value) - LONGEST} more characters]"
    if not value.isprintable():
        value = "".join(map(_replace_harmful_character, value))
    return Html(html.escape(value))


def _replace_harmful_character(character: str) -> str:
    """Replace a line break or tab with a space, and a harmful character with the Unicode replacement character."""
    if character in "\n\r\t":
        return " "
    return "\ufffd" if unicodedata.category(character) in _HARMFUL else character


def render_wrappable_name(name: str) -> Html:
    """Escape a name that browsers may wrap after a dot."""
    return Html(escape_html(name).replace(".", ".<wbr>"))


def join_html(*children: Child) -> Html:
    """Join text and HTML fragments. ``None`` and lists of children are allowed."""
    parts: list[str] = []
    for child in children:
        if isinstance(child, str):
            parts.append(escape_html(child))
        elif child is not None:
            parts.extend(map(escape_html, child))
    return Html("".join(parts))


def render_tag(name: str, /, *children: Child, **attributes: str | None) -> Html:
    """Create an element, omitting attributes whose value is ``None``.

    In attribute names, trailing underscores are removed and other underscores become hyphens.
    """
    written = "".join(
        f' {key.rstrip("_").replace("_", "-")}="{escape_html(value)}"'
        for key, value in attributes.items()
        if value is not None
    )
    return Html(f"<{name}{written}>" if name in _EMPTY else f"<{name}{written}>{join_html(*children)}</{name}>")
