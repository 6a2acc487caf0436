# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans the DNS changes for ``nsupdate.yml`` and ``route53.yml`` in ``roles/carry_out/tasks/redirect/``."""

from __future__ import annotations

import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils._base import names
from ...module_utils._base.parsers import durations
from .._common import site_task_files
from .._common.site_task_files import RedirectFindings, build_finding
from .._output.failed_commands import quote_output, quote_task_error

Data = t.Mapping[str, t.Any]

_TTL = 60
#: A longer TTL gets a warning (s).
_LONG_TTL = 300
_ADD_ZONES = "add a step with the hosted_zone_id of each zone that clients use"
#: Fixes for DNS server responses and for errors from the ``nsupdate`` module
_REMEDIES = {
    "REFUSED": "allow this key to update the name's A and AAAA records, and thaw the zone if it is frozen",
    "SERVFAIL": "check the server's log. BIND must be able to write a journal next to the zone file",
    "NOTAUTH": "set server to the zone's primary server, and check the zone setting",
    "Zone lookup": "set server to the zone's primary server",
    "PeerBadKey": "check key_name and key_algorithm, and that the server still has this key",
    "PeerBadSignature": "check key_secret",
    "TSIG key error": "set key_secret to the Base64-encoded key",
    "the time we sent": "synchronise the clocks on the controller and the server",
    "DNS server error": "check the server and port settings, and that the controller can reach the server over TCP",
}


class DnsRecords(t.TypedDict):
    """The desired records for a name. If ``problem`` is set, the other fields are meaningless."""

    problem: str
    name: str  # with the dot at its end
    ttl: int
    #: the addresses of each type that has some
    present: dict[str, list[str]]
    #: the other type, whose old record would still lead clients to the nodes that leave
    absent: list[str]


class RecordChanges(t.TypedDict):
    """The record types that a step changes, in the order in which it changes them."""

    remove_first: list[str]
    replace: list[str]
    add: list[str]
    remove_last: list[str]
    #: a warning about a failure between these changes; empty if the name cannot point to two clusters
    if_failed: str


def build_dns_records(step: Data) -> DnsRecords:
    """Return the DNS records that ``dsm_step`` requires."""
    settings = step["settings"]
    name = _read_record_name(step)
    written = str(_TTL if settings.get("ttl") in (None, "") else settings["ttl"]).strip()
    ttl = str(durations.parse_duration(written))
    given = site_task_files.list_redirect_addresses(step)
    targets = {text: text for text in given} or {f"the node {node['name']}": node["address"] for node in step["nodes"]}
    problems = [
        _check_record_name(name, names.normalise_name(str(settings.get("zone") or ""))),
        _check_target_addresses(targets, are_given=bool(given)),
        ""
        if ttl.isdecimal()
        else (f"The ttl setting ({written}) is invalid: use a number of seconds or a duration such as 5m."),
    ]
    if any(problems):
        return DnsRecords(problem=" ".join(filter(None, problems)), name="", ttl=_TTL, present={}, absent=[])
    addresses = sorted(names.normalise_names(targets.values()))
    by_type = {"A": [one for one in addresses if ":" not in one], "AAAA": [one for one in addresses if ":" in one]}
    return DnsRecords(
        problem="",
        name=f"{name}.",
        ttl=int(ttl),
        present={kind: values for kind, values in by_type.items() if values},
        absent=[kind for kind, values in by_type.items() if not values],
    )


def order_record_changes(found: t.Sequence[Data], records: DnsRecords) -> RecordChanges:
    """Order the record changes. Each record type needs a separate update, and any update may fail.

    The unused IP version is removed first, so that it never points to the old cluster alongside the new one. If the
    name has no other address, it is removed last, because resolvers cache negative answers.

    :param found: the results of querying each type with the ``nsupdate`` or ``route53`` module
    """
    existing = set(_list_existing_types(found))
    kept = existing.intersection(records["present"])
    may_split = len(kept) != 1 and bool(existing)
    warning = (
        "The A and AAAA records may now point to different clusters. Keep the old production cluster powered off "
        "until this step succeeds."
    )
    return RecordChanges(
        remove_first=records["absent"] if kept else [],
        replace=sorted(kept),
        add=sorted(set(records["present"]) - kept),
        remove_last=[] if kept else records["absent"],
        if_failed=warning if may_split else "",
    )


def _list_existing_types(found: t.Sequence[Data]) -> list[str]:
    def exists(result: Data) -> bool:
        is_of_route53 = "set" in result
        return bool(result["set"]) if is_of_route53 else _read_response_code(result) == "NOERROR"

    return [result["__carry_out_type"] for result in found if exists(result)]


