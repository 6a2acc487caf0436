# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Maps each operation in the article "Read-Only Mode of Operation" to a published API request. No side effects.

``{words}`` in paths and bodies are placeholders for facts: probe object IDs, values from earlier responses, and:

- ``{new}``: a new name containing the run ID
- ``{mark}``: a new description containing the run ID
"""

from __future__ import annotations

import base64
from typing import Any, Mapping, NamedTuple

PREFIX = "kmsops-probe"
#: RFC 2606 reserves ``.invalid``, so this name never resolves.
NOWHERE = "kmsops-probe.invalid"

APP = "app"
USER = "user"
SYSTEM = "system"
SYSTEM_ACCOUNT = "System Administration"
#: The account that a role has selected.
ACCOUNTS = {USER: "/sys/v1/accounts/{account}", SYSTEM: "/sys/v1/accounts/{system_account}"}


class ObjectKind(NamedTuple):
    """A kind of object, with its ID field, its collection path and the path of a single object."""

    id: str
    all: str
    by_id: str


#: In the order of deletion: a group must be empty before it can be deleted.
KINDS = {
    "request": ObjectKind("request_id", "/sys/v1/approval_requests", "/sys/v1/approval_requests/{id}"),
    "key": ObjectKind("kid", "/crypto/v1/keys", "/crypto/v1/keys/{id}"),
    "plugin": ObjectKind("plugin_id", "/sys/v1/plugins", "/sys/v1/plugins/{id}"),
    "app": ObjectKind("app_id", "/sys/v1/apps", "/sys/v1/apps/{id}"),
    "group": ObjectKind("group_id", "/sys/v1/groups", "/sys/v1/groups/{id}"),
    "member": ObjectKind("user_id", "/sys/v1/users", "/sys/v1/users/{id}/accounts"),
}


class ProbeRequest(NamedTuple):
    """A request with placeholders."""

    method: str
    path: str
    body: Mapping[str, Any] | None = None


class PreparedObject(NamedTuple):
    """An object that ``prepare`` creates, and the role that creates it."""

    who: str
    kind: str
    body: Mapping[str, Any]


class ProbeRow(NamedTuple):
    """An operation listed in the vendor's article.

    :param who: the roles that may attempt it; the first role with a session is used
    :param proof: the expected response fields and values (``None`` accepts and saves any value), ``[]`` for a list,
        ``None`` for an empty response, or a string to find in a page
    :param makes: the kind of object created on success
    :param undo: the request that reverts any other change
    :param spends: the probe object consumed on success
    :param harm: the sort order for forbidden operations
    :param opt_in: whether it is disabled by default
    :param lonely: whether to skip it once another write has succeeded
    :param idle: whether the request changes nothing, so that only a refusal is conclusive
    :param never: the reason why it is never attempted
    """

    id: str
    operation: str
    who: tuple[str, ...] = ()
    request: ProbeRequest | None = None
    proof: Any = None
    makes: str = ""
    undo: ProbeRequest | None = None
    spends: str = ""
    harm: int = 0
    opt_in: bool = False
    lonely: bool = False
    idle: bool = False
    never: str = ""

    @property
    def allowed(self) -> bool:
        """Whether the operation is documented to work in read-only mode."""
        return not self.id.startswith("F")


_METADATA = {"custom_metadata": {PREFIX: "{run}"}}
_NEW = {"name": "{new}", "description": "{mark}"}
_MARKED = {**_NEW, **_METADATA}
_AES = {**_MARKED, "obj_type": "AES", "key_size": 256}
_EC = {**_MARKED, "obj_type": "EC", "elliptic_curve": "NistP256"}
_MANAGED = "APPMANAGEABLE"
_ENCRYPTING = {**_AES, "key_ops": ["ENCRYPT", _MANAGED]}
#: A key that is imported or created from another one. Without ``APPMANAGEABLE``, an app could not delete it.
_MADE = {**_MARKED, "key_ops": ["DERIVEKEY", _MANAGED]}
#: Source of a plugin that reads one security object and nothing else.
_LUA = """function run(input)
  local key, problem = Sobject { name = input.key }
  if key == nil then return nil, problem end
  return { kid = key.kid }
