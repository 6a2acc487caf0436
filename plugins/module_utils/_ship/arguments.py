# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Validates the ``backup_ship`` and ``backup_replicate`` options, and builds endpoints and sources from them."""

from __future__ import annotations

import contextlib
import dataclasses
import math
import os
import typing as t

from .._base.errors import Refused
from .._base.parsers.json_documents import SHA256, parse_utc_time
from .._base.problems import Problem
from .._sftp.endpoint import LocalEndpoint, LocalSession, SftpEndpoint, TransferEndpoint
from .._sftp.ssh import SshTarget, require_python
from .._store.backups.manifest import check_relative_path
from .buckets import bucket_settings
from .buckets.bucket import BucketEndpoint
from .glob import Glob, split_glob_pattern
from .screening.backup_owners import FORMER
from .sources import Source

Options = t.Mapping[str, t.Any]
#: By default, sshd allows ten logins at the same time (MaxStartups).
MAX_WORKERS = 8
#: Seconds to wait for a host that may have been lost in a disaster
FORMER_SITE_TIMEOUT = 5.0


def require_valid_options(options: Options, logins: t.Mapping[str, Options], more: t.Iterable[str]) -> None:
    """Raise BAD_OPTION for any invalid numbers or logins, and for the additional mistakes in ``more``."""
    require_python()
    found = list(more)
    if not 1 <= options["workers"] <= MAX_WORKERS:
        found.append(f"workers is {options['workers']}; use 1 to {MAX_WORKERS}")
    for name in ("quiet", "patience", "headroom"):
        if not 0 <= options.get(name, 0) < math.inf:
            found.append(f"{name} is {options[name]}; it must not be negative")
    for name in ("connect_timeout", "stall_timeout", "rate_limit"):
        if options[name] is not None and not 0 < options[name] < math.inf:
            found.append(f"{name} is {options[name]}; use a value greater than 0, or omit it")
    for name, login in logins.items():
        if not 0 < login["port"] < 65536:
            found.append(f"{name}.port is {login['port']}, which is not a valid port")
        if login["host"] and not login["user"]:
            found.append(f"{name} has a host, but no user")
    if found:
        reasons = [Problem("BAD_OPTION", f"{mistake}.", "See ansible-doc for the valid values.") for mistake in found]
        raise Refused("Invalid module options.", "BAD_OPTION", reasons=reasons)


def _check_shipping_options(options: Options) -> t.Iterator[str]:
    """Yield problems with the options that are specific to ``backup_ship``."""
    yield from _check_sources(options["sources"])
    yield from _check_hashes(options)
    yield from _check_times(options)
    for index, member in enumerate((options["cluster"] or {}).get("members", ())):
        if not isinstance(member.get("name"), str) or not member["name"]:
            yield f"cluster.members[{index}] has no name"


def _check_sources(given: t.Sequence[Options]) -> t.Iterator[str]:
    if not given:
        yield "sources is empty; specify where backups are delivered"
    for index, source in enumerate(given):
        if source["bucket"]:
            for mistake in bucket_settings.check_bucket_settings(source["bucket"]):
                yield f"sources[{index}].bucket: {mistake}"
            if source["host"]:
                yield f"sources[{index}] has both a host and a bucket"


def _check_hashes(options: Options) -> t.Iterator[str]:
    for option, table in (("sources", "hashes"), ("there_before", "backups")):
        for index, item in enumerate(options[option] or ()):
            for path, value in (item[table] or {}).items():
                if not SHA256.match(str(value)):
                    yield f"{option}[{index}].{table}: {value!r} for {path} is not a SHA-256 hash in lower-case hex"


def _check_times(options: Options) -> t.Iterator[str]:
    times = {"snapshot_started": options["snapshot_started"]}
    for index, node in enumerate(options["sealed_for"]):
        times[f"sealed_for[{index}].joined_at"] = node["joined_at"]
    for name, value in times.items():
        try:
            if value:
                parse_utc_time(value)
        except ValueError as error:
            yield f"{name}: {error}"


def check_absolute_path(path: str) -> str | None:
    """Return the reason why a path cannot be used, phrased as the end of a sentence about the path."""
    return check_relative_path(path.strip("/")) if path.startswith("/") else "is not absolute"


def refuse_bad_path(path: str) -> None:
    """Refuse an unusable source path (code BAD_SOURCE)."""
    if why := check_absolute_path(path):
        remedy = "Use an absolute path such as /home/dsmbackup/backup/*; wildcards are * ? and [...]."
        raise Refused(f"The source path {path!r} cannot be used: it {why}.", "BAD_SOURCE", remedy)


def build_endpoint(login: Options, options: Options) -> TransferEndpoint:
    """Return the endpoint for a login's bucket or host, or the local endpoint if it specifies neither."""
    if login.get("bucket"):
        return BucketEndpoint(login["bucket"], options)
    given = {**options, **login}
    target: Options = {field.name: given[field.name] or "" for field in dataclasses.fields(SshTarget)}
    return SftpEndpoint(SshTarget(**target)) if login["host"] else LocalEndpoint()


def build_sources(options: Options) -> list[Source]:
    """Build the sources for a shipping run. Raises :class:`Refused` (BAD_OPTION, SOURCE_IS_STORE)."""
    logins = {f"sources[{index}]": source for index, source in enumerate(options["sources"])}
    require_valid_options(options, logins, _check_shipping_options(options))
    found = []
    own_exclude = tuple(options["extend_exclude"])
    exclude = (*options["exclude"], *own_exclude)
    for source in options["sources"]:
        is_local = not (source["host"] or source["bucket"])
        path = source["path"]
        hashes = source["hashes"] or {}
        skew = 0 if is_local else source["clock_skew"]
        if source["bucket"]:
            path = bucket_settings.normalize_bucket_path(path)
        if is_local and not check_absolute_path(path):
            # Links above the first wildcard are the operator's own. Delivered links are refused individually later.
            top, below = split_glob_pattern(path)
            real = os.path.realpath(top)
            path = os.path.join(real, *below)
            matches = []
            hashes = {os.path.join(real, os.path.relpath(name or top, top)): sha256 for name, sha256 in hashes.items()}
            with contextlib.suppress(Refused):
                matches = [match.path for match in Glob(LocalSession(), path, exclude).matches if not match.left]
            refuse_store_overlap(options["store"], path, *matches)
        named_for = frozenset(source.get("named_for") or ())
        timeout = {"connect_timeout": FORMER_SITE_TIMEOUT} if named_for == {FORMER} else {}
        host = build_endpoint(source, {**options, **timeout})
        found.append(
            Source(host, path, source["layout"], hashes, skew, exclude, source["audit_log"], named_for, own_exclude)
        )
    return found


def refuse_store_overlap(store: str, *paths: str) -> None:
    """Refuse a local source that contains the store or is inside it."""
    real = os.path.realpath(store)
    for path in paths:
        if os.path.commonpath([path, real]) in (path, real):
            remedy = "Use separate directories that do not contain each other."
            raise Refused(f"The source {path} and the destination {store} overlap.", "SOURCE_IS_STORE", remedy)