def _read_record_name(step: Data) -> str:
    return names.normalise_name(str(step["settings"].get("record") or step["service_name"] or ""))


def _check_record_name(name: str, zone: str) -> str:
    if not name:
        return "No record is specified: set dsm_service_name, or set record in the step's settings."
    if names.parse_address(name):
        return f"{name} is an address, which DNS cannot redirect: set dsm_service_name to the name that clients use."
    if zone and not _is_in_zone(name, zone):
        return (
            f"{name} is not in the zone {zone}: correct the zone setting, or set record to a fully qualified name "
            "in that zone."
        )
    return ""


def _is_in_zone(name: str, zone: str) -> bool:
    return f".{name}".endswith(f".{zone}")


def _check_target_addresses(targets: t.Mapping[str, str], are_given: bool) -> str:
    wrong = ", ".join(called for called, address in targets.items() if not names.parse_address(address))
    if targets and not wrong:
        return ""
    if are_given:
        return f"The addresses setting contains {wrong}: use IP addresses only."
    return (
        f"No IP address is known for {wrong or 'the cluster'}: set its dsm_address, or set addresses in the "
        "step's settings."
    )


def check_nsupdate_results(results: t.Sequence[Data], step: Data) -> list[Data]:
    """Return the reasons why the name cannot be redirected.

    ``results`` come from running ``nsupdate`` in check mode to remove each record type. The module returns no response
    code for an existing record, and does not fail if the server refuses the request.
    """
    if any(_read_response_code(result) not in ("NOERROR", "NXRRSET") for result in results):
        return describe_nsupdate_failure(results, step)
    return _check_record_types(_list_existing_types(results), step)


def describe_nsupdate_failure(results: t.Sequence[Data], step: Data, consequence: str = "") -> list[Data]:
    """Describe the failure of an ``nsupdate`` loop, and suggest a fix."""
    refusal = next((code for code in map(_read_response_code, results) if code not in ("NOERROR", "NXRRSET")), "")
    failed: Data = next((result for result in results if result.get("failed")), {})
    said = f"the server returned {refusal}" if refusal else site_task_files.read_task_error_line(failed)
    remedy = next((remedy for sign, remedy in _REMEDIES.items() if sign in said), "")
    shown = said if refusal else quote_output(said)
    cause = f"{_read_record_name(step)} cannot be updated on the DNS server {step['settings']['server']}: {shown}."
    return [build_finding(f"{cause} {consequence}".strip(), remedy)]


def build_nsupdate_findings(trial: Data, step: Data) -> RedirectFindings:
    """Return a trial's warnings and untested items, from the output of ``roles/carry_out/files/try_dns_update.py``."""
    name, server = _read_record_name(step), step["settings"]["server"]
    untried = [f"that secondary DNS servers and other views pick up a change to {name} on {server}"]
    if trial["ttl"] is None:
        untried.append(
            f"that {server} stores a change to {name} and that its TTL is short: the server returned no such record"
        )
    elif not trial["is_stored"]:
        untried.append(f"that {server} stores a change to {name}: the server did not return the test update")
    ttl = trial["ttl"] or 0
    return RedirectFindings(warnings=_warn_of_ttl(ttl, step), untried=untried, ttl=ttl)


def _warn_of_ttl(ttl: int, step: Data) -> list[Data]:
    if ttl <= _LONG_TTL:
        return []
    name = _read_record_name(step)
    if step["trial"]:
        message = (
            f"{name} has a TTL of {ttl} seconds, so clients may take that long to follow a failover. This adds to the "
            "recovery time."
        )
        return [build_finding(message, f"lower the TTL to {_TTL}")]
    message = f"The old record for {name} has a TTL of {ttl} seconds, so clients may cache it for that long."
    return [build_finding(message, "flush their resolvers' caches")]


def _read_response_code(result: Data) -> str:
    return str(result.get("dns_rc_str", "NOERROR"))


def check_route53_results(results: t.Sequence[Data], step: Data, listing: Data) -> list[Data]:
    """Return the reasons why the name cannot be redirected.

    :param results: the results of querying each record type with the ``route53`` module
    :param listing: the zones from ``route53_info``, which runs only in a trial
    """
    if step["trial"] and (problems := _check_hosted_zones(listing["hosted_zones"], step["settings"])):
        return problems
    for result in results:
        if result["set"] and (result["set"].get("alias") or result["set"].get("identifier")):
            kind = "is an alias" if result["set"].get("alias") else "has a routing policy, such as weights"
            message = f"{_read_record_name(step)} {kind}, but this step can only change simple records."
            return [build_finding(message, "redirect the name manually or with your own task file")]
    return _check_record_types(_list_existing_types(results), step)


