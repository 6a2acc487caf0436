# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Runs rclone for one bucket, and explains its failures. Credentials are only in its environment."""

from __future__ import annotations

import contextlib
import errno
import os
import re
import shutil
import subprocess
import tempfile
import typing as t
from urllib.parse import parse_qs, quote

from .._base.errors import DsmError, Refused
from .._sftp.sftp import ConnectionLost, printed
from . import bucket_settings
from .bucket_settings import Bucket, Credentials

#: Variables of this process that rclone gets
_PASSED_ON = ("PATH", "HTTPS_PROXY", "HTTP_PROXY", "NO_PROXY", "https_proxy", "http_proxy", "no_proxy")
#: Its exit codes for a missing directory and a missing file
_NOT_FOUND = (3, 4)


class _Failure(t.NamedTuple):
    """A kind of failure, by a regular expression for what rclone prints."""

    printed: str
    code: str
    meaning: str
    remedy: str


#: The first that matches counts.
_FAILURES = (
    _Failure(
        printed=r"in GLACIER|InvalidObjectState|archive tier|BlobArchived",
        code="ARCHIVED",
        meaning="is archived, and cannot be read",
        remedy="Restore the object in the bucket, then run this again. Let its lifecycle rule archive backups later.",
    ),
    _Failure(
        printed=r"x509:|--ca-cert",
        code="BUCKET_CERTIFICATE",
        meaning="has a certificate that cannot be verified",
        remedy="Set ca_file of the bucket to a file on the store with the CA of the endpoint, and use a name that its "
        "certificate has.",
    ),
    _Failure(
        printed=r"RequestTimeTooSkewed",
        code="CLOCK_SKEW",
        meaning="refuses the time of the store",
        remedy="Repair time synchronisation of the store.",
    ),
    _Failure(
        printed=r"BucketRegionError|PermanentRedirect|AuthorizationHeaderMalformed",
        code="BUCKET_REGION",
        meaning="is in another region",
        remedy="Set region of the bucket.",
    ),
    _Failure(
        printed=r"AccessDenied|Forbidden|InvalidAccessKeyId|SignatureDoesNotMatch|ExpiredToken|NoCredentialProviders"
        r"|Authentication(Failed|Required)|Authorization\w*(Failure|Mismatch)|(code|Code|Status):? 40[13]\b",
        code="BUCKET_DENIED",
        meaning="refuses the credentials",
        remedy="Check dsm_bucket_credentials, and whether they have expired. They must allow to list and to read. Then "
        "run ship_backups from a controller, which copies them to the store.",
    ),
)


class Rclone:
    """The program with the settings of one bucket. Times are in seconds."""

    def __init__(self, bucket: Bucket, credentials: Credentials, connect_timeout: float, stall_timeout: float) -> None:
        self._bucket = bucket
        self._label = bucket_settings.place(bucket)
        program = shutil.which("rclone")
        if program is None:
            remedy = "Run ship_backups from a controller, which installs it, or install the package rclone."
            raise Refused(f"The store needs rclone to read {self._label}.", "NO_RCLONE", remedy)
        self._argv = [
            program,
            "--config=/dev/null",
            "--use-server-modtime",
            "--retries=1",
            "--low-level-retries=2",
            f"--contimeout={connect_timeout:f}s",
            f"--timeout={stall_timeout:f}s",
            *([f"--ca-cert={bucket['ca_file']}"] if bucket.get("ca_file") else []),
        ]
        self._environment = {name: os.environ[name] for name in _PASSED_ON if name in os.environ}
        self._environment.update(bucket_settings.environment(bucket, credentials), HOME="/nonexistent")
        signatures = parse_qs(credentials.get("sas_token", "").lstrip("?")).get("sig", [])
        secrets = [*credentials.values(), *signatures]
        self._secrets = sorted(
            {*secrets, *(quote(secret, safe="") for secret in secrets)} - {""}, key=len, reverse=True
        )

    @contextlib.contextmanager
    def output(self, command: t.Sequence[str], path: str) -> t.Iterator[t.IO[bytes]]:
        """Run a command for a path in the bucket. The block has to read its output to the end."""
        argv = [*self._argv, *command, f"source:{self._bucket['name']}{path.rstrip('/')}"]
        with tempfile.TemporaryFile() as errors:
            process = subprocess.Popen(
                argv, env=self._environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors
            )
            with process:
                try:
                    yield t.cast(t.IO[bytes], process.stdout)
                except BaseException:
                    process.kill()
                    raise
            if process.returncode:
                errors.seek(0)
                raise self._failure(process.returncode, errors.read(1 << 20).decode("utf-8", "replace"), path)

    def _failure(self, status: int, stderr: str, path: str) -> DsmError | OSError:
        # The name of an object may contain any word.
        about = stderr.replace(path.rpartition("/")[2] or "\0", "")
        for pattern, code, meaning, remedy in _FAILURES:
            if re.search(pattern, about):
                return Refused(f"{self._label}{path} {meaning} (rclone: {self._last_words(stderr)}).", code, remedy)
        if status in _NOT_FOUND or re.search("NoSuchBucket|NoSuchKey|(Container|Blob)NotFound", about):
            return FileNotFoundError(errno.ENOENT, "there is no such bucket or object", path)
        return ConnectionLost(
            f"{self._label}{path} cannot be read (rclone: {self._last_words(stderr) or f'exit code {status}'}).",
            "CONNECTION_LOST",
            "Check endpoint of the bucket, and the route and the firewall between the store and it, then run this "
            "again: transferred data is kept.",
        )

    def _last_words(self, stderr: str) -> str:
        """Return its last message, without secrets."""
        for secret in self._secrets:
            stderr = stderr.replace(secret, "(hidden)")
        without_queries = re.sub(r"\?[^\s\"]+", "", stderr)
        messages = re.split(r"(?m)^(?:<\d>|\d{4}/\d\d/\d\d [\d:]+ )", without_queries)
        return printed(messages[-1].encode())
