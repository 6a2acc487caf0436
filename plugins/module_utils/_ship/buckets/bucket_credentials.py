# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Normalises and validates bucket credentials, allowing for common copy-and-paste errors. No side effects."""

from __future__ import annotations

import re
import typing as t
from urllib.parse import parse_qs

from . import bucket_settings
from .bucket_settings import Bucket, Credentials

_OF_S3 = (*bucket_settings.NEEDED["s3"], "session_token")
_CONNECTION_STRING = re.compile(r"(^|;)(AccountKey|AccountName|BlobEndpoint|SharedAccessSignature)=", re.IGNORECASE)
_BASE64 = re.compile(r"[A-Za-z0-9+/]+={0,2}")
_TIME = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]{5,16}Z)?")
_SAS_FORM = (
    "Use a shared access signature with read and list permissions for the container, in the form sp=rl&se=...&sig=..."
)


def clean_credentials(given: t.Mapping[str, t.Any]) -> Credentials:
    """Strip whitespace around credentials, and remove line breaks, quotes and any URL from a SAS token."""
    found = {name: str(value).strip() for name, value in given.items() if value}
    if "sas_token" in found:
        token = "".join(filter(str.isprintable, "".join(found["sas_token"].split()))).strip("\"'").replace("&amp;", "&")
        found["sas_token"] = token if _CONNECTION_STRING.search(token) else token.rpartition("?")[2]
    return found


def check_bucket_credentials(bucket: Bucket, credentials: Credentials) -> t.Iterator[tuple[str, str]]:
    """Yield each problem with cleaned credentials, and its fix. The messages never include credential values."""
    if bucket_settings.uses_instance_role(bucket):
        return
    if bucket["type"] == "s3":
        for name in _OF_S3:
            if not credentials.get(name, "").isprintable():
                yield (
                    f"{name} contains a line break or an invisible character",
                    f"Enter {name} on one line, without that character.",
                )
        return
    token = credentials["sas_token"]
    if _CONNECTION_STRING.search(token):
        yield "sas_token is a connection string", f"{_SAS_FORM}, such as the value after SharedAccessSignature=."
    elif _BASE64.fullmatch(token):
        yield "sas_token looks like an account key, which would also grant write access", _SAS_FORM
    elif "sig" not in parse_qs(token):
        yield "sas_token has no signature (sig=), so it may be truncated", _SAS_FORM


def read_sas_expiry(credentials: Credentials) -> str:
    """Return a SAS token's expiry time, or an empty string if it does not specify one."""
    said = parse_qs(credentials.get("sas_token", "")).get("se", [""])[0]
    return said if _TIME.fullmatch(said) else ""
