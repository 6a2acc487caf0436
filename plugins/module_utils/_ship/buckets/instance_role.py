# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Fetches the store machine's credentials from its cloud metadata service, for ``use_instance_role``.

The SDKs would read the service's address from the environment and could query it through a proxy, which has a different
role.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import time
import typing as t
from urllib.parse import quote, urlencode

from ..._base.errors import Refused

#: The metadata service's host and port on both AWS and Azure
ADDRESS = ("169.254.169.254", 80)
#: The response timeout, and how long before its expiry a token is replaced, in seconds
TIMEOUT, MARGIN = 5.0, 300
#: HTTP statuses of a busy or updating service, and retry delays in seconds. Azure recommends 70 s in total.
_BUSY, _PAUSES = (410, 429, 500, 502, 503, 504), (1, 2, 4, 8, 16, 40)
_ROLES = "/latest/meta-data/iam/security-credentials/"


def fetch_aws_role_credentials() -> dict[str, str]:
    """Return temporary keys from IMDSv2, in the format of botocore's refreshable credentials."""
    with _explain_errors("Attach an instance profile to the machine"):
        token = _ask_metadata_service("PUT", "/latest/api/token", {"X-aws-ec2-metadata-token-ttl-seconds": "60"})
        session = {"X-aws-ec2-metadata-token": token}
        role = _ask_metadata_service("GET", _ROLES, session).strip()
        keys = json.loads(_ask_metadata_service("GET", _ROLES + quote(role), session))
        return {
            "access_key": keys["AccessKeyId"],
            "secret_key": keys["SecretAccessKey"],
            "token": keys["Token"],
            "expiry_time": keys["Expiration"],
        }


class AzureToken(t.NamedTuple):
    """The equivalent of the Azure SDK's AccessToken."""

    token: str
    expires_on: int


class ManagedIdentity:
    """An implementation of the Azure SDK's TokenCredential interface."""

    def __init__(self) -> None:
        self._token = AzureToken("", 0)

    def get_token(self, *_scopes: str, **_options: object) -> AzureToken:
        if self._token.expires_on < time.time() + MARGIN:
            query = urlencode({"api-version": "2018-02-01", "resource": "https://storage.azure.com/"})
            with _explain_errors("Assign exactly one managed identity to the machine"):
                found = json.loads(
                    _ask_metadata_service("GET", f"/metadata/identity/oauth2/token?{query}", {"Metadata": "true"})
                )
                self._token = AzureToken(found["access_token"], int(found["expires_on"]))
        return self._token


def _ask_metadata_service(method: str, path: str, headers: t.Mapping[str, str]) -> str:
    status, body = _send_request(method, path, headers)
    for pause in _PAUSES:
        if status not in _BUSY:
            break
        time.sleep(pause)
        status, body = _send_request(method, path, headers)
    if status in _BUSY:
        raise Refused(
            f"The metadata service on the store's machine has been unavailable for {sum(_PAUSES)} s (HTTP {status}).",
            "BUCKET_CREDENTIALS",
            "Rerun later. If the problem persists, check the machine's status with its cloud provider.",
        )
    if status != 200:
        raise OSError(f"HTTP {status}")
    return body.decode()


def _send_request(method: str, path: str, headers: t.Mapping[str, str]) -> tuple[int, bytes]:
    with contextlib.closing(http.client.HTTPConnection(*ADDRESS, timeout=TIMEOUT)) as connection:
        connection.request(method, path, headers=headers)
        answer = connection.getresponse()
        return answer.status, answer.read(1 << 20)


@contextlib.contextmanager
def _explain_errors(remedy: str) -> t.Iterator[None]:
    try:
        yield
    except (OSError, http.client.HTTPException, ValueError, KeyError, TypeError) as error:
        why = (error.strerror or str(error)) if isinstance(error, OSError) else "its response could not be parsed"
        raise Refused(
            f"The metadata service did not provide a role for the store's machine ({why}).",
            "BUCKET_CREDENTIALS",
            f"{remedy}, or remove use_instance_role from the bucket and set dsm_bucket_credentials.",
        ) from None
