# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The firewall of a simulated node, which has ``nft``. ``tests/integration/firewall`` has the real ones."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from site_world import Host


def called(module: str, args: Mapping[str, Any]) -> str:
    """Return the name of a call in tests. The firewall has the names of the commands that do the same."""
    if module == "node_firewall" and args["state"] == "absent":
        return "unisolate"
    return "isolate" if module == "node_firewall" and args.get("provisional") else module


def answer(here: Host, words: list[str], text: str) -> tuple[int, str, str]:
    """Return how ``nft`` or ``systemctl`` ends. People who lift an isolation by hand remove the rules."""
    if words[:2] == ["nft", "-f"]:
        here.rules = re.findall(r"(?m)^.*(?:accept|drop|dport })$", text)
        here.isolated = bool(here.rules)
    elif "list" in words and not (here.isolated and here.rules):
        return 1, "", "Error: No such file or directory"
    elif "list" in words:
        noted = [f"{address} . 6 . {port}," for address, port in here.blocked]
        return 0, "\n".join([*noted, *(f"{rule} # handle 1" for rule in here.rules)]), ""
    return 0, "nftables v1.0.6\n" if "--version" in words else "", ""


def drops(source: Host, target: Host, port: int) -> bool:
    """Return whether the rules of either host drop a connection."""
    if source is target:
        return False
    if source.isolated and source.rules and f"ip daddr {target.address}/32 accept" not in source.rules:
        source.blocked.append((target.address, port))
        return True
    admitting = {f"ip saddr {source.address}/32 {match}accept" for match in ("", f"tcp dport {port} ")}
    return target.isolated and bool(target.rules) and port != 22 and admitting.isdisjoint(target.rules)
