# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Where a bucket is, what is wrong with its settings, and how rclone is told about it. Pure."""

from __future__ import annotations

import difflib
import re
import typing as t
from urllib.parse import urlsplit

Bucket = t.Mapping[str, t.Any]
Credentials = t.Mapping[str, str]

#: The name of the file with the credentials of all buckets, beside the known hosts of the store
CREDENTIALS_FILE = "bucket-credentials.json"
#: The credentials that each type of bucket needs. An account key of Azure could also write, so it is not taken.
NEEDED = {"s3": ("access_key_id", "secret_access_key"), "azure": ("sas_token",)}

_KEYS = ("type", "name", "endpoint", "region", "ca_file", "credentials_file", "use_instance_role")
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
_ENDPOINT = re.compile(r"https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._/-]*)?")
_ON_THIS_HOST = re.compile(r"http://(localhost|127\.[0-9.]+|\[::1\])([:/]|$)")
_AZURE = re.compile(r"https://([a-z0-9]+)\.blob\.core\.windows\.net/?")


def place(bucket: Bucket) -> str:
    """Return what identifies a bucket in manifests and messages, such as ``s3://dsm-backups``."""
    endpoint = str(bucket.get("endpoint") or "")
    server = urlsplit(endpoint).netloc if _ENDPOINT.fullmatch(endpoint) else ""
    return f"{bucket.get('type')}://{'/'.join(filter(None, (server, str(bucket.get('name') or ''))))}"


def uses_instance_role(bucket: Bucket) -> bool:
    return str(bucket.get("use_instance_role")).lower() in ("true", "yes")


def mistakes(bucket: Bucket) -> t.Iterator[str]:
    """Yield what is wrong with the settings of a bucket. The texts have no values, which might be secrets."""
    for key in bucket:
        if key not in _KEYS:
            near = difflib.get_close_matches(str(key), _KEYS, 1, 0.7)
            hint = f"use {near[0]}" if near else "credentials belong in dsm_bucket_credentials"
            yield f"it has no key {key} ({hint})"
    kind = bucket.get("type")
    endpoint = str(bucket.get("endpoint") or "")
    if kind not in NEEDED:
        yield "type is neither s3 nor azure"
    if not _NAME.fullmatch(str(bucket.get("name") or "")):
        yield "name is not the name of a bucket or container; directories in it belong in path"
    if endpoint and not _ENDPOINT.fullmatch(endpoint):
        yield "endpoint is not a URL such as https://s3.example.com, without user, password or token"
    if kind == "azure" and not endpoint:
        yield "endpoint is missing, such as https://ACCOUNT.blob.core.windows.net"
    elif kind == "azure" and uses_instance_role(bucket) and not _AZURE.fullmatch(endpoint):
        yield "use_instance_role needs an endpoint of the form https://ACCOUNT.blob.core.windows.net"


def warnings(sources: t.Iterable[t.Mapping[str, t.Any]]) -> t.Iterator[str]:
    """Yield a warning for each source whose bucket is read over the network without TLS."""
    for bucket in (source["bucket"] for source in sources if source.get("bucket")):
        endpoint = str(bucket.get("endpoint") or "")
        if endpoint.startswith("http://") and not _ON_THIS_HOST.match(endpoint):
            yield (
                f"{place(bucket)} is read without TLS, so others on the network can read its backups and a SAS token. "
                "Write its endpoint with https://."
            )


def lacking(bucket: Bucket, credentials: object) -> list[str]:
    """Return the names of the credentials that a bucket needs and does not have."""
    given = credentials if isinstance(credentials, t.Mapping) else {}
    needed = () if uses_instance_role(bucket) else NEEDED.get(str(bucket.get("type")), ())
    return [name for name in needed if not str(given.get(name) or "").strip()]


def environment(bucket: Bucket, credentials: Credentials) -> dict[str, str]:
    """Return the environment variables that define the remote ``source:`` for rclone."""
    remote = _s3(bucket, credentials) if bucket["type"] == "s3" else _azure(bucket, credentials)
    found = {f"RCLONE_CONFIG_SOURCE_{name.upper()}": value for name, value in remote.items() if value}
    # Only the settings count, and not what the user of this process has configured for other purposes.
    found.update(AWS_CONFIG_FILE="/dev/null", AWS_SHARED_CREDENTIALS_FILE="/dev/null")
    if not uses_instance_role(bucket):
        found["AWS_EC2_METADATA_DISABLED"] = "true"
    return found


def _s3(bucket: Bucket, credentials: Credentials) -> dict[str, str]:
    endpoint = bucket.get("endpoint") or ""
    by_role = uses_instance_role(bucket)
    keys = () if by_role else (*NEEDED["s3"], "session_token")
    return {
        "type": "s3",
        "provider": "AWS" if not endpoint else "Other",
        "endpoint": endpoint,
        "region": bucket.get("region") or "",
        "env_auth": "true" if by_role else "false",
        "no_check_bucket": "true",
        **{name: credentials.get(name, "") for name in keys},
    }


def _azure(bucket: Bucket, credentials: Credentials) -> dict[str, str]:
    account = _AZURE.fullmatch(bucket["endpoint"])
    if account and uses_instance_role(bucket):
        return {"type": "azureblob", "account": account[1], "use_msi": "true"}
    token = credentials["sas_token"].lstrip("?")
    return {"type": "azureblob", "sas_url": f"{bucket['endpoint'].rstrip('/')}/{bucket['name']}?{token}"}
