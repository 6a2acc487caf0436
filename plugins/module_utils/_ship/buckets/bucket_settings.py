# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Derives a bucket's address from its settings, and validates those settings. No side effects."""

from __future__ import annotations

import difflib
import re
import typing as t
from urllib.parse import quote, urlsplit

Bucket = t.Mapping[str, t.Any]
Credentials = t.Mapping[str, str]

#: The file that holds all bucket credentials, next to the store's known hosts file
CREDENTIALS_FILE = "bucket-credentials.json"
#: The credentials required by each bucket type. Azure account keys are not accepted because they allow writes.
NEEDED: dict[str, tuple[str, ...]] = {"s3": ("access_key_id", "secret_access_key"), "azure": ("sas_token",)}

_KEYS = ("type", "name", "endpoint", "region", "ca_file", "proxy", "credentials_file", "use_instance_role")
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
_ENDPOINT = re.compile(r"https?://[A-Za-z0-9.:\[\]-]+(/[A-Za-z0-9._/-]*)?")
_PROXY = re.compile(r"https?://(?P<user>[A-Za-z0-9._%~-]+@)?([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?/?")
_REGION = re.compile(r"[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?")
_ON_THIS_HOST = re.compile(r"https?://(localhost|127\.[0-9.]+|\[::1\])([:/]|$)")
_AZURE = re.compile(r"https://([a-z0-9]+)\.blob\.core\.windows\.net/?")


def format_bucket_address(bucket: Bucket) -> str:
    """Return a bucket's identifier for manifests and messages, such as ``s3://dsm-backups``."""
    endpoint = str(bucket.get("endpoint") or "")
    server = urlsplit(endpoint).netloc if _ENDPOINT.fullmatch(endpoint) else ""
    return f"{bucket.get('type')}://{'/'.join(filter(None, (server, str(bucket.get('name') or ''))))}"


def normalize_bucket_path(path: str) -> str:
    """Normalise a source path in a bucket so that each component is preceded by exactly one slash."""
    return re.sub(r"/(\.?/)*", "/", f"/{path}")


def read_bucket_region(bucket: Bucket) -> str:
    return str(bucket.get("region") or "us-east-1")


def build_server_url(bucket: Bucket) -> str:
    """Return the URL used to select a proxy from the environment."""
    return str(bucket.get("endpoint") or f"https://{bucket['name']}.s3.{read_bucket_region(bucket)}.amazonaws.com")


def is_on_this_host(url: str) -> bool:
    return bool(_ON_THIS_HOST.match(url))


def strip_bucket_name(endpoint: str, name: str) -> str:
    """Remove the bucket name from the start of an endpoint's host name, if present."""
    return endpoint.replace(f"://{name}.", "://", 1)


def is_named_twice(bucket: Bucket) -> bool:
    """Return whether the endpoint's path ends with the bucket name. This is valid if the account has the same name."""
    return urlsplit(str(bucket.get("endpoint") or "")).path.rstrip("/").endswith(f"/{bucket['name']}")


def has_proxy_user(bucket: Bucket) -> bool:
    proxy = _PROXY.fullmatch(str(bucket.get("proxy") or ""))
    return bool(proxy and proxy["user"])


def add_proxy_password(proxy: str, password: str) -> str:
    """Insert a password into a proxy URL that contains a user name."""
    return proxy.replace("@", f":{quote(password, safe='')}@")


def uses_instance_role(bucket: Bucket) -> bool:
    return str(bucket.get("use_instance_role")).lower() in ("true", "yes")


def check_bucket_settings(bucket: Bucket) -> t.Iterator[str]:
    """Yield each problem with a bucket's settings. The messages omit values, which might be secrets."""
    for key in bucket:
        if key not in _KEYS:
            near = difflib.get_close_matches(str(key), _KEYS, 1, 0.7)
            hint = f"use {near[0]}" if near else "credentials belong in dsm_bucket_credentials"
            yield f"unknown key {key} ({hint})"
    kind = bucket.get("type")
    endpoint = str(bucket.get("endpoint") or "")
    if kind not in NEEDED:
        yield "type is neither s3 nor azure"
    if not _NAME.fullmatch(str(bucket.get("name") or "")):
        yield "name is not a valid bucket or container name; directories belong in path"
    if endpoint and not _ENDPOINT.fullmatch(endpoint):
        yield "endpoint must be a URL such as https://s3.example.com, without a user, password or token"
    if kind == "s3" and not _REGION.fullmatch(read_bucket_region(bucket)):
        yield "region must be a name such as eu-west-1"
    if bucket.get("proxy") and not _PROXY.fullmatch(str(bucket["proxy"])):
        yield (
            "proxy must be a URL such as http://proxy.example.com:3128 or http://USER@proxy.example.com:3128; set any "
            "password as proxy_password in dsm_bucket_credentials"
        )
    if kind == "azure" and not endpoint:
        yield "endpoint is missing (for example, https://ACCOUNT.blob.core.windows.net)"
    elif kind == "azure" and uses_instance_role(bucket) and not _AZURE.fullmatch(endpoint):
        yield "use_instance_role needs an endpoint of the form https://ACCOUNT.blob.core.windows.net"


def list_tls_warnings(sources: t.Iterable[t.Mapping[str, t.Any]]) -> t.Iterator[str]:
    """Yield a warning for each source whose bucket is read over the network without TLS."""
    for bucket in (source["bucket"] for source in sources if source.get("bucket")):
        endpoint = str(bucket.get("endpoint") or "")
        if endpoint.startswith("http://") and not is_on_this_host(endpoint):
            yield (
                f"{format_bucket_address(bucket)} is read without TLS, so others on the network can read its backups "
                "and any SAS token. Use an https:// endpoint."
            )


def list_missing_credentials(bucket: Bucket, credentials: object) -> list[str]:
    """Return the names of any required credentials that are missing."""
    given = credentials if isinstance(credentials, t.Mapping) else {}
    needed = () if uses_instance_role(bucket) else NEEDED.get(str(bucket.get("type")), ())
    if has_proxy_user(bucket):
        needed += ("proxy_password",)
    return [name for name in needed if not str(given.get(name) or "").strip()]
