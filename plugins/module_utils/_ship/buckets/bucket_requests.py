# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Sends bucket requests, handling pagination, deadlines, clock skew measurement and error messages."""

from __future__ import annotations

import concurrent.futures
import email.utils
import errno
import threading
import time
import typing as t

from ..._sftp.sftp import FileAttributes
from .. import source_clocks
from . import bucket_keys
from .bucket_access import BucketAccess, BucketService, ListingPage
from .bucket_azure import AzureContainer
from .bucket_failures import NO_LISTING, OTHER_BYTES, RequestRejectedError, explain_bucket_errors
from .bucket_s3 import S3Bucket

#: Objects on one page of a listing
PAGE = 1000
#: Limits for a source's listing, so that an endless listing cannot exhaust memory or keep the store busy
MOST_OBJECTS, MOST_PAGES = 1_000_000, 10_000
#: Minimum time allowed for one page, in seconds, even if ``connect_timeout`` is shorter
SHORTEST_DEADLINE = 10.0
_SERVICES: dict[str, t.Callable[[BucketAccess], BucketService]] = {"s3": S3Bucket, "azure": AzureContainer}


class BucketClient:
    """The client shared by all sessions with a bucket. Retries are left to each session's link."""

    def __init__(self, access: BucketAccess) -> None:
        self._access = access
        #: seconds by which the server's clock was ahead at the last listing
        self.clock_skew: int | None = None
        with explain_bucket_errors(access, "", is_listing=True):
            self._service = _SERVICES[access.bucket["type"]](access)

    def objects(self, prefix: str) -> list[FileAttributes]:
        """Return all objects whose keys start with a prefix."""
        found: list[FileAttributes] = []
        start = ""
        for _number in range(MOST_PAGES):
            page = self._page(prefix, start, PAGE)
            found += page.objects
            start = page.following
            if len(found) > MOST_OBJECTS:
                break
            if not start:
                return found
        raise OSError(errno.EFBIG, f"it has more than {MOST_OBJECTS} objects or an endless listing", prefix)

    def first(self, prefix: str) -> FileAttributes | None:
        """Return the first object, in key order, under a prefix."""
        page = self._page(prefix, "", 1)
        # A page may be empty although others follow.
        found = self.objects(prefix) if page.following and not page.objects else page.objects
        return found[0] if found else None

    def _page(self, prefix: str, start: str, most: int) -> ListingPage:
        deadline = max(2 * self._access.connect_timeout, SHORTEST_DEADLINE)
        before = int(time.time())
        with explain_bucket_errors(self._access, bucket_keys.convert_key_to_path(prefix), is_listing=True):
            page = _call_with_deadline(deadline, lambda: self._service.page(prefix, start, most))
            if start and page.following == start:
                raise RequestRejectedError(200, NO_LISTING, "the server repeated a page")
        if date := email.utils.parsedate_tz(page.date):
            self.clock_skew = source_clocks.compute_clock_skew(email.utils.mktime_tz(date), before, int(time.time()))
        # A server backed by a file system may treat two slashes in a prefix as one.
        return page._replace(objects=[one for one in page.objects if one.key.startswith(prefix)])

    def read(self, path: str, listed: FileAttributes, start: int, end: int) -> t.Iterator[bytes]:
        """Yield exactly the requested byte range from the listed version of an object."""
        if start == end:
            return
        at = start
        with explain_bucket_errors(self._access, path, is_listing=False):
            for data in self._service.read(listed, start, end):
                at += len(data)
                if at > end:
                    raise RequestRejectedError(200, OTHER_BYTES, "the response is longer than requested")
                yield data
            if at < end:
                raise ConnectionError("the response was truncated")


def _call_with_deadline(seconds: float, ask: t.Callable[[], ListingPage]) -> ListingPage:
    """Return a page or raise TimeoutError. Socket timeouts do not limit a slow response or a DNS lookup."""
    answer: concurrent.futures.Future[ListingPage] = concurrent.futures.Future()

    def work() -> None:
        try:
            answer.set_result(ask())
        except Exception as error:
            answer.set_exception(error)

    worker = threading.Thread(target=work, daemon=True)
    worker.start()
    worker.join(seconds)
    if not answer.done():
        raise TimeoutError(f"no listing within {seconds:g} s")
    return answer.result()
