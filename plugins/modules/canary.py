#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: canary
short_description: Create and check test keys in DSM
version_added: 0.1.0
description:
  - Creates three keys in the cluster (AES, HMAC, EC). The first key's C(custom_metadata) contains a sequence number and
    a timestamp, together with a ciphertext, a MAC and a signature of these two values.
  - Write the canary before a backup and check it after a restore. This proves that the master key could be decrypted
    and that the keys are the same, and shows how old the restored data is.
  - The module uses only documented API endpoints, and authenticates as an app with an API key. A local user can only
    create the keys, because DSM users cannot encrypt, decrypt, sign or verify.
  - A canary remains valid after its keys are rotated, because it is checked with the keys that were used to write it.
options:
  name:
    description:
      - Name of the canary and its first key. The other keys have the same name with the suffixes C(-mac) and C(-sign).
    type: str
    default: kmsops-canary
  state:
    description:
      - V(present) creates missing keys.
      - V(written) also writes the next sequence number with a new ciphertext, MAC and signature.
      - V(proved) decrypts the stored ciphertext, verifies the MAC and the signature, and fails unless all three are
        valid. It makes no changes.
    type: str
    choices: [present, written, proved]
    default: proved
  user:
    description:
      - A local user without two-factor authentication, for O(state=present) when no app exists yet. Requires
        O(account_id).
    type: str
  password:
    description: Password of O(user).
    type: str
  account_id:
    description: Account that O(user) selects after logging in.
    type: str
  group_id:
    description: Group for new keys. Defaults to the app's default group. Users have no default group.
    type: str
  reference_time:
    description:
      - Time of the disaster in UTC, for example V(2026-11-22T01:02:03Z). If set, RV(recovery_point_seconds) is
        returned.
    type: str
  minimum_sequence:
    description: With O(state=proved), the minimum sequence number that the cluster must contain.
    type: int
  expected:
    description:
      - With O(state=proved), the RV(writing) that the cluster must contain. Otherwise the module fails with
        C(CANARY_OTHER_WRITING).
      - Use this to check that two addresses point to the same cluster. Write the canary through one of them and check
        it through the other.
    type: str
  patience:
    description:
      - With O(state=proved), how many seconds to keep retrying while the API is unreachable or responds with status
        408, 429 or 5xx. A definite answer, such as a refused login or a wrong key, is never retried.
    type: float
    default: 0
    version_added: 0.8.0
  run_id:
    description: Identifier of the run. Recorded in the description of keys that this run creates.
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.api
  - kmsops.fortanix_dsm.api.login
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.api_group
attributes:
  check_mode:
    details: Logs in and reads the keys. This activity appears in the account's audit log.
  idempotent:
    support: partial
    details: O(state=written) writes a new value each time. V(present) and V(proved) are idempotent.
seealso:
  - module: kmsops.fortanix_dsm.health_info
  - module: kmsops.fortanix_dsm.restore
"""

EXAMPLES = r"""
- name: Write the canary before a backup
  kmsops.fortanix_dsm.canary:
    endpoint:
      address: 192.0.2.11
      host: dsm.example.com
    ca_path: /etc/ssl/certs/dsm-ca.pem
    api_key: "{{ dsm_canary_api_key }}"
    state: written
  register: canary_written

- name: Check that the service name points to the same cluster
  kmsops.fortanix_dsm.canary:
    endpoint:
      address: dsm.example.com
    ca_path: /etc/ssl/certs/dsm-ca.pem
    api_key: "{{ dsm_canary_api_key }}"
    state: proved
    expected: "{{ canary_written.writing }}"

- name: Check the canary on the restored node
  kmsops.fortanix_dsm.canary:
    endpoint:
      address: 203.0.113.11
      host: dsm.example.com
    ca_path: /etc/ssl/certs/dsm-ca.pem
    api_key: "{{ dsm_canary_api_key }}"
    state: proved
    minimum_sequence: "{{ canary_written.sequence }}"
    reference_time: "{{ disaster_at }}"
