# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Code shared by S3 and Azure: the service interface, and the proxy, CAs and timeouts for requests."""

from __future__ import annotations

import base64
import os
import re
import ssl
import typing as t
import urllib.request
from dataclasses import dataclass, field
from urllib.parse import parse_qs, quote, unquote, unquote_to_bytes, urlsplit

from ..._base.errors import Refused
from ..._base.output.playbook_commands import build_command
from ..._base.problems import Way
from ..._sftp.sftp import FileAttributes, format_host_output
from . import bucket_settings
from .bucket_settings import Bucket, Credentials

#: Minimum SDK versions. The backup_store role checks the same versions.
PACKAGES = {"s3": ("boto3", (1, 42)), "azure": ("azure-storage-blob", (12, 30))}
#: The CA bundles of Debian, Red Hat and SUSE. The SDKs would otherwise use their own bundles.
_SYSTEM_CAS = ("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem")


class ListingPage(t.NamedTuple):
    """One page of a listing."""

    objects: list[FileAttributes]
    following: str  # where the next page begins; empty after the last one
    date: str  # the response's Date header


class BucketService(t.Protocol):
    """A thread-safe client for one bucket.

    Requests are not retried. Server errors are raised as :class:`RequestRejectedError`.
    """

    def page(self, prefix: str, start: str, most: int) -> ListingPage:
        """List at most ``most`` objects under a prefix. ``start`` is empty or the previous page's marker."""

    def read(self, listed: FileAttributes, start: int, end: int) -> t.Iterator[bytes]:
        """Yield the raw bytes of the listed version of an object."""


def require_bucket_sdk(bucket: Bucket) -> None:
    """Raise :class:`Refused` (code NO_RCLONE) unless the bucket's SDK is installed for this Python."""
    from importlib import metadata

    name, oldest = PACKAGES[bucket["type"]]
    try:
        installed = tuple(map(int, re.findall(r"\d+", metadata.version(name))))
    except metadata.PackageNotFoundError:
        installed = ()
    if installed < oldest:
        raise build_missing_sdk_error(bucket)


def build_missing_sdk_error(bucket: Bucket) -> Refused:
    name, (major, minor) = PACKAGES[bucket["type"]]
    return Refused(
        f"The store needs the Python package {name} {major}.{minor} or newer to read "
        f"{bucket_settings.format_bucket_address(bucket)}.",
        "NO_RCLONE",
        Way("To install it on the store", build_command("ship_backups")),
    )


@dataclass(frozen=True)
class BucketAccess:
    """The store's connection settings for a bucket. Times are in seconds."""

    bucket: Bucket
    credentials: Credentials = field(repr=False)
    connect_timeout: float
    stall_timeout: float

    @property
    def label(self) -> str:
        return bucket_settings.format_bucket_address(self.bucket)

    @property
    def proxy(self) -> str:
        """The proxy URL, including its password, from the bucket settings or the environment.

        Empty if there is none.
        """
        if self.bucket.get("proxy"):
            return bucket_settings.add_proxy_password(self.bucket["proxy"], self.credentials.get("proxy_password", ""))
        server = urlsplit(bucket_settings.build_server_url(self.bucket))
        if bucket_settings.is_on_this_host(server.geturl()) or urllib.request.proxy_bypass(server.netloc):
            return ""
        found = urllib.request.getproxies().get(server.scheme, "")
        return found if "://" in found or not found else f"http://{found}"

    @property
    def proxy_label(self) -> str:
        """The proxy URL without credentials, for use in messages."""
        return self.proxy.rpartition("@")[2].rpartition("://")[2].rstrip("/")

    @property
    def proxy_headers(self) -> dict[str, str]:
        """The proxy authentication header, encoded as UTF-8. The SDKs support only ASCII or Latin-1."""
        user, _colon, password = self.proxy.rpartition("@")[0].partition("://")[2].partition(":")
        login = unquote_to_bytes(f"{user}:{password}".encode("utf-8", "surrogateescape"))
        return {"Proxy-Authorization": f"Basic {base64.b64encode(login).decode()}"} if user else {}

    def find_ca_file(self) -> str | bool:
        """Return the path of the trusted CA file, or True to use the SDK's CAs if the system has none."""
        own = self.bucket.get("ca_file")
        if not own:
            return next(filter(os.path.isfile, _SYSTEM_CAS), True)
        try:
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(own)
        except OSError as error:
            why = "it does not contain a PEM certificate" if isinstance(error, ssl.SSLError) else error.strerror
            remedy = "Copy the endpoint's CA certificate to that path on the store, or correct the bucket's ca_file."
            raise Refused(f"{own} cannot be used for {self.label}: {why}.", "BUCKET_CERTIFICATE", remedy) from None
        return str(own)

    def quote_without_secrets(self, text: str) -> str:
        """Format a server or library message for inclusion in a sentence, with secrets removed."""
        signatures = parse_qs(self.credentials.get("sas_token", "")).get("sig", [])
        proxy_password = self.proxy.rpartition("@")[0].partition("://")[2].partition(":")[2]
        secrets = {*self.credentials.values(), *signatures, proxy_password, unquote(proxy_password)}
        # A library that rejects a line break in a secret quotes the secret with the line break escaped.
        secrets |= {line for secret in secrets for line in secret.splitlines()}
        spellings = {*secrets, *(quote(secret, safe) for secret in secrets for safe in ("", "/"))} - {""}
        for secret in sorted(spellings, key=len, reverse=True):
            text = text.replace(secret, "(hidden)")
        without_queries = re.sub(r"\?[^\s\"]+", "", text)
        return format_host_output(without_queries.encode("utf-8", "replace"))
