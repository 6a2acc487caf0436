# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists and reads an S3 bucket. This is the only module that imports boto3 and botocore."""

from __future__ import annotations

import contextlib
import os
import re
import types
import typing as t
from datetime import datetime
from urllib.parse import quote

from ..._sftp.sftp import FileAttributes
from . import bucket_keys, bucket_settings, instance_role
from .bucket_access import BucketAccess, ListingPage
from .bucket_failures import (
    NO_LISTING,
    OTHER_BYTES,
    REDIRECTIONS,
    WANTS_VIRTUAL_HOST,
    WEB_PAGE,
    RequestRejectedError,
    is_web_page,
)

#: Bytes written at a time, and the maximum bytes read from an error response
PART, LONGEST_ERROR = 1 << 20, 64 << 10
#: Storage classes that cannot be read immediately. INTELLIGENT_TIERING archive tiers are detected only on a read.
_ARCHIVES = ("GLACIER", "DEEP_ARCHIVE")
_USUAL_TIME = re.compile(r"[0-9-]{10}T[0-9:]{8}(\.[0-9]{3})?Z")
_ERROR_CODE = re.compile(rb"<Code>(\w+)</Code>")
_SIGNED_REGION = re.compile(rb"/([^/]+)/s3/aws4_request")


class BucketAddress(t.NamedTuple):
    """A bucket's address, after boto3 has chosen the host and followed any redirect to another region."""

    url: str
    region: str


