# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Tests that a DNS server stores a change to a name, without moving any clients. Private to the ``carry_out`` role.

The script changes the TTL of the name's addresses by one second and then restores it. Each update has the current
addresses as a prerequisite, so it cannot undo a concurrent change. The ``nsupdate`` module cannot send prerequisites.

The request is JSON on standard input, because it contains the key. ``_redirect/dns_records.py`` parses the output.
"""

from __future__ import annotations

import json
import sys
import typing as t

import dns.exception
import dns.message
import dns.query
import dns.rcode
import dns.rrset
import dns.tsigkeyring
import dns.update

TIMEOUT = 10
#: The response codes for an update whose prerequisite is not met
OUTDATED = ("NXRRSET", "YXRRSET")


class Failed(Exception):
    """The server refused an update or did not respond."""


class Name:
    """A name on a DNS server. Queries are also signed, because the key may select the view."""

    def __init__(self, request: t.Mapping[str, t.Any]) -> None:
        self._request = request
        self._name = request["record"]
        self._keyring = dns.tsigkeyring.from_text({request["key_name"]: request["key_secret"]})
        algorithm = request["key_algorithm"]
        self._algorithm = "hmac-md5.sig-alg.reg.int" if algorithm == "hmac-md5" else algorithm

    def read(self, kind: str) -> dns.rrset.RRset | None:
        """Return the records of a type, or None if the server does not return any."""
        query = dns.message.make_query(self._name, kind, flags=0)
        query.use_tsig(self._keyring, algorithm=self._algorithm)
        asked = query.question[0]
        answer = self._send(query).answer
        return next((found for found in answer if (found.name, found.rdtype) == (asked.name, asked.rdtype)), None)

    def set_ttl(self, records: dns.rrset.RRset, ttl: int) -> bool:
        """Set the TTL. If the name's addresses have changed, leave them alone and return false."""
        update = self._begin_update()
        update.present(self._name, *records)
        update.replace(self._name, ttl, *records)
        return self._apply(update)

    def remove_nothing(self, kind: str) -> bool:
        """Test the permission to update a record type. If such records exist, leave them alone and return false."""
        update = self._begin_update()
        update.absent(self._name, kind)
        update.delete(self._name, kind)
        return self._apply(update)

    def _begin_update(self) -> dns.update.UpdateMessage:
        return dns.update.UpdateMessage(self._request["zone"], keyring=self._keyring, keyalgorithm=self._algorithm)

    def _apply(self, update: dns.update.UpdateMessage) -> bool:
        code: str = dns.rcode.to_text(self._send(update).rcode())
        if code not in ("NOERROR", *OUTDATED):
            raise Failed(f"the server returned {code}")
        return code == "NOERROR"

    def _send(self, message: dns.message.Message) -> dns.message.Message:
        try:
            return dns.query.tcp(message, self._request["server"], TIMEOUT, int(self._request["port"]))
        except (OSError, EOFError, dns.exception.DNSException) as error:
            raise Failed(f"DNS server error ({type(error).__name__})") from None


def change_and_restore(name: Name, kind: str, records: dns.rrset.RRset) -> bool:
    """Change the TTL and restore it. Return whether the server returned the changed value."""
    changed = abs(records.ttl - 1)
    if not name.set_ttl(records, changed):
        return False
    try:
        seen = name.read(kind)
    finally:
        try:
            name.set_ttl(records, records.ttl)
        except Failed as error:
            raise Failed(f"{error}, and the TTL was left at {changed} instead of {records.ttl}") from None
    return seen is not None and seen.ttl == changed


def try_update(name: Name, written: t.Collection[str]) -> dict[str, t.Any]:
    """Test each record type that a failover would write or remove.

    :param written: the record types of the new addresses
    """
    found = {kind: name.read(kind) for kind in ("A", "AAAA")}
    existing = {kind: records for kind, records in found.items() if records}
    proofs = [change_and_restore(name, kind, records) for kind, records in existing.items()]
    proofs += [name.remove_nothing(kind) for kind in written if kind not in existing]
    return {
        "ttl": max((records.ttl for records in existing.values()), default=None),
        "is_stored": bool(existing) and all(proofs),
    }


def main() -> None:
    request = json.load(sys.stdin)
    try:
        json.dump(try_update(Name(request), request["types"]), sys.stdout)
    except Failed as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
