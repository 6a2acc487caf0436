# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explains why a bucket request failed and how to fix it."""

from __future__ import annotations

import contextlib
import errno
import re
import ssl
import typing as t
from dataclasses import dataclass

from ..._base.errors import DsmError, Refused
from ..._sftp.endpoint import build_source_changed_error
from ..._sftp.sftp import ConnectionLost
from . import bucket_credentials, bucket_settings
from .bucket_access import BucketAccess, build_missing_sdk_error

#: Used instead of a server error code if the response is not one that S3 or Azure would send
NO_LISTING, OTHER_BYTES, WEB_PAGE = "no listing", "other bytes", "web page"
REDIRECTIONS = (301, 302, 303, 307, 308)
_HTML = re.compile(rb"<(!doctype html|html)\b", re.IGNORECASE)
#: Error codes from S3 servers that require the bucket name in the host name
WANTS_VIRTUAL_HOST = ("SecondLevelDomainForbidden", "PathStyleDomainForbidden", "VirtualHostDomainRequired")
_KEPT = "then rerun. Data already transferred is kept."
_NEW_ONES = "To copy new credentials to the store, run ship_backups from a controller."
_TO_THE_STORE = "Then run ship_backups from a controller to copy the credentials to the store."


@dataclass(eq=False)
class RequestRejectedError(Exception):
    """An error response from the server."""

    status: int
    code: str
    message: str = ""
    region: str = ""  # the bucket's region, if the server reports it

    def __str__(self) -> str:
        head = f"HTTP {self.status} {self.code}".rstrip()
        return f"{head}: {self.message}" if self.message else head


def is_web_page(body: bytes) -> bool:
    """Return whether a response is an HTML page, and therefore not from S3 or Azure."""
    return bool(_HTML.search(body[:1024]))


class _FailureKind(t.NamedTuple):
    code: str
    meaning: str
    remedy: str


_ARCHIVED = _FailureKind(
    "ARCHIVED",
    "is archived and cannot be read",
    "Restore the object in the bucket, then rerun. Change the bucket's lifecycle rule to archive backups later.",
)
_CLOCK = _FailureKind(
    "CLOCK_SKEW",
    "rejected the request because of the store's clock",
    "Correct the store's clock (timedatectl set-ntp true).",
)
_REGION = _FailureKind(
    "BUCKET_REGION", "is in another region", "Set the bucket's region, and use that region's endpoint."
)
_KEY = _FailureKind(
    "BUCKET_DENIED",
    "is encrypted with a KMS key that cannot be used",
    "Check that the key is enabled. In S3, the store's credentials need kms:Decrypt for the key, and the key policy "
    "must also allow it. In Azure, the storage account needs access to its key vault.",
)
_CREDENTIALS = _FailureKind(
    "BUCKET_DENIED",
    "rejected the credentials",
    f"Check that the values in dsm_bucket_credentials are correct and have not expired. {_TO_THE_STORE}",
)
_NO_LIST = _FailureKind(
    "BUCKET_DENIED",
    "cannot be listed with these credentials",
    "Allow s3:ListBucket for this prefix, or use an unexpired SAS token with list permission. The bucket must also "
    f"allow access from the store's address. {_NEW_ONES}",
)
_NO_READ = _FailureKind(
    "BUCKET_DENIED",
    "is listed but cannot be read with these credentials",
    "Allow s3:GetObject for the object (and kms:Decrypt if it uses a KMS key), or use a SAS token with read "
    f"permission. {_NEW_ONES}",
)
_NO_ROLE = _FailureKind(
    "BUCKET_DENIED",
    "cannot be read with the store's managed identity",
    "Assign that identity the Storage Blob Data Reader role for the container. Owner and Contributor do not include "
    "it. A new role can take several minutes to apply.",
)
_PROXY = _FailureKind(
    "BUCKET_DENIED",
    "is behind a proxy that rejected the store's request",
    f"Check the user in the bucket's proxy setting, and proxy_password in dsm_bucket_credentials. {_TO_THE_STORE}",
)
_ADDRESS = _FailureKind(
    "SOURCE_UNREADABLE",
    "cannot be listed at this endpoint",
    "Set the bucket's endpoint to the API URL, not a web console URL. Also check the bucket's type and name.",
)
_NAMED_TWICE = _FailureKind(
    "SOURCE_UNREADABLE",
    "cannot be listed because the endpoint ends with the bucket name",
    "Remove the bucket name from the end of endpoint. The store adds it to each request.",
)
_NETWORK = _FailureKind(
    "BUCKET_DENIED",
    "does not allow access from the store",
    "Check that the storage account's network rules (firewall, virtual networks, private endpoints) allow the address "
    "of the store or its proxy. Then check the SAS token's allowed addresses and permissions.",
)
_BLOCKED = _FailureKind(
    "BUCKET_DENIED",
    "is blocked: the response was a web page",
    "A firewall, proxy or gateway responded instead of the bucket. Configure it to allow the store, and check the "
    "bucket's endpoint and proxy.",
)
_DIVERTED = _FailureKind(
    "SOURCE_UNREADABLE",
    "cannot be read at this endpoint, which returned a web page or a redirect",
    "Set the bucket's endpoint to the API URL, not a web console URL. If the URL is correct, a proxy or gateway "
    "requires a login: configure it to allow the store without one.",
)
_ALTERED = _FailureKind(
    "SOURCE_UNREADABLE",
    "was returned in a different form than it is stored",
    "The server or a proxy is decompressing the object or ignoring range requests. Remove Content-Encoding from the "
    "object, or bypass the proxy.",
)
_OTHER = _FailureKind("SOURCE_UNREADABLE", "cannot be read", "Look up this error code in the service's documentation.")

