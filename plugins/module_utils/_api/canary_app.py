# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes the DSM app that owns the canary keys: its permissions and how to create it. No side effects."""

from __future__ import annotations

import base64
import typing as t

#: Permissions that the app needs in its default group. Newer DSM releases split MANAGE into several permissions.
PERMISSIONS = ("ENCRYPT", "DECRYPT", "MACGENERATE", "MACVERIFY", "SIGN", "VERIFY", "MANAGE")
_PARTS_OF_MANAGE = {"CREATE_SOBJECTS", "UPDATE_SOBJECTS_PROFILE"}
HOW = (
    "in DSM, add a group without a quorum policy. Then add an app with that default group, the REST API interface, "
    f"API key authentication and the permissions {', '.join(PERMISSIONS)}. Store its API key in a vault: "
    "ansible-vault encrypt_string --stdin-name vault_dsm_api_key >> inventory/group_vars/all/vault.yml, and set "
    "dsm_api_key to refer to that variable"
)


def parse_app_id(api_key: str) -> str:
    """Extract the app ID from an API key. Return an empty string if the key's format is not recognised."""
    try:
        name, colon, _secret = base64.b64decode(api_key, validate=True).decode("ascii").partition(":")
    except ValueError:
        return ""
    return name if colon and name.replace("-", "").isalnum() else ""


def list_missing_permissions(app: t.Any) -> list[str]:
    """Return the permissions that an app lacks in its default group. Empty if the API does not report permissions."""
    groups = app.get("groups") if isinstance(app, t.Mapping) else None
    given = groups.get(app.get("default_group")) if isinstance(groups, t.Mapping) else None
    if not isinstance(given, list) or not given:
        return []
    has = {str(permission).upper() for permission in given}
    if has >= _PARTS_OF_MANAGE:
        has.add("MANAGE")
    return [permission for permission in PERMISSIONS if permission not in has]
