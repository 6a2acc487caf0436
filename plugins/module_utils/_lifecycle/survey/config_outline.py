# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Summarises a ``config.yaml`` for comparison between hosts without revealing its contents. No side effects."""

from __future__ import annotations

import typing as t

from ..._base.filesystem import text_encoding
from ..._cluster.config import config_addresses, config_yaml
from ..._cluster.config.config_yaml import SECRET
from ..derived_config import BACKUP_BLOCKS


class ConfigSection(t.NamedTuple):
    """A top-level block in ``config.yaml``."""

    key: str
    digest: str  # excludes addresses, comments and passwords (a hash would make passwords guessable)
    addresses: tuple[str, ...] = ()  # in file order, with prefix lengths


#: A file's sections, excluding the backup sections that a recovery replaces. Empty if the file is unreadable.
Outline = t.Tuple[ConfigSection, ...]


def build_outline(text: str) -> Outline:
    """Return the outline of a configuration file, sorted by key."""
    lines = text_encoding.split_lines(text)
    text = "\n".join(lines)
    try:
        blocks = config_yaml.parse_top_level_blocks(text)
        digests = config_yaml.hash_other_blocks(config_addresses.mask_addresses(text), BACKUP_BLOCKS, SECRET)
    except config_yaml.ConfigTextError:
        return ()
    sections = []
    for block in blocks:
        if block.key in digests:
            addresses = config_addresses.list_address_mentions("\n".join(lines[block.start : block.end]))
            sections.append(ConfigSection(block.key, digests[block.key], tuple(addresses)))
    return tuple(sorted(sections))


def serialise_outline(sections: Outline) -> list[dict[str, t.Any]]:
    """Convert an outline to plain lists and dictionaries."""
    return [{**section._asdict(), "addresses": list(section.addresses)} for section in sections]


def read_outline(sections: t.Iterable[t.Mapping[str, t.Any]]) -> Outline:
    """Rebuild an outline from the output of :func:`serialise_outline`."""
    return tuple(ConfigSection(section["key"], section["digest"], tuple(section["addresses"])) for section in sections)


def list_addresses(sections: Outline) -> frozenset[str]:
    """Return all addresses in an outline, without prefix lengths."""
    return frozenset(
        config_addresses.strip_prefix_length(mention) for section in sections for mention in section.addresses
    )


def replace_address(sections: Outline, old: str, new: str) -> Outline:
    """Return the outline that would result from replacing address ``old`` with ``new``."""

    def afterwards(mention: str) -> str:
        return (
            config_addresses.build_replacement_address(mention, new)
            if config_addresses.strip_prefix_length(mention) == old
            else mention
        )

    return tuple(section._replace(addresses=tuple(map(afterwards, section.addresses))) for section in sections)


def list_differing_sections(first: Outline, second: Outline, is_meant: t.Callable[[str, str], bool]) -> list[str]:
    """Return the keys of sections that differ between two files or appear in only one.

    :param is_meant: a function that takes an address from each file and returns whether the difference is intended
    """

    def are_alike(one: ConfigSection, other: ConfigSection) -> bool:
        has_same_shape = one.digest == other.digest and len(one.addresses) == len(other.addresses)
        pairs = zip(one.addresses, other.addresses)
        return has_same_shape and all(ours == theirs or is_meant(ours, theirs) for ours, theirs in pairs)

    of_second = {section.key: section for section in second}
    alike = {one.key for one in first if one.key in of_second and are_alike(one, of_second[one.key])}
    return sorted({section.key for section in (*first, *second)} - alike)