"""

RETURN = r"""
name:
  description: Name of the canary.
  returned: success
  type: str
  sample: kmsops-canary
sequence:
  description: Sequence number in the cluster (predicted in check mode). V(null) if the canary was never written.
  returned: success
  type: int
  sample: 7
created_at:
  description: >-
    Time at which the keys were created (UTC), if they existed before this task. Older backups do not contain the keys.
  returned: success
  type: str
  version_added: 0.2.0
written_at:
  description: Time at which the canary was written (UTC). V(null) if it was never written, and in check mode with
    O(state=written).
  returned: success
  type: str
  sample: "2026-11-22T01:02:03Z"
writing:
  description: Short unique ID of this write, for O(expected). V(null) in the same cases as RV(written_at).
  returned: success
  type: str
  sample: 5f0c2ab49d1e7c33
known_answers:
  description: The stored ciphertext (with IV and tag), MAC and signature in base64. V(null) in the same cases as
    RV(written_at).
  returned: success
  type: dict
  sample: {cipher: 3q2+7w==, iv: AAECAwQFBgcICQoL, tag: AAECAwQFBgcICQoLDA0ODw==, mac: 3q2+7w==, signature: MEUCIQ==}
keys:
  description:
    - Key IDs by purpose (V(cipher), V(mac), V(signature)). V(null) for a key that is missing.
    - With O(state=proved), the keys that the canary was written with.
    - Access this value as C(result['keys']), because Jinja treats C(result.keys) as a dictionary method.
  returned: success
  type: dict
  sample: {cipher: 8f0c1d0a-6f3c-4d57-9b3e-3b2b1c8a6f10}
proofs:
  description: With O(state=proved), whether C(decrypt), C(mac) and C(signature) are valid.
  returned: success
  type: dict
  sample: {decrypt: true, mac: true, signature: true}
objects:
  description:
    - Number of security objects that the app can see, with O(state=proved) and in check mode. V(null) if the cluster
      does not report it.
  returned: success
  type: int
  sample: 3210
lacking_permissions:
  description:
    - In check mode, the permissions that the app lacks in its default group, if the cluster reports them. Otherwise
      empty.
  returned: success
  type: list
  elements: str
  sample: [MACGENERATE, MACVERIFY]
recovery_point_seconds:
  description: O(reference_time) minus RV(written_at). V(null) without O(reference_time).
  returned: success
  type: float
  sample: 314.0