class S3Bucket:
    """One bucket, addressed in path style, or in virtual-hosted style if the server requires it.

    Listings use the boto3 client. Objects are then read from the same address using botocore's signer and connections
    directly, because the client's CPU overhead would dominate the cost of reading a small object.
    """

    def __init__(self, access: BucketAccess) -> None:
        from botocore.httpsession import URLLib3Session

        self._access = access
        self._name = access.bucket["name"]
        self._endpoint = access.bucket.get("endpoint") or ""
        self._credentials = _build_credentials(access)
        self._client = self._new_client(self._endpoint, "path" if self._endpoint else "auto")
        timeouts = access.connect_timeout, access.stall_timeout
        self._connections = URLLib3Session(
            verify=access.find_ca_file(), proxies=_build_proxies(access), timeout=timeouts
        )
        _log_in_at_proxy(self._connections, access)
        #: the addresses of the last listing attempt and of the last successful listing
        self._tried: BucketAddress | None = None
        self._address: BucketAddress | None = None

    def page(self, prefix: str, start: str, most: int) -> ListingPage:
        try:
            found = self._page(self._client, prefix, start, most)
        except RequestRejectedError as answer:
            if not self._may_want_virtual_host(answer):
                raise
            found = self._page_of_virtual_host(answer, prefix, start, most)
        self._address = self._tried
        return found

    def _may_want_virtual_host(self, answer: RequestRejectedError) -> bool:
        if self._address or not self._endpoint:
            return False
        # The server's name may match the bucket name by coincidence, so try path style first.
        names_the_bucket = bucket_settings.strip_bucket_name(self._endpoint, self._name) != self._endpoint
        return names_the_bucket or answer.code in WANTS_VIRTUAL_HOST

    def _page_of_virtual_host(self, to_path: RequestRejectedError, prefix: str, start: str, most: int) -> ListingPage:
        """Retry a listing in virtual-hosted style, and keep that style if it works.

        ``to_path`` is the error from the path-style request.
        """
        client = self._new_client(bucket_settings.strip_bucket_name(self._endpoint, self._name), "virtual")
        try:
            found = self._page(client, prefix, start, most)
        except RequestRejectedError:
            was_misunderstood = to_path.code in ("NoSuchKey", NO_LISTING, WEB_PAGE, *WANTS_VIRTUAL_HOST)
            if was_misunderstood:
                raise
            raise to_path from None
        self._client = client
        return found

    def _page(self, client: t.Any, prefix: str, start: str, most: int) -> ListingPage:
        found = self._listing(client, prefix, start, most)
        if any(one.archived for one in found.objects):
            # Request the restore status only if there are archived objects. The server may not support this request.
            with contextlib.suppress(RequestRejectedError):
                return self._listing(client, prefix, start, most, OptionalObjectAttributes=["RestoreStatus"])
        return found

    def _listing(self, client: t.Any, prefix: str, start: str, most: int, **more: object) -> ListingPage:
        from botocore.exceptions import ClientError
        from botocore.parsers import ResponseParserError

        marker = {"Marker": start} if start else {}
        try:
            # Every server supports ListObjects version 1. Some treat version 2 as version 1 and appear to have one
            # page.
            answer = client.list_objects(Bucket=self._name, Prefix=prefix, MaxKeys=most, **marker, **more)
        except ResponseParserError:
            raise RequestRejectedError(200, NO_LISTING) from None
        except ClientError as error:
            raise _build_rejection(error.response) from None
        if "IsTruncated" not in answer:
            raise RequestRejectedError(answer["ResponseMetadata"]["HTTPStatusCode"], NO_LISTING)
        objects = [_read_object_attributes(entry) for entry in answer.get("Contents", ())]
        following = ""
        if answer["IsTruncated"]:
            following = objects[-1].key if objects else answer.get("NextMarker", "")
            if not following:
                raise RequestRejectedError(200, NO_LISTING, "the listing is truncated but has no continuation marker")
        return ListingPage(objects, following, answer["ResponseMetadata"]["HTTPHeaders"].get("date", ""))

    def read(self, listed: FileAttributes, start: int, end: int) -> t.Iterator[bytes]:
        headers = {"Range": f"bytes={start}-{end - 1}"}
        answer = self._get(listed.key, {**headers, "If-Match": listed.etag} if listed.etag else headers)
        is_condition_refused = answer.status_code == 412
        if is_condition_refused:
            # Some servers reject the ETag that they listed. The response's ETag still shows whether the object changed.
            answer.raw.close()
            answer = self._get(listed.key, headers)
        try:
            if answer.status_code >= 300:
                raise _build_rejection(_parse_error(answer))
            if is_condition_refused and not answer.headers.get("ETag"):
                raise RequestRejectedError(412, "", "the server rejected If-Match and sent no ETag to compare")
            _require_requested_bytes(answer.status_code, answer.headers, listed, start, end)
            yield from answer.raw.stream(PART, decode_content=False)
        finally:
            # If the response was read completely, the connection is already back in the pool and stays open.
            answer.raw.close()

    def _get(self, key: str, headers: t.Mapping[str, str]) -> t.Any:
        from botocore.auth import S3SigV4Auth
        from botocore.awsrequest import AWSRequest

        address = t.cast(BucketAddress, self._address)
        request = AWSRequest("GET", f"{address.url}/{quote(key, safe='/~')}", headers, stream_output=True)
        S3SigV4Auth(self._credentials.get_frozen_credentials(), "s3", address.region).add_auth(request)
        return self._connections.send(request.prepare())

    def _new_client(self, endpoint: str, style: str) -> t.Any:
        """Return a client that uses only the bucket's settings and ignores the current user's AWS configuration."""
        import boto3.session
        import botocore.config
        import botocore.session

        config = botocore.config.Config(
            connect_timeout=self._access.connect_timeout,
            read_timeout=self._access.stall_timeout,
            retries={"mode": "standard", "total_max_attempts": 1},
            proxies=_build_proxies(self._access),
            s3={"addressing_style": style},
            signature_version="s3v4",
        )
        # This replaces the chain that would search the environment, files and metadata services.
        only_ours = types.SimpleNamespace(load_credentials=lambda: self._credentials)
        with _hide_aws_settings():
            session = botocore.session.Session()
            session.register_component("credential_provider", only_ours)
            session.get_component("response_parser_factory").set_parser_defaults(timestamp_parser=_parse_time)
            client = boto3.session.Session(botocore_session=session).client(
                "s3",
                region_name=bucket_settings.read_bucket_region(self._access.bucket),
                endpoint_url=endpoint or None,
                verify=self._access.find_ca_file(),
                config=config,
            )
        _log_in_at_proxy(client._endpoint.http_session, self._access)
        client.meta.events.register("before-send.s3.ListObjects", self._note_address)
        client.meta.events.register("response-received.s3", _reject_foreign_answers)
        return client

    def _note_address(self, request: t.Any, **_event: object) -> None:
        region = _SIGNED_REGION.findall(request.headers["Authorization"])[-1]
        self._tried = BucketAddress(request.url.partition("?")[0].rstrip("/"), region.decode())


def _reject_foreign_answers(response_dict: t.Mapping[str, t.Any] | None, **_event: object) -> None:
    """Reject responses that botocore mishandles.

    It treats a web page as HTTP 500, and repeatedly queries the region after a redirect that does not specify one.
    """
    if response_dict is None:
        return
    status, body = response_dict["status_code"], response_dict["body"]
    if is_web_page(body):
        raise RequestRejectedError(status, WEB_PAGE)
    if status in REDIRECTIONS and "x-amz-bucket-region" not in response_dict["headers"] and b"<Region>" not in body:
        code = _ERROR_CODE.search(body)
        raise RequestRejectedError(status, code[1].decode() if code else "")