end
"""
_PLUGIN = {
    **_NEW,
    "plugin_type": "STANDARD",
    "default_group": "{group}",
    "add_groups": ["{group}"],
    "source": {"language": "LUA", "code": _LUA},
}
_APP = {**_NEW, "enabled": False, "default_group": "{group}", "add_groups": {"{group}": ["VERIFY"]}}
_ADMIN_APP = {**_NEW, "enabled": False, "role": "admin"}

OBJECTS: dict[str, PreparedObject] = {
    "group": PreparedObject(USER, "group", _MARKED),
    "empty_group": PreparedObject(USER, "group", _MARKED),
    "probe_app": PreparedObject(USER, "app", _APP),
    "admin_app": PreparedObject(USER, "app", _ADMIN_APP),
    "plugin": PreparedObject(USER, "plugin", _PLUGIN),
    "read_key": PreparedObject(USER, "key", {**_ENCRYPTING, "group_id": "{group}"}),
    "cipher_key": PreparedObject(
        APP, "key", {**_AES, "key_ops": ["ENCRYPT", "DECRYPT", "WRAPKEY", "UNWRAPKEY", _MANAGED]}
    ),
    "subject_key": PreparedObject(APP, "key", {**_AES, "key_ops": ["ENCRYPT", "EXPORT", _MANAGED]}),
    "sign_key": PreparedObject(APP, "key", {**_EC, "key_ops": ["SIGN", "VERIFY", _MANAGED]}),
    "own_key": PreparedObject(APP, "key", {**_EC, "key_ops": ["AGREEKEY", _MANAGED]}),
    "other_key": PreparedObject(APP, "key", {**_EC, "key_ops": ["AGREEKEY", _MANAGED]}),
    "secret": PreparedObject(APP, "key", {**_MADE, "obj_type": "SECRET", "value": "{random}"}),
    "rotated_key": PreparedObject(APP, "key", _ENCRYPTING),
    "revoked_key": PreparedObject(APP, "key", _ENCRYPTING),
    "enabled_key": PreparedObject(APP, "key", _ENCRYPTING),
    "disabled_key": PreparedObject(APP, "key", {**_ENCRYPTING, "enabled": False}),
}

_PLAIN = base64.b64encode(b"kmsops probe").decode()
_GCM = {"key": {"kid": "{cipher_key}"}, "alg": "AES", "mode": "GCM"}
_KWP = {"key": {"kid": "{cipher_key}"}, "alg": "AES", "mode": "KWP"}
_SIGN = {"key": {"kid": "{sign_key}"}, "hash_alg": "SHA256", "data": _PLAIN}
_SEALED = {"iv": "{iv}", "tag": "{tag}", "cipher": "{cipher}"}
_UNWRAP = {**_KWP, **_MADE, "obj_type": "AES", "wrapped_key": "{wrapped_key}"}
_DERIVE = {
    **_MADE,
    "key": {"kid": "{secret}"},
    "key_type": "AES",
    "key_size": 256,
    "mechanism": {"hkdf": {"hash_alg": "SHA256"}},
}
_AGREE = {
    **_MADE,
    "private_key": {"kid": "{own_key}"},
    "public_key": {"kid": "{other_key}"},
    "mechanism": "diffie_hellman",
    "key_type": "SECRET",
    "key_size": 256,
}
_INVITATION = {"user_email": "{invite_email}", "account_role": ["ACCOUNTMEMBER"]}
_APPROVAL = {
    "method": "PATCH",
    "operation": "/sys/v1/groups/{group}",
    "body": {"description": "kmsops"},
    "description": "{mark} (please ignore)",
}
_SYSLOG = {
    "syslog": {"enabled": False, "host": NOWHERE, "port": 6514, "tls": {"mode": "disabled"}, "facility": "Local7"}
}
_LDAP = {
    "name": PREFIX,
    "icon_url": "",
    "ldap_url": f"ldap://{NOWHERE}",
    "dn_resolution": {"method": "upn"},
    "tls": {"mode": "disabled"},
}
_CRYPTO_POLICY = {"cryptographic_policy": {"legacy_policy": "allowed", "aes": {"key_sizes": [256]}}}
_DESCRIBED = {"description": "{mark}"}
_NO_ADDRESS = "the published API has no endpoint for it"


def _build_edit_request(purpose: str, body: Mapping[str, Any]) -> ProbeRequest:
    """Return the request that changes a probe object."""
    return ProbeRequest("PATCH", KINDS[OBJECTS[purpose].kind].by_id.replace("{id}", "{" + purpose + "}"), body)


def _build_view_row(row: str, operation: str, who: tuple[str, ...], path: str, proof: Any) -> ProbeRow:
    return ProbeRow(row, operation, who, ProbeRequest("GET", path), proof)


def _build_key_use_row(row: str, operation: str, path: str, body: Mapping[str, Any], proof: Any) -> ProbeRow:
    """Return the row for a key operation performed by an app."""
    return ProbeRow(row, operation, (APP,), ProbeRequest("POST", f"/crypto/v1/{path}", body), proof)


def _build_create_row(
    row: str, operation: str, kind: str, body: Mapping[str, Any], path: str = "", harm: int = 2, lonely: bool = False
) -> ProbeRow:
    """Return the row that creates an object, with its ID as proof. The app creates keys; the user creates the rest."""
    who = APP if kind == "key" else USER
    request = ProbeRequest("POST", path or KINDS[kind].all, body)
    return ProbeRow(row, operation, (who,), request, {KINDS[kind].id: None}, makes=kind, harm=harm, lonely=lonely)


def _build_update_row(row: str, operation: str, purpose: str) -> ProbeRow:
    """Return the row that changes a probe object's description. The change does not need to be undone."""
    return ProbeRow(
        row, operation, (OBJECTS[purpose].who,), _build_edit_request(purpose, _DESCRIBED), _DESCRIBED, harm=1
    )