def _check_hosted_zones(zones: t.Sequence[Data], settings: Data) -> list[Data]:
    meant = _select_zones(zones, settings)
    if not meant:
        message = f"hosted_zone_id does not refer to a zone named {settings['zone']}."
        return [build_finding(message, "correct hosted_zone_id or zone in the step's settings")]
    if len(meant) > 1:
        message = (
            f"Route 53 has {len(meant)} zones named {settings['zone']} ({', '.join(meant)}), but a failover would "
            "change only the first."
        )
        return [build_finding(message, _ADD_ZONES)]
    return []


def _select_zones(zones: t.Sequence[Data], settings: Data) -> list[str]:
    """Return the IDs of the zones that match a step's settings."""
    named = [
        zone for zone in zones if names.normalise_name(zone["name"]) == names.normalise_name(str(settings["zone"]))
    ]
    if wanted := _parse_zone_id(settings.get("hosted_zone_id") or ""):
        return [wanted for zone in named if _parse_zone_id(zone["id"]) == wanted]
    is_private = boolean(str(settings.get("private_zone")), strict=False)
    return [_parse_zone_id(zone["id"]) for zone in named if zone["config"].get("private_zone", False) == is_private]


def _parse_zone_id(text: str) -> str:
    return str(text).strip().rpartition("/")[2]


def build_route53_findings(results: t.Sequence[Data], step: Data, listing: Data, steps: t.Any) -> RedirectFindings:
    """Return the step's warnings and untested items, based on the ``route53`` query results.

    :param steps: all client redirection steps, because another step may change a different zone
    """
    ttl = max((int(result["set"]["ttl"] or 0) for result in results if result["set"]), default=0)
    warnings = _warn_of_ttl(ttl, step)
    if not step["trial"]:
        return RedirectFindings(warnings=warnings, untried=[], ttl=ttl)
    warnings += _warn_of_other_zones(listing["hosted_zones"], step, steps)
    untried = (
        f"that the key is allowed to change {_read_record_name(step)} in Route 53 (ChangeResourceRecordSets): a "
        "rehearsal only reads records"
    )
    return RedirectFindings(warnings=warnings, untried=[untried], ttl=ttl)


def _warn_of_other_zones(zones: t.Sequence[Data], step: Data, steps: t.Any) -> list[Data]:
    """Warn about unchanged zones that may take precedence: private zones of the same name, and subzones."""
    name, own = _read_record_name(step), names.normalise_name(str(step["settings"]["zone"]))
    of_steps = [
        site_task_files.read_step_settings(one)
        for one in site_task_files.select_task_file_steps(steps)
        if one["tasks"] == "route53"
    ]
    changed = {zone_id for settings in of_steps for zone_id in _select_zones(zones, settings)}
    by_id = {_parse_zone_id(zone["id"]): names.normalise_name(zone["name"]) for zone in zones}
    others = [
        f"{zone} ({zone_id})"
        for zone_id, zone in by_id.items()
        if zone_id not in changed and _is_in_zone(name, zone) and _is_in_zone(zone, own)
    ]
    message = f"Route 53 has other zones that may answer for {name} but are not changed by any step"
    return [build_finding(f"{message}: {', '.join(others)}.", _ADD_ZONES)] if others else []


def describe_route53_failure(results: t.Sequence[Data], step: Data, consequence: str = "") -> list[Data]:
    """Describe the failure of a ``route53`` loop. The module does not handle a rejected key itself."""
    failed: Data = next((result for result in results if result.get("failed")), {})
    cause = f"{_read_record_name(step)} cannot be updated in Route 53: {quote_task_error(failed)}."
    remedy = "check the key, its permissions, and the zone, private_zone and hosted_zone_id settings"
    return [build_finding(f"{cause} {consequence}".strip(), remedy)]


def _check_record_types(existing: t.Collection[str], step: Data) -> list[Data]:
    """Reject a CNAME. A trial also rejects a missing record as a likely typo, whereas a failover creates it."""
    name = _read_record_name(step)
    if "CNAME" in existing:
        return [build_finding(f"{name} is a CNAME.", "set record to the name that the CNAME points to")]
    if step["trial"] and not existing:
        remedy = "check that this is the name and zone that clients use"
        return [build_finding(f"{name} has no A or AAAA record.", remedy)]
    return []
