# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writes and verifies a canary's three keys through the published API."""

from __future__ import annotations

import re
import urllib.parse
from datetime import datetime, timezone
from typing import Any, Iterable, Mapping

from .._base.errors import DsmError
from .._base.problems import Problem, Problems
from . import canary_rules
from .client import ApiClient

_SIGN = {"hash_alg": "SHA256"}
_MAC = {"alg": "SHA256"}
_GCM = {"alg": "AES", "mode": "GCM"}
#: Statuses that indicate a wrong key, and so a failed proof. 403 indicates missing permissions or approvals.
_NOT_HELD = (400, 404, 409, 422)

_OTHER_BACKUP = "The restored data does not match the canary. Restore another backup."
_NO_KEY = (
    "Use the app that wrote the canary, because other apps may not see its keys. If you are already using that "
    "app, restore another backup."
)


class CanaryKeys:
    """One canary's keys on one endpoint. Call :meth:`find_keys` first."""

    def __init__(self, api: ApiClient, name: str) -> None:
        self._api = api
        self.name = name
        self.ids: dict[str, str | None] = {}
        self.marker: canary_rules.CanaryMarker | None = None
        self.created_at: str | None = None

    def find_keys(self, proving: bool = False) -> None:
        """Read the marker and look up the keys by name or, if ``proving`` is set, by the IDs in the marker."""
        named = {kind: self._info(self._name(kind)) for kind in canary_rules.KEYS}
        self.marker = self._newest([named["cipher"] or {}]) or self._newest(self._marked())
        created = re.fullmatch(
            r"(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z", str((named["cipher"] or {}).get("created_at"))
        )
        self.created_at = "{}-{}-{}T{}:{}:{}Z".format(*created.groups()) if created else None
        made_with = self.marker.made_with if self.marker else {}
        for kind, key in named.items():
            known = made_with.get(kind)
            renamed = known and (key is None or (proving and key["kid"] != known))
            found = self._info({"kid": known}) if renamed else key
            self.ids[kind] = str(found["kid"]) if found else None

    @property
    def missing(self) -> list[str]:
        """The kinds of key that do not exist yet."""
        return [kind for kind, kid in self.ids.items() if kid is None]

    def create_missing(self, group_id: str | None, run_id: str | None) -> None:
        """Create any missing keys."""
        for kind in self.missing:
            request: dict[str, Any] = {**canary_rules.KEYS[kind][1], **self._name(kind)}
            request["description"] = f"kmsops recovery canary {run_id or ''}".strip()
            if group_id:
                request["group_id"] = group_id
            self.ids[kind] = str(self._api.call("POST", "/crypto/v1/keys", request)["kid"])

    def write(self) -> None:
        """Generate the next known answers and save them to the cluster in a single request."""
        sequence = self.marker.sequence + 1 if self.marker else 1
        written_at = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        plain = canary_rules.build_canary_plaintext(self.name, sequence, written_at)
        sealed = self._use("encrypt", "cipher", tag_len=128, plain=plain, **_GCM)
        mac = self._use("mac", "mac", data=plain, **_MAC)["mac"]
        signature = self._use("sign", "signature", data=plain, **_SIGN)["signature"]
        keys = " ".join(str(self.ids[kind]) for kind in canary_rules.KEYS)
        marker = canary_rules.CanaryMarker(
            sequence, written_at, sealed["cipher"], sealed["iv"], sealed["tag"], mac, signature, self.name, keys
        )
        # The request replaces all metadata, so read the other entries just before it.
        there = (self._info({"kid": self.ids["cipher"]}) or {}).get("custom_metadata")
        body = {"custom_metadata": marker.merge_into_metadata(there)}
        self._api.call("PATCH", f"/crypto/v1/keys/{self.ids['cipher']}", body)
        self.marker = marker

    def prove(self, minimum_sequence: int | None = None, expected: str | None = None) -> dict[str, bool]:
        """Check the known answers.

        Raise :class:`DsmError` if one is wrong or the canary's version is not ``expected``.
        """
        if expected is not None:
            self._expect(expected)
        reasons = Problems(
            [
                Problem("CANARY_KEY_MISSING", f"the key {self._name(kind)['name']} was not found", _NO_KEY)
                for kind in self.missing
            ]
        )
        proofs: dict[str, bool] = {}
        if not reasons and self.marker is None:
            reasons.add(
                "CANARY_NEVER_WRITTEN",
                "its keys exist, but no canary was ever written",
                "Write the canary on production (state: written) before the next backup.",
            )
        elif not reasons and self.marker is not None:
            proofs = self._proofs(self.marker)
            reasons.extend(
                Problem("CANARY_NOT_PROVED", f"the {proof} check failed", _OTHER_BACKUP)
                for proof in canary_rules.list_failed_proofs(proofs)
            )
            if minimum_sequence is not None and self.marker.sequence < minimum_sequence:
                reasons.add(
                    "CANARY_TOO_OLD",
                    f"found sequence {self.marker.sequence}, but expected at least {minimum_sequence}",
                    "This backup is older than expected. Restore a newer one.",
                )
        if reasons:
            raise DsmError(
                f"The canary {self.name} failed verification.",
                "CANARY_NOT_PROVED",
                remedy=(
                    "Stop here. Do not change the node, and keep its logs. An operator must decide whether to try "
                    "another backup."
                ),
                reasons=reasons,
                proofs=proofs,
            )
        return proofs

    def count(self) -> int | None:
        """Return the number of security objects that this app can see, or None if the cluster does not report it."""
        try:
            answer = self._api.call("GET", "/crypto/v1/keys?with_metadata=true&limit=0")
        except DsmError:
            return None
        total = (answer.get("metadata") or {}).get("total_count") if isinstance(answer, dict) else None
        return total if isinstance(total, int) else None

    def _expect(self, writing: str) -> None:
        found = self.marker
        if found is not None and found.writing == writing:
            return
        came = "no canary has been written there"
        if found is not None:
            came = f"it has writing={found.writing} (sequence {found.sequence}, {found.written_at})"
        raise DsmError(
            f"Another cluster responded, or the canary {self.name} was rewritten: expected writing={writing}, but "
            f"{came}.",
            "CANARY_OTHER_WRITING",
            remedy=(
                "Check which cluster this address or name points to. If it is the right cluster, write the canary "
                "again and use the new 'writing' value as the expected one."
            ),
            writing=found.writing if found else None,
        )

    def _proofs(self, marker: canary_rules.CanaryMarker) -> dict[str, bool]:
        plain = canary_rules.build_canary_plaintext(self.name, marker.sequence, marker.written_at)
        sealed = {"cipher": marker.cipher, "iv": marker.iv, "tag": marker.tag, **_GCM}
        return {
            "decrypt": self._use("decrypt", "cipher", **sealed).get("plain") == plain,
            "mac": self._use("macverify", "mac", data=plain, mac=marker.mac, **_MAC).get("result") is True,
            "signature": self._use("verify", "signature", data=plain, signature=marker.signature, **_SIGN).get("result")
            is True,
        }

    def _name(self, kind: str) -> dict[str, str]:
        return {"name": self.name + canary_rules.KEYS[kind][0]}

    def _info(self, key: Mapping[str, str | None]) -> dict[str, Any] | None:
        found: dict[str, Any] | None = self._api.call("POST", "/crypto/v1/keys/info", key, (404,))
        return found

    def _marked(self) -> list[dict[str, Any]]:
        """Return the keys that carry this canary's marker, even if they have been renamed."""
        field = canary_rules.PREFIX + "name"
        query = urllib.parse.urlencode({f"custom_metadata.{field}": self.name})
        found = self._api.call("GET", f"/crypto/v1/keys?{query}") or []
        return [key for key in found if (key.get("custom_metadata") or {}).get(field) == self.name]

    def _newest(self, keys: Iterable[Mapping[str, Any]]) -> canary_rules.CanaryMarker | None:
        try:
            markers = [canary_rules.read_canary_marker(key.get("custom_metadata")) for key in keys]
        except canary_rules.CanaryError as error:
            raise DsmError(
                f"The marker for canary {self.name} cannot be used: {error}",
                "CANARY_UNREADABLE",
                remedy="The marker was written by another tool or a newer release. Use another name for the canary.",
            ) from error
        return max((marker for marker in markers if marker), key=lambda marker: marker.sequence, default=None)

    def _use(self, operation: str, kind: str, **request: Any) -> Mapping[str, Any]:
        allow = _NOT_HELD if operation in ("decrypt", "macverify", "verify") else ()
        answer = self._api.call("POST", f"/crypto/v1/{operation}", {"key": {"kid": self.ids[kind]}, **request}, allow)
        return answer if isinstance(answer, dict) else {}