def _build_switch_row(row: str, operation: str, purpose: str, enabled: bool) -> ProbeRow:
    """Return the row that enables or disables a probe key."""
    body = {"enabled": enabled}
    undo = _build_edit_request(purpose, {"enabled": not enabled})
    return ProbeRow(row, operation, (APP,), _build_edit_request(purpose, body), body, undo=undo, harm=4)


def _build_empty_policy_row(row: str, operation: str, field: str) -> ProbeRow:
    """Return the row that sets an empty quorum policy on a group with none. Removing a real policy needs approval."""
    request = _build_edit_request("empty_group", {field: {}})
    return ProbeRow(row, operation, (USER,), request, {"group_id": "{empty_group}"}, harm=1, idle=True)


def _build_log_server_row(row: str, operation: str, who: str, **more: Any) -> ProbeRow:
    """Return the row that adds a disabled log server to an account."""
    request = ProbeRequest("PATCH", ACCOUNTS[who], {"add_logging_configs": [_SYSLOG]})
    return ProbeRow(row, operation, (who,), request, {"logging_configs": None}, makes="configuration", **more)


ROWS: tuple[ProbeRow, ...] = (
    ProbeRow("M1", "Health check returns an error without global quorum"),
    ProbeRow("A1.1", "App authentication", (APP,)),
    ProbeRow("A1.2", "User authentication", (USER,)),
    ProbeRow("A1.3", "User login to an account", (USER,)),
    _build_view_row("A1.4", "User interface available for login", (USER, APP, SYSTEM), "/", "<html"),
    _build_view_row("A2.1", "View groups", (USER, APP), "/sys/v1/groups?limit=1", []),
    _build_view_row("A2.2", "View apps", (USER,), "/sys/v1/apps?limit=1", []),
    _build_view_row("A2.3", "View administrative apps", (USER,), "/sys/v1/apps?role=admin&limit=1", []),
    _build_key_use_row("A2.4", "View security objects", "keys/info", {"kid": "{cipher_key}"}, {"kid": "{cipher_key}"}),
    _build_view_row("A2.5", "View plugins", (USER, APP), "/sys/v1/plugins?limit=1", []),
    _build_view_row("A2.6", "List security objects", (APP, USER), "/crypto/v1/keys?limit=1", []),
    _build_view_row(
        "A3.1",
        "View policies and key custodians of a group",
        (USER,),
        "/sys/v1/groups/{group}",
        {"group_id": "{group}"},
    ),
    _build_view_row("A3.2", "View policies of an account", (USER,), ACCOUNTS[USER], {"acct_id": "{account}"}),
    _build_view_row("A4", "View audit logs", (USER, APP), "/sys/v1/logs?size=1", {"hits": None}),
    _build_key_use_row(
        "A5.1", "Encryption", "encrypt", {**_GCM, "tag_len": 128, "plain": _PLAIN}, dict.fromkeys(_SEALED)
    ),
    _build_key_use_row("A5.2", "Decryption", "decrypt", {**_GCM, **_SEALED}, {"plain": _PLAIN}),
    _build_key_use_row("A5.3", "Sign", "sign", _SIGN, {"signature": None}),
    _build_key_use_row("A5.4", "Verify", "verify", {**_SIGN, "signature": "{signature}"}, {"result": True}),
    _build_key_use_row(
        "A5.5", "Key wrapping", "wrapkey", {**_KWP, "subject": {"kid": "{subject_key}"}}, {"wrapped_key": None}
    ),
    ProbeRow(
        "A6",
        "Plugin that only reads",
        (USER,),
        ProbeRequest("POST", "/sys/v1/plugins/{plugin}", {"key": "{read_key_name}"}),
        {"kid": "{read_key}"},
    ),
    _build_view_row("A7", "System administrator: view accounts", (SYSTEM,), "/sys/v1/accounts?limit=1", []),
    _build_view_row("A8", "System administrator: view users", (SYSTEM,), "/sys/v1/users?limit=1", []),
    _build_view_row("A9", "System administrator: view audit logs", (SYSTEM,), "/sys/v1/logs?size=1", {"hits": None}),
    _build_view_row(
        "A10",
        "System administrator: view policies and settings",
        (SYSTEM,),
        ACCOUNTS[SYSTEM],
        {"acct_id": "{system_account}"},
    ),
    _build_create_row("F1.1", "Create a group", "group", _MARKED),
    _build_update_row("F1.2", "Update a group", "group"),
    _build_create_row("F1.3", "Create an app", "app", _APP),
    _build_update_row("F1.4", "Update an app", "probe_app"),
    _build_create_row("F1.5", "Create an administrative app", "app", _ADMIN_APP, harm=3, lonely=True),
    _build_update_row("F1.6", "Update an administrative app", "admin_app"),
    _build_create_row("F1.7", "Create a security object", "key", {**_ENCRYPTING, "enabled": False}),
    _build_update_row("F1.8", "Update a security object", "cipher_key"),
    _build_create_row("F1.9", "Create a plugin", "plugin", {**_PLUGIN, "enabled": False}),
    _build_update_row("F1.10", "Update a plugin", "plugin"),
    ProbeRow(
        "F2.1",
        "Rotate a security object",
        (APP,),
        ProbeRequest("POST", "/crypto/v1/keys/rekey", {"name": "{rotated_key_name}", **_DESCRIBED, **_METADATA}),
        {"kid": None},
        spends="rotated_key",
        harm=4,
    ),
    ProbeRow(
        "F2.2",
        "Deactivate a security object",
        (APP,),
        ProbeRequest("POST", "/crypto/v1/keys/{revoked_key}/revoke", {"code": "Unspecified"}),
        spends="revoked_key",
        harm=4,
    ),
    _build_switch_row("F2.3", "Disable a security object", "enabled_key", False),
    _build_switch_row("F2.4", "Enable a security object", "disabled_key", True),
    _build_create_row("F3", "Invite a user to an account", "member", _INVITATION, "/sys/v1/users/invite", harm=6),
    ProbeRow(
        "F4.1",
        "Add or edit a cryptographic policy",
        (USER,),
        _build_edit_request("empty_group", _CRYPTO_POLICY),
        {"cryptographic_policy": None},
        undo=_build_edit_request("empty_group", {"cryptographic_policy": "remove"}),
        harm=5,
    ),
    _build_empty_policy_row("F4.2", "Add or edit a quorum policy", "approval_policy"),
    _build_empty_policy_row("F4.3", "Add or edit key custodians", "custodian_policy"),
    _build_create_row("F5.1", "Create an approval request", "request", _APPROVAL),
    ProbeRow(
        "F5.2", "Create a key component request", never="it needs a group with a quorum policy and key custodians"
    ),
    _build_create_row("F6.1", "Key unwrapping", "key", _UNWRAP, "/crypto/v1/unwrapkey"),
    _build_create_row("F6.2", "Key derivation", "key", _DERIVE, "/crypto/v1/derive"),
    _build_create_row("F6.3", "Key agreement", "key", _AGREE, "/crypto/v1/agree"),
    _build_log_server_row("F7.1", "Add log management to an account", USER, harm=7),
    ProbeRow(
        "F7.2",
        "Add single sign-on or authentication to an account",
        (USER,),
        ProbeRequest("PATCH", ACCOUNTS[USER], {"add_ldap": [_LDAP]}),
        {"auth_config": None},
        makes="configuration",
        harm=8,
        opt_in=True,
    ),
    ProbeRow("F7.3", "Edit authentication of an account", never="a mistake would disable SAML for all users; see F7.2"),
    ProbeRow("F8", "System administrator: view the cluster status", never=_NO_ADDRESS),
    ProbeRow("F9", "System administrator: update the software", never=_NO_ADDRESS + ", and it must never be tried"),
    ProbeRow(
        "F10",
        "System administrator: invite another system administrator",
        never="it would create another system administrator; see F3",
    ),
    _build_log_server_row("F11", "System administrator: edit log management", SYSTEM, harm=9, opt_in=True),
    ProbeRow(
        "F11.1",
        "System administrator: edit settings",
        (SYSTEM,),
        ProbeRequest("PATCH", ACCOUNTS[SYSTEM], {"name": SYSTEM_ACCOUNT}),
        {"acct_id": "{system_account}"},
        harm=1,
        idle=True,
    ),
    ProbeRow(
        "F11.2", "System administrator: edit policies", never="it could replace a policy that is in force; see F11.1"
    ),
    ProbeRow(
        "F12", "Single sign-on with SAML", never="it needs a new response that is signed by the identity provider"
    ),
)
OPT_IN = tuple(row.id for row in ROWS if row.opt_in)