def _build_proxies(access: BucketAccess) -> dict[str, str]:
    return dict.fromkeys(("http", "https"), access.proxy) if access.proxy else {}


def _log_in_at_proxy(connections: t.Any, access: BucketAccess) -> None:
    """Replace the credentials that botocore would send to a proxy, since it has no option for this."""
    if headers := access.proxy_headers:
        connections._proxy_config.proxy_headers_for = lambda _url: dict(headers)


def _parse_time(text: str) -> datetime:
    """Parse an object's timestamp. botocore's parser supports more formats, but is slow."""
    from botocore.utils import parse_timestamp

    if _USUAL_TIME.fullmatch(text):
        return datetime.fromisoformat(text.replace("Z", "+00:00"))
    return t.cast(datetime, parse_timestamp(text))


def _read_object_attributes(entry: t.Mapping[str, t.Any]) -> FileAttributes:
    is_restored = entry.get("RestoreStatus", {}).get("IsRestoreInProgress") is False
    archived = entry.get("StorageClass") in _ARCHIVES and not is_restored
    mtime = int(entry["LastModified"].timestamp())
    return bucket_keys.build_object_attributes(entry["Key"], entry["Size"], mtime, entry.get("ETag", ""), archived)


def _require_requested_bytes(
    status: int, headers: t.Mapping[str, str], listed: FileAttributes, start: int, end: int
) -> None:
    """Reject a response that contains the wrong bytes. A server may ignore the If-Match or Range header."""
    etag = headers.get("ETag", "")
    # A weak ETag identifies a representation of the object, such as a decompressed one.
    is_weak = etag.startswith("W/")
    if etag and listed.etag and not is_weak and etag.strip('"') != listed.etag.strip('"'):
        raise RequestRejectedError(412, "", "the ETag has changed")
    is_the_range = headers.get("Content-Range") == f"bytes {start}-{end - 1}/{listed.size}"
    is_all_of_it = (start, end) == (0, listed.size) and headers.get("Content-Length") == str(listed.size)
    if not (is_the_range or is_all_of_it or etag) and headers.get("Content-Type", "").startswith("text/html"):
        raise RequestRejectedError(status, WEB_PAGE)
    if is_weak or not (is_the_range or is_all_of_it):
        raise RequestRejectedError(status, OTHER_BYTES, f"requested bytes {start} to {end} of {listed.size}")


def _parse_error(answer: t.Any) -> t.Any:
    from botocore.parsers import ResponseParserError, create_parser

    raw = {"status_code": answer.status_code, "headers": answer.headers, "body": answer.raw.read(LONGEST_ERROR)}
    if is_web_page(raw["body"]):
        raise RequestRejectedError(answer.status_code, WEB_PAGE)
    try:
        return create_parser("rest-xml").parse(raw, None)
    except ResponseParserError:
        raise RequestRejectedError(answer.status_code, "") from None


def _build_rejection(parsed: t.Mapping[str, t.Any]) -> RequestRejectedError:
    """Build an exception from an error response parsed by botocore."""
    said = parsed.get("Error") or {}
    about = parsed["ResponseMetadata"]
    code = str(said.get("Code") or "")
    region = about["HTTPHeaders"].get("x-amz-bucket-region") or said.get("Region") or ""
    # A response without a body uses its HTTP status as the error code.
    return RequestRejectedError(
        about["HTTPStatusCode"], "" if code.isdecimal() else code, str(said.get("Message") or ""), region
    )


def _build_credentials(access: BucketAccess) -> t.Any:
    from botocore.credentials import Credentials, RefreshableCredentials

    if bucket_settings.uses_instance_role(access.bucket):
        return RefreshableCredentials.create_from_metadata(
            instance_role.fetch_aws_role_credentials(), instance_role.fetch_aws_role_credentials, "role"
        )
    given = access.credentials
    return Credentials(given["access_key_id"], given["secret_access_key"], given.get("session_token"))


@contextlib.contextmanager
def _hide_aws_settings() -> t.Iterator[None]:
    """Hide the AWS variables and files while botocore creates a client, since it has no option to ignore them."""
    no_files = dict.fromkeys(("AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"), os.devnull)
    hidden = {name: os.environ.pop(name) for name in list(os.environ) if name.startswith("AWS_")}
    os.environ.update(no_files)
    try:
        yield
    finally:
        for name in no_files:
            del os.environ[name]
        os.environ.update(hidden)
