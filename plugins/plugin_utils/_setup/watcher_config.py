# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads and updates the configuration of installed quorum watchers."""

from __future__ import annotations

import base64
import json
import typing as t

Result = t.Mapping[str, t.Any]


def select_installed_watchers(results: t.Iterable[Result]) -> list[Result]:
    """Return the ``slurp`` results that contain a watcher configuration."""
    return [result for result in results if _parse_config(result.get("content")).get("endpoints")]


def replace_watched_nodes(content: str, nodes: Result) -> dict[str, t.Any]:
    """Return the configuration with new ``endpoints`` and ``replaced`` nodes, keeping the existing port."""
    config = _parse_config(content)
    port = {"port": config["endpoints"][0].get("port", 443)}
    return {**config, **{key: [{**port, **node} for node in nodes[key]] for key in ("endpoints", "replaced")}}


def _parse_config(content: str | None) -> dict[str, t.Any]:
    try:
        found = json.loads(base64.b64decode(content or ""))
    except ValueError:
        return {}
    return found if isinstance(found, dict) else {}
