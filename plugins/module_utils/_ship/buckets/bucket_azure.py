# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists and reads an Azure Blob Storage container. This is the only module that imports azure-storage-blob."""

from __future__ import annotations

import contextlib
import ssl
import typing as t

from ..._sftp.sftp import FileAttributes
from . import bucket_keys, bucket_settings, instance_role
from .bucket_access import BucketAccess, ListingPage
from .bucket_failures import NO_LISTING, WEB_PAGE, RequestRejectedError, is_web_page

#: Bytes per request. The SDK keeps several copies in memory for each connection.
PART = 1 << 20
#: The first API version with the cold tier. The SDK defaults to the newest, which not all servers support.
_API_VERSION = "2021-12-02"


class AzureContainer:
    """One container."""

    def __init__(self, access: BucketAccess) -> None:
        from azure.storage.blob import ContainerClient

        self._client = ContainerClient(
            access.bucket["endpoint"],
            access.bucket["name"],
            _build_credential(access),
            api_version=_API_VERSION,
            session=_build_http_session(access),
            connection_verify=access.find_ca_file(),
            connection_timeout=access.connect_timeout,
            read_timeout=access.stall_timeout,
            retry_total=0,
            permit_redirects=False,
            max_single_get_size=PART,
            max_chunk_get_size=PART,
        )

    def page(self, prefix: str, start: str, most: int) -> ListingPage:
        answers: list[t.Any] = []
        listing = self._client.list_blobs(
            prefix,
            include=["metadata"],
            results_per_page=most,
            raw_response_hook=lambda answer: answers.append(answer.http_response),
        )
        pages: t.Any = listing.by_page(start or None)
        try:
            with _translate_http_errors():
                blobs = list(next(pages))
        except Exception:
            # The SDK raises many different errors when it receives a web page.
            if answers and answers[-1].status_code == 200:
                raise RequestRejectedError(200, WEB_PAGE if _has_web_page(answers[-1]) else NO_LISTING) from None
            raise
        objects = [_read_blob_attributes(blob) for blob in blobs if not _is_folder(blob)]
        return ListingPage(objects, pages.continuation_token or "", answers[-1].headers.get("Date", ""))

    def read(self, listed: FileAttributes, start: int, end: int) -> t.Iterator[bytes]:
        from azure.core import MatchConditions

        with _translate_http_errors():
            download = self._client.download_blob(
                listed.key,
                start,
                end - start,
                etag=listed.etag,
                match_condition=MatchConditions.IfNotModified,
                # Otherwise, the SDK would decompress a blob that has a Content-Encoding.
                decompress=False,
            )
            yield from download.chunks()


def _build_credential(access: BucketAccess) -> t.Any:
    from azure.core.credentials import AzureSasCredential

    if bucket_settings.uses_instance_role(access.bucket):
        return instance_role.ManagedIdentity()
    # The SDK would treat a plain string that is not a token as an account key.
    return AzureSasCredential(access.credentials["sas_token"])


def _is_folder(blob: t.Any) -> bool:
    """Return whether a blob is a directory in a hierarchical namespace."""
    metadata = {name.lower(): str(value).lower() for name, value in (blob.metadata or {}).items()}
    return not blob.size and metadata.get("hdi_isfolder") == "true"


def _read_blob_attributes(blob: t.Any) -> FileAttributes:
    mtime = int(blob.last_modified.timestamp())
    return bucket_keys.build_object_attributes(blob.name, blob.size, mtime, blob.etag, blob.blob_tier == "Archive")


@contextlib.contextmanager
def _translate_http_errors() -> t.Iterator[None]:
    """Convert the SDK's HTTP errors to :class:`RequestRejectedError`."""
    from azure.core.exceptions import HttpResponseError

    try:
        yield
    except HttpResponseError as error:
        # The SDK raises the same exception type for a truncated response.
        if (error.status_code or 0) < 300:
            raise
        if _has_web_page(error.response):
            raise RequestRejectedError(error.status_code or 0, WEB_PAGE) from None
        code = getattr(error, "error_code", "") or ""
        first_line = str(error.message).partition("\n")[0]
        raise RequestRejectedError(error.status_code or 0, getattr(code, "value", code), first_line) from None


def _has_web_page(answer: t.Any) -> bool:
    # The body of a download cannot always be read again.
    with contextlib.suppress(Exception):
        return is_web_page(answer.body())
    return False


def _build_http_session(access: BucketAccess) -> t.Any:
    """Return a ``requests`` session that ignores proxies, CAs and passwords from the environment and ``.netrc``."""
    import requests
    import requests.adapters

    # Since Python 3.13, the default context rejects private CAs that lack optional extensions.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    adapter: t.Any = requests.adapters.HTTPAdapter()
    adapter.poolmanager.connection_pool_kw["ssl_context"] = context
    session = requests.Session()
    session.trust_env = False
    session.mount("https://", adapter)
    session.mount("http://", adapter)
    if proxy := access.proxy:
        # If the URL contained credentials, requests would also encode them itself.
        proxy = f"{proxy.partition('://')[0]}://{access.proxy_label}"
        adapter.proxy_headers = lambda _url: access.proxy_headers
        adapter.proxy_manager_for(proxy, ssl_context=context)
        session.proxies = dict.fromkeys(("http", "https"), proxy)
    return session