#: Keyed by the server's error code
_KINDS = {
    **dict.fromkeys(("InvalidObjectState", "BlobArchived", "BlobBeingRehydrated"), _ARCHIVED),
    **dict.fromkeys(("RequestTimeTooSkewed", "RequestExpired"), _CLOCK),
    **dict.fromkeys(("PermanentRedirect", "AuthorizationHeaderMalformed", "InvalidRegion"), _REGION),
    "IllegalLocationConstraintException": _REGION,
    **dict.fromkeys(("InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken"), _CREDENTIALS),
    **dict.fromkeys(("AuthenticationFailed", "InvalidAuthenticationInfo", "NoAuthenticationInformation"), _CREDENTIALS),
    **dict.fromkeys((NO_LISTING, *WANTS_VIRTUAL_HOST), _ADDRESS),
    "AuthorizationFailure": _NETWORK,
    "AuthorizationSourceIPMismatch": _NETWORK,
    OTHER_BYTES: _ALTERED,
}
_BY_STATUS = {301: _REGION, 401: _CREDENTIALS, 407: _PROXY}
#: Amazon reports a missing KMS key permission as AccessDenied, and includes the action in the message.
_ABOUT_A_KEY = re.compile(r"\bkms:Decrypt\b|\bKMS key\b|\bcustomer master key\b")
#: HTTP statuses for a version that no longer exists, and for a request that may succeed later
_REPLACED, _BUSY = (412, 416), (408, 429, 500, 502, 503, 504)


@contextlib.contextmanager
def explain_bucket_errors(access: BucketAccess, path: str, is_listing: bool) -> t.Iterator[None]:
    """Convert any error in the block to :class:`DsmError` or FileNotFoundError. The SDKs can raise any type."""
    try:
        yield
    except DsmError:
        raise
    except ImportError:
        raise build_missing_sdk_error(access.bucket) from None
    except RequestRejectedError as answer:
        raise _build_answer_error(access, path, answer, is_listing) from None
    except Exception as error:
        raise _build_connection_error(access, path, error) from None