"""

import time
import typing as t

from ..module_utils._api import canary_app, canary_rules
from ..module_utils._api.canary import CanaryKeys
from ..module_utils._api.client import ApiClient, ApiEndpoint, ApiError, InterceptedError, build_api_login_spec
from ..module_utils._base.errors import refuse_unless_accepted
from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._base.problems import Problem, Problems

ARGUMENT_SPEC = dict(
    build_api_login_spec(),
    name={"type": "str", "default": "kmsops-canary"},
    state={"type": "str", "choices": ["present", "written", "proved"], "default": "proved"},
    group_id={"type": "str"},
    reference_time={"type": "str"},
    minimum_sequence={"type": "int"},
    expected={"type": "str"},
    patience={"type": "float", "default": 0},
    run_id={"type": "str"},
)
MODULE_RULES = {
    "required_one_of": [("api_key", "user")],
    "mutually_exclusive": [("api_key", "user")],
    "required_together": [("user", "password")],
}
_RETRY_SECONDS = 5


def run_canary(context: ModuleContext) -> ModuleOutcome:
    """Perform the action that ``state`` specifies. Only a check is retried, because it changes nothing."""
    params = context.params
    refuse_unless_accepted(_check_options(params), (), "The cluster was not queried.")
    deadline = time.monotonic() + params["patience"]
    while True:
        try:
            return _run_session(context)
        except ApiError as error:
            may_retry = params["state"] == "proved" and error.is_temporary
            if not may_retry or time.monotonic() >= deadline:
                raise
        time.sleep(_RETRY_SECONDS)


def _run_session(context: ModuleContext) -> ModuleOutcome:
    """Log in, perform the action once, and always log out."""
    params = context.params
    api = ApiClient(ApiEndpoint(**params["endpoint"]), params["ca_path"], params["timeout"], params["ca_pem"])
    api.log_in(params["api_key"], params["user"], params["password"], params["account_id"])
    try:
        return _apply_canary_state(context, api)
    finally:
        api.log_out()


def _apply_canary_state(context: ModuleContext, api: ApiClient) -> ModuleOutcome:
    params = context.params
    state = context.params["state"]
    keys = CanaryKeys(api, params["name"])
    keys.find_keys(proving=state == "proved")
    before = _build_diff_state(keys)
    changed = state == "written" or (state == "present" and bool(keys.missing))
    proofs = {}
    lacking = []
    if state == "proved":
        proofs = keys.prove(params["minimum_sequence"], params["expected"])
    elif context.check_mode:
        lacking = _list_missing_permissions(api, params["api_key"])
    else:
        keys.create_missing(params["group_id"], params["run_id"])
        if state == "written":
            keys.write()
    known = keys.marker
    after = _build_diff_state(keys)
    if context.check_mode and changed:
        after["keys"] = {kind: kid or "(new)" for kind, kid in keys.ids.items()}
        if state == "written":
            known = None
            after["sequence"] = (before["sequence"] or 0) + 1
    return ModuleOutcome(
        changed,
        before,
        after,
        name=keys.name,
        sequence=after["sequence"],
        created_at=keys.created_at,
        keys=dict(keys.ids),
        proofs=proofs,
        lacking_permissions=lacking,
        objects=keys.count() if state == "proved" or context.check_mode else None,
        **_build_marker_results(known, params["reference_time"]),
    )


def _build_marker_results(marker: canary_rules.CanaryMarker | None, reference_time: str | None) -> dict[str, t.Any]:
    """Return the results that describe the canary's content. All are None if it has never been written."""
    if marker is None:
        return dict.fromkeys(("written_at", "writing", "known_answers", "recovery_point_seconds"))
    age = canary_rules.compute_recovery_point(marker.written_at, reference_time) if reference_time else None
    return {
        "written_at": marker.written_at,
        "writing": marker.writing,
        "known_answers": {part: getattr(marker, part) for part in canary_rules.ANSWERS},
        "recovery_point_seconds": age,
    }


def _list_missing_permissions(api: ApiClient, api_key: str | None) -> list[str]:
    """Return the required permissions that the app lacks, as far as the API reveals them."""
    name = canary_app.parse_app_id(api_key or "")
    path = f"/sys/v1/apps/{name}?group_permissions=true"
    try:
        return canary_app.list_missing_permissions(api.call("GET", path, allow=(400, 401, 403, 404))) if name else []
    except InterceptedError:
        return []


def _build_diff_state(keys: CanaryKeys) -> dict[str, t.Any]:
    return {"keys": dict(keys.ids), "sequence": keys.marker.sequence if keys.marker else None}


def _check_options(params: dict[str, t.Any]) -> list[Problem]:
    """Return the errors in the options that do not depend on the cluster."""
    reasons = Problems()
    if params["reference_time"]:
        try:
            canary_rules.parse_iso_time(params["reference_time"])
        except ValueError as error:
            reasons.add("TIME_INVALID", f"reference_time: {error}", "Write it as 2026-11-22T01:02:03Z.")
    if params["user"] and params["state"] != "present":
        message = "only DSM apps can encrypt, decrypt, sign or verify; users cannot"
        reasons.add("APP_NEEDED", message, "Set api_key to an app's API key instead of setting user and password.")
    elif params["user"] and not params["account_id"]:
        message = "a user login requires an account, but account_id is not set"
        reasons.add("ACCOUNT_NEEDED", message, "Set account_id.")
    return reasons


def main() -> None:
    run_module(ARGUMENT_SPEC, run_canary, **MODULE_RULES)


if __name__ == "__main__":
    main()
