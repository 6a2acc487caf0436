# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds and replaces IP addresses in the text of a ``config.yaml``. No side effects.

The keys that hold the virtual address are not publicly documented, so all text outside comments is searched.
"""

from __future__ import annotations

import re

from ..._base import names

_QUOTED_OR_COMMENT = re.compile(r"""(?P<quoted>(?<!\w)(?:"[^"\r\n]*"|'[^'\r\n]*'))|(?<![^\s\ufeff])#[^\r\n]*""")
_IPV4 = r"(?<![\w.])[0-9]{1,3}(?:\.[0-9]{1,3}){3}(?![\w.])"
_IPV6 = r"(?<![\w:])[0-9A-Fa-f]*(?::[0-9A-Fa-f]*){2,7}(?![\w:]|\.[0-9])"
#: In a URL, digits after a slash are a path.
_PREFIX = r"/[0-9]{1,3}(?![\w./-])"
_ADDRESS = re.compile(rf"(?P<in_url>//)?(?P<address>{_IPV4}|{_IPV6})(?P<prefix>(?(in_url)|{_PREFIX}))?")


def blank_out_comments(text: str) -> str:
    """Replace comments with spaces, so that all other text keeps its position."""
    return _QUOTED_OR_COMMENT.sub(lambda found: found["quoted"] or " " * len(found[0]), text)


def list_address_mentions(text: str) -> list[str]:
    """Return every occurrence of an address in normalised form, including any prefix length."""
    return [f"{names.parse_address(found['address'])}{found['prefix'] or ''}" for found in _match_addresses(text)]


def list_distinct_addresses(text: str) -> list[str]:
    """Return the distinct addresses in the text."""
    return sorted({strip_prefix_length(mention) for mention in list_address_mentions(text)})


def strip_prefix_length(mention: str) -> str:
    """Return an address without its prefix length, in its normalised form."""
    return names.parse_address(mention) or ""


def build_replacement_address(mention: str, new: str) -> str:
    """Return the replacement for an address.

    The result has a prefix length only if the original does. The original length is kept unless ``new`` specifies one.
    """
    old_prefix = mention.partition("/")[2]
    prefix = new.partition("/")[2] or old_prefix
    return f"{strip_prefix_length(new)}/{prefix}" if old_prefix else strip_prefix_length(new)


def replace_address_in_text(text: str, old: str, new: str) -> str:
    """Replace every spelling of address ``old`` with ``new``, leaving all other text unchanged."""
    for found in reversed(_match_addresses(text)):
        if strip_prefix_length(found["address"]) == strip_prefix_length(old):
            start = found.start("address")
            text = text[:start] + build_replacement_address(text[start : found.end()], new) + text[found.end() :]
    return text


def mask_addresses(text: str) -> str:
    """Return the text with comments blanked out and every address replaced by the same placeholder."""
    content = blank_out_comments(text)
    for found in reversed(_match_addresses(text)):
        content = content[: found.start("address")] + "(address)" + content[found.end() :]
    return content


def _match_addresses(text: str) -> list[re.Match[str]]:
    return [found for found in _ADDRESS.finditer(blank_out_comments(text)) if names.parse_address(found["address"])]
