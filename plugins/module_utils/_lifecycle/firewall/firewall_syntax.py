# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Translates a firewall policy into ``nft`` and ``iptables`` rules.

If ``records`` is set, the rules also record the destinations of dropped connections. Not all kernels support this.
"""

from __future__ import annotations

from .firewall_guard import CHAINS, TABLE, RuleTable
from .firewall_policy import FirewallPolicy, FirewallRule, build_incoming_rules, build_outgoing_rules

#: Runs after connection tracking, but before both destination and source NAT
_PRIORITY = -160
#: The maximum number of destinations that the kernel records, and how long it keeps them (in milliseconds)
_MOST_NOTED, _NOTED_FOR = 1024, 86_400_000
_NFT_IP = {4: "ip", 6: "ip6"}
_NFT_OPENING = "tcp flags & (syn | ack) == syn"


def build_nft_table(policy: FirewallPolicy, records: bool) -> RuleTable:
    """Return a dedicated nftables table that atomically replaces any earlier version."""
    versions = _NFT_IP if records else {}
    sets = [
        f"set blocked{version} {{ type ipv{version}_addr . inet_proto . inet_service; "
        f"size {_MOST_NOTED}; flags dynamic; }}"
        for version in versions
    ]
    noting = [
        f"{opening} add @blocked{version} {{ {ip} daddr . meta l4proto . {protocol} dport }}".lstrip()
        for version, ip in versions.items()
        for protocol, opening in (("tcp", _NFT_OPENING), ("udp", ""))
    ]
    chains = {
        "prerouting": [*(_format_nft_rule(rule, arrives=True) for rule in build_incoming_rules(policy)), "drop"],
        "postrouting": [
            *(_format_nft_rule(rule, arrives=False) for rule in build_outgoing_rules(policy)),
            *noting,
            "drop",
        ],
    }
    lines = [f"table inet {TABLE}", f"delete table inet {TABLE}", f"table inet {TABLE} {{", *sets]
    for hook, rules in chains.items():
        lines += [f"chain {hook} {{", f"type filter hook {hook} priority {_PRIORITY};", *rules, "}"]
    return RuleTable("nft", "\n".join([*lines, "}"]), count_of_rules=sum(map(len, chains.values())))


def _format_nft_rule(rule: FirewallRule, arrives: bool) -> str:
    remote, local = ("s", "d") if arrives else ("d", "s")
    words = []
    if rule.interface:
        words.append(f'{"iifname" if arrives else "oifname"} "{rule.interface}"')
    if rule.remote:
        words.append(f"{_NFT_IP[rule.version]} {remote}addr {rule.remote}")
    if rule.group:
        words.append(f"{_NFT_IP[rule.version]} daddr {rule.group}")
    if rule.protocol_number:
        words.append(f"meta l4proto {rule.protocol_number}")
    if rule.local_port:
        words.append(f"{rule.protocol} {local}port {rule.local_port}")
    if rule.remote_port:
        words.append(f"{rule.protocol} {remote}port {rule.remote_port}")
    if rule.icmp:
        words.append(f"{'icmp' if rule.version == 4 else 'icmpv6'} type {rule.icmp[1]}")
    if rule.is_reply:
        words.append("ct direction reply")
    if rule.opens_nothing:
        words.append(_NFT_OPENING.replace("==", "!="))
    return " ".join([*words, "accept"])


def build_iptables_table(policy: FirewallPolicy, records: bool, program: str, version: int) -> RuleTable:
    """Return two chains for the ``mangle`` table. Allowed packets are still subject to the host's other rules."""
    noting = [
        f"{match} -m hashlimit --hashlimit-name {TABLE}_{protocol} --hashlimit-mode dstip,dstport "
        f"--hashlimit-above 1/second --hashlimit-htable-max {_MOST_NOTED} --hashlimit-htable-expire {_NOTED_FOR}"
        for protocol, match in (("tcp", "-p tcp --syn"), ("udp", "-p udp"))
        if records
    ]
    arriving = [
        _format_iptables_rule(rule, arrives=True)
        for rule in build_incoming_rules(policy)
        if rule.version in (0, version)
    ]
    leaving = [
        _format_iptables_rule(rule, arrives=False)
        for rule in build_outgoing_rules(policy)
        if rule.version in (0, version)
    ]
    lines = [
        *(f"-A {CHAINS['PREROUTING']} {rule}" for rule in (*arriving, "-j DROP")),
        *(f"-A {CHAINS['POSTROUTING']} {rule}" for rule in (*leaving, *noting, "-j DROP")),
    ]
    return RuleTable(program, "\n".join(lines), count_of_rules=len(lines))


def _format_iptables_rule(rule: FirewallRule, arrives: bool) -> str:
    remote, local = ("s", "d") if arrives else ("d", "s")
    words = []
    if rule.interface:
        words.append(f"{'-i' if arrives else '-o'} {rule.interface.replace('*', '+')}")
    if rule.remote:
        words.append(f"-{remote} {rule.remote}")
    if rule.group:
        words.append(f"-d {rule.group}")
    if protocol := rule.protocol or rule.protocol_number:
        words.append(f"-p {protocol}")
    if rule.local_port:
        words.append(f"--{local}port {rule.local_port}")
    if rule.remote_port:
        words.append(f"--{remote}port {rule.remote_port}")
    if rule.icmp:
        icmp = "icmp" if rule.version == 4 else "icmpv6"
        words.append(f"-p {icmp} --{icmp}-type {rule.icmp[1]}")
    if rule.opens_nothing:
        words.append("! --syn")
    if rule.is_reply:
        words.append("-m conntrack --ctdir REPLY")
    return " ".join([*words, "-j RETURN"])