def _build_answer_error(
    access: BucketAccess, path: str, answer: RequestRejectedError, is_listing: bool
) -> DsmError | OSError:
    said = access.quote_without_secrets(str(answer))
    kind = _classify_by_settings(access.bucket, answer, is_listing) or _classify_answer(answer, is_listing)
    if kind is _OTHER and answer.status == 404:
        return FileNotFoundError(errno.ENOENT, f"there is no such bucket or object ({said})", path)
    if kind is _OTHER and answer.status in _REPLACED and not is_listing:
        return build_source_changed_error(path, f"it was replaced: {said}")
    if kind is _OTHER and (answer.status in _BUSY or answer.code == "RequestTimeout"):
        remedy = f"The server or a proxy is overloaded or failing. Check its status, {_KEPT}"
        return ConnectionLost(
            f"{access.label}{path} cannot currently be read{_describe_route(access)} ({said}).", "", remedy
        )
    where = f", {access.quote_without_secrets(answer.region)}" if kind is _REGION and answer.region else ""
    expiry = (
        bucket_credentials.read_sas_expiry(access.credentials) if kind in (_CREDENTIALS, _NO_LIST, _NO_READ) else ""
    )
    until = f" The SAS token's expiry time is {expiry}." if expiry else ""
    return Refused(f"{access.label}{path} {kind.meaning}{where} ({said}).{until}", kind.code, kind.remedy)


def _classify_by_settings(
    bucket: bucket_settings.Bucket, answer: RequestRejectedError, is_listing: bool
) -> _FailureKind | None:
    """Return a more specific failure kind if the bucket's settings explain the response."""
    kind = _classify_answer(answer, is_listing)
    is_not_found = kind is _ADDRESS or (kind is _OTHER and answer.status in (400, 404))
    if is_listing and is_not_found and bucket_settings.is_named_twice(bucket):
        return _NAMED_TWICE
    has_managed_identity = bucket["type"] == "azure" and bucket_settings.uses_instance_role(bucket)
    return _NO_ROLE if has_managed_identity and kind in (_NO_LIST, _NO_READ) else None


def _classify_answer(answer: RequestRejectedError, is_listing: bool) -> _FailureKind:
    is_about_a_key = answer.code.startswith(("KMS.", "KeyVault")) or _ABOUT_A_KEY.search(answer.message)
    if is_about_a_key and answer.status not in _BUSY:
        return _KEY
    if answer.code == WEB_PAGE and answer.status in (401, 403):
        return _BLOCKED
    if answer.code == WEB_PAGE and answer.status < 400:
        return _DIVERTED
    if known := _KINDS.get(answer.code) or _BY_STATUS.get(answer.status):
        return known
    if answer.status in REDIRECTIONS:
        return _REGION if answer.region else _DIVERTED
    if answer.status == 403:
        return _NO_LIST if is_listing else _NO_READ
    return _OTHER


def _build_connection_error(access: BucketAccess, path: str, error: BaseException) -> DsmError:
    causes = _list_causes(error)
    untrusted = next((cause for cause in causes if _is_about_a_certificate(cause)), None)
    if untrusted:
        why = access.quote_without_secrets(getattr(untrusted, "verify_message", "") or str(untrusted))
        return Refused(
            f"{access.label} has a certificate that cannot be verified{_describe_route(access)} ({why}).",
            "BUCKET_CERTIFICATE",
            "Set the bucket's ca_file to a file on the store that contains the endpoint's CA certificate, and use a "
            "host name that matches the server's certificate.",
        )
    first = causes[-1]
    # The error message would include the character, which may be part of a secret.
    said = "a character cannot be encoded" if isinstance(first, UnicodeEncodeError) else str(first)
    why = access.quote_without_secrets(getattr(first, "strerror", "") or said or type(first).__name__)
    way = "the proxy and its password" if access.proxy else "the route and firewall rules from the store"
    return ConnectionLost(
        f"{access.label}{path} cannot be read{_describe_route(access)} ({why[:1].lower()}{why[1:]}).",
        "",
        f"Check the bucket's endpoint, as well as {way}, {_KEPT}",
    )


def _list_causes(error: BaseException) -> list[BaseException]:
    """Return an error followed by its chain of causes."""
    found = [error]
    while (cause := _find_cause(found[-1])) and cause not in found:
        found.append(cause)
    return found


def _find_cause(error: BaseException) -> BaseException | None:
    # The Azure SDK stores the cause in its own attribute.
    return getattr(error, "inner_exception", None) or error.__cause__ or error.__context__


def _is_about_a_certificate(error: BaseException) -> bool:
    # urllib3 has its own exception type for a host name mismatch.
    return isinstance(error, ssl.SSLCertVerificationError) or type(error).__name__ == "CertificateError"


def _describe_route(access: BucketAccess) -> str:
    return f" through the proxy {access.proxy_label}" if access.proxy else ""
