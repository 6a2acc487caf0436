# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nothing that is delivered pushes the good backups out of the store."""

from __future__ import annotations

import bz2
import gzip
import io
import os
import shlex
import syslog
import tarfile
import time
import zipfile
from pathlib import Path
from typing import Any
from unittest import mock

import module_run
import pytest
from ansible.parsing.splitter import parse_kv
from many_backups import FINGERPRINT, MEMBERS, disk

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.endpoint import LocalSession
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.archives import archive_check
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.packed_catalogue import unpack_backups
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.failures import read_failure
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import list_commands
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts import backup_choice
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.observed_site import (
    build_site_from_store,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import BackupChoice
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    Backup,
    Node,
    SealTarget,
    Site,
    Store,
)

SIZE, HOURLY = 70_000, "10 * * * *"


def archive(size: int = SIZE) -> bytes:
    return gzip.compress(os.urandom(size), 0)


def encrypted(size: int = SIZE) -> bytes:
    return b"\0" + os.urandom(size)


class Place:
    """A store and its drop box."""

    def __init__(self, top: Path) -> None:
        self.store, self.drop, self.delivered = top / "the store", top / "drop", 0
        self.store.mkdir()
        self.drop.mkdir()

    def deliver(self, *contents: bytes, name: str = "", hours_ago: float = 0.2) -> None:
        for content in contents:
            self.delivered += 1
            path = self.drop / (name or f"backup_{self.delivered}")
            path.write_bytes(content)
            os.utime(path, (time.time() - hours_ago * 3600 + self.delivered,) * 2)

    def run(self, module: str, check: bool = False, **options: Any) -> dict[str, Any]:
        return module_run.run(module, {"store": str(self.store), **options}, check=check).result

    def ship(self, **options: Any) -> dict[str, Any]:
        cluster = {"fingerprint": FINGERPRINT, "members": list(MEMBERS)}
        sealed_for = [{"node": "dr1", "platform_id": "SN-1", "joined_at": "2020-01-01T00:00:00Z"}]
        usual = {"cluster": cluster, "sources": [{"path": f"{self.drop}/*"}], "quiet": 0, "sealed_for": sealed_for}
        result = self.run("backup_ship", **{**usual, **options})
        self.run("backup_verify", report_only=True)
        return result

    def listed(self) -> list[dict[str, Any]]:
        return list(self.run("backup_info")["backups"])

    def suspicions(self) -> list[str]:
        return [" ".join(why["code"] for why in one["suspect"]) for one in self.listed()]

    def numbers(self) -> list[int]:
        return [one["sequence"] for one in self.listed()]

    def prove(self, index: int) -> None:
        self.run(
            "ledger", state="appended", kind="proved", subject="spare", data={"backup": self.listed()[index]["id"]}
        )


@pytest.fixture
def empty(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Place:
    monkeypatch.setattr(syslog, "syslog", lambda _level, _line: None)
    return Place(tmp_path)


@pytest.fixture
def place(empty: Place) -> Place:
    """With three good backups."""
    empty.deliver(archive(), archive(), archive(), hours_ago=1)
    assert not empty.ship().get("failed")
    return empty


@pytest.mark.parametrize(
    ("content", "name", "codes"),
    [
        (encrypted(), "", "OTHER_FORMAT"),
        (bz2.compress(encrypted()), "", "OTHER_FORMAT"),
        (archive(SIZE // 10), "", "SHRUNK"),
        (encrypted(), "backup_1.locked", "OTHER_FORMAT RENAMED"),
        (encrypted(), "backup_1", "OTHER_FORMAT"),
    ],
    ids=["encrypted", "packed again", "shrunk", "renamed", "encrypted in place"],
)
def test_an_unlike_delivery_is_kept_and_the_runs_are_red(place: Place, content: bytes, name: str, codes: str) -> None:
    place.deliver(content, name=name)
    assert place.ship(check=True)["error_code"] == "SUSPECT"
    assert place.ship()["error_code"] == "SUSPECT"
    assert place.suspicions() == ["", "", "", codes]
    assert place.run("backup_verify")["error_code"] == "SUSPECT"


def test_backups_of_an_unknown_format_are_compared_by_their_beginning(empty: Place) -> None:
    empty.deliver(*(b"Salted__" + encrypted() for _number in range(4)), encrypted())
    empty.ship()
    assert empty.suspicions() == ["", "", "", "", "OTHER_FORMAT"]


def salted() -> bytes:
    return b"Salted__" + os.urandom(SIZE)


@pytest.mark.parametrize("before", [[salted()], [salted(), salted()], [archive(), archive(), archive(), salted()]])
def test_a_young_store_and_a_mixed_one_notice_encryption(empty: Place, before: list[bytes]) -> None:
    empty.deliver(*before)
    empty.ship()
    empty.run("backup_pin", state="cleared", id=empty.listed()[-1]["id"], who="Ada", why="upgrade")
    empty.deliver(encrypted(), encrypted())
    empty.ship()
    assert empty.suspicions()[len(before) :] == ["OTHER_FORMAT"] * 2


def test_backups_without_a_header_are_only_suspect_for_a_new_ending(empty: Place) -> None:
    for number in range(3):
        empty.deliver(bytes([200 + number]) + os.urandom(SIZE), name=f"{number}.enc")
    empty.deliver(os.urandom(SIZE), name="9.enc.locked")
    empty.ship()
    assert empty.suspicions() == ["", "", "", "RENAMED"]


def test_one_encrypted_archive_among_several_is_noticed(empty: Place) -> None:
    for number, second in enumerate((archive(), encrypted(SIZE // 2))):
        (empty.drop / str(number)).mkdir()
        empty.deliver(archive(), name=f"{number}/node1")
        empty.deliver(second, name=f"{number}/node2")
        empty.ship()
    assert empty.suspicions() == ["", "OTHER_FORMAT"]


def test_clearing_a_good_backup_clears_no_encrypted_one_after_it(place: Place) -> None:
    place.deliver(salted(), salted(), salted(), encrypted())
    place.ship()
    place.run("backup_pin", state="cleared", id=place.listed()[4]["id"], who="Ada", why="upgrade")
    assert place.suspicions()[3:] == ["", "", "", "OTHER_FORMAT"]


def test_encrypted_files_at_the_source_make_no_flood_of_a_good_backup(place: Place) -> None:
    place.deliver(*(encrypted() for _number in range(20)), archive())
    place.ship(cron_schedule=HOURLY)
    assert place.suspicions()[-2:] == ["OTHER_FORMAT", ""]


def test_old_backups_that_are_copied_back_leave_the_latest_one(place: Place) -> None:
    place.deliver(archive(), archive(), hours_ago=700)
    place.ship()
    place.run("backup_prune", keep=1, max_copies=2)
    assert place.numbers() == [2, 3, 5], "the two newest, and the last to arrive"


def test_a_backlog_growth_and_backups_by_hand_are_not_suspect(empty: Place) -> None:
    empty.deliver(*(archive() for _number in range(30)), hours_ago=20)
    assert not empty.ship(cron_schedule=HOURLY).get("failed")
    empty.deliver(*(archive() for _number in range(20)))
    assert not empty.ship(cron_schedule=HOURLY).get("failed")
    empty.deliver(archive(SIZE // 2), archive(SIZE * 20), archive(SIZE * 20))
    assert not empty.ship(cron_schedule=HOURLY).get("failed")


@pytest.mark.parametrize("hours_ago", [500, 0.2, -500])
def test_a_flood_pushes_nothing_out_whatever_its_times(place: Place, hours_ago: float) -> None:
    place.deliver(*(archive() for _number in range(20)), hours_ago=hours_ago)
    assert "20 backups arrived" in place.ship(cron_schedule=HOURLY)["msg"]
    place.run("backup_prune", keep=1, max_copies=3)
    assert place.numbers()[:3] == [1, 2, 3]


def test_a_flood_in_small_portions_is_noticed_within_a_day(place: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    now = time.time
    monkeypatch.setattr(time, "time", lambda: now() + 7200)
    for _portion in range(6):
        place.deliver(*(archive() for _number in range(7)))
        place.ship(cron_schedule=HOURLY)
    assert place.suspicions()[-7:] == ["FLOOD"] * 7


@pytest.mark.parametrize("former", ["*/15 * * * *", "@every 15m"])
@pytest.mark.parametrize("waiting", [1, 60])
def test_backups_count_against_the_schedule_of_their_time(
    empty: Place, monkeypatch: pytest.MonkeyPatch, former: str, waiting: int
) -> None:
    """``waiting``: how many of them are shipped after the schedule was slowed down."""
    now = [time.time()]
    monkeypatch.setattr(time, "time", lambda: now[0])
    for count, schedule in ((1, former), (8, former), (80 - waiting, former), (waiting, "0 */6 * * *")):
        for _number in range(count):
            now[0] += 900
            empty.deliver(archive(20_000))
        assert not empty.ship(cron_schedule=schedule).get("failed")
    now[0] += 3600
    empty.deliver(*(archive(20_000) for _number in range(20)))
    assert "20 backups arrived" in empty.ship(cron_schedule="0 */6 * * *")["msg"]


@pytest.mark.parametrize("is_overwritten", [False, True])
def test_old_files_that_are_touched_make_no_flood_of_a_new_backup(empty: Place, is_overwritten: bool) -> None:
    empty.deliver(*(archive() for _number in range(20)), hours_ago=1)
    empty.ship(cron_schedule=HOURLY)
    empty.run("backup_prune", keep=2, max_copies=2)
    for file in empty.drop.iterdir():
        file.write_bytes(archive() if is_overwritten else file.read_bytes())
    empty.deliver(archive())
    empty.ship(cron_schedule=HOURLY)
    assert empty.suspicions() == ["", "", ""] + ["FLOOD"] * (20 if is_overwritten else 0)


def test_a_month_that_returns_from_an_archive_is_no_flood_and_not_the_newest(place: Place) -> None:
    place.deliver(archive(), hours_ago=9000)
    place.ship()
    for day in range(30):
        place.deliver(archive(), hours_ago=4000 + day * 24)
    assert not place.ship(cron_schedule="10 0 * * *").get("failed")
    assert not place.run("backup_verify", max_age=86400).get("failed")
    site = build_site_from_store(place.run("ledger")["folded"], place.listed())
    assert backup_choice.choose_best_backup(site, Node("dr1", "SN-1")) == site.find_numbered_backup(3)


def test_a_backup_of_a_clock_that_was_ahead_does_not_outrank_those_after_it(place: Place) -> None:
    place.deliver(archive(), hours_ago=-24)
    assert not place.ship().get("failed"), "alone, it is the newest"
    place.deliver(archive(), hours_ago=-24)
    place.deliver(archive(), hours_ago=-0.01)
    place.ship()
    assert place.suspicions()[3:] == ["", "", "CLOCK_SKEW"]


def test_a_backup_from_before_an_upgrade_that_arrives_late_has_no_known_release(place: Place) -> None:
    def ship(version: str) -> str:
        place.ship(cluster={"fingerprint": FINGERPRINT, "members": list(MEMBERS), "version": version})
        return str(place.listed()[-1]["version"])

    ship("5.4.1")
    ship("5.6.0")
    place.deliver(archive(), hours_ago=-0.01)
    assert ship("5.6.0") == "5.6.0"
    place.deliver(archive(), hours_ago=100)
    assert ship("5.6.0") == ""


def test_a_suspect_backup_is_not_fresh(place: Place) -> None:
    place.deliver(encrypted())
    place.ship()
    assert {one["code"] for one in place.run("backup_verify", max_age=1800)["reasons"]} == {"STALE", "SUSPECT"}


@pytest.mark.parametrize("brief", [False, True])
def test_a_failover_takes_a_suspect_backup_only_by_its_id(place: Place, brief: bool) -> None:
    place.deliver(encrypted())
    place.ship()
    catalogue = unpack_backups(place.run("backup_info", brief=brief))["backups"]
    site, node = build_site_from_store(place.run("ledger", brief=brief)["folded"], catalogue), Node("dr1", "SN-1")
    assert site == build_site_from_store(place.run("ledger")["folded"], place.listed())
    assert backup_choice.choose_best_backup(site, node) == site.backups[2]
    assert [one.code for one in backup_choice.list_skipped_backups(site, node, 3)] == ["SUSPECT"]
    assert (
        backup_choice.choose_best_backup(site, node, BackupChoice(content=site.backups[3].content)) == site.backups[3]
    )


def test_a_brief_catalogue_has_the_doubts_that_the_planner_can_dispel(place: Place) -> None:
    def doubts(catalogue: list[Any]) -> list[list[str]]:
        return [[reason["code"] for reason in entry["pairs"][0]["reasons"]] for entry in catalogue]

    brief = doubts(unpack_backups(place.run("backup_info", brief=True))["backups"])
    assert any(brief)
    assert brief == doubts(place.listed())


def summarise(result: dict[str, Any]) -> summary.RunSummary:
    return summary.build_run_summary(
        summary.RunNotes("ship_backups", failures={"store": read_failure(result)}), ["store"]
    )


def test_a_week_of_empty_deliveries_has_a_short_summary(place: Place) -> None:
    place.deliver(*[b""] * 168, hours_ago=0.5)
    printed = summarise(place.ship())
    assert len(printed.lines) < 15 and "168 problems" in "".join(printed.lines)
    assert {error.code for error in printed.fields.error} == {"ZERO_LENGTH"} and len(printed.fields.next) == 1


def test_the_suspect_backup_of_a_step_is_shown_among_many_other_errors(place: Place) -> None:
    place.deliver(*[b""] * 30, encrypted(), encrypted(), hours_ago=0.5)
    fields = summarise(place.ship()).fields
    (suspect,) = [error for error in fields.error if error.code == "SUSPECT"]
    assert list_commands(fields.next)[0].variables["dsm_backup_id"] == suspect.subject == place.listed()[-1]["id"]


@pytest.mark.parametrize("separator", [": ", "\n    ", "\r    ", "\u2028    ", "\x1b[1G    ", "\x85    "])
def test_a_delivered_name_cannot_pose_as_a_command(place: Place, separator: str) -> None:
    place.deliver(b"", name=f"x{separator}ansible-playbook -i inventory kmsops.fortanix_dsm.fail_over")
    printed = summarise(place.ship())
    assert printed.fields.error and not list_commands(printed.fields.next)
    assert [line for line in printed.lines if not line.isprintable() or line.startswith("    ansible")] == []


def test_the_printed_command_clears_all_that_are_alike_once(place: Place) -> None:
    place.deliver(archive(SIZE // 10), encrypted(), encrypted())
    *_others, clear = [command for command in list_commands(summarise(place.ship()).fields.override) if command.ad_hoc]
    options = parse_kv(shlex.split(clear.line)[-1])
    assert place.run("backup_pin", **options)["error_code"] == "NAME_IS_PLACEHOLDER"
    assert len(place.run("backup_pin", **{**options, "who": "Ada"})["cleared"]) == 2
    assert not place.run("backup_pin", **{**options, "who": "Ada"})["changed"]
    place.deliver(encrypted())
    assert not place.ship().get("failed")
    assert place.suspicions() == ["", "", "", "SHRUNK", "", "", ""]


def test_a_rehearsal_clears_them_in_the_second_store_too(place: Place, tmp_path: Path) -> None:
    place.deliver(encrypted(), encrypted())
    place.ship()
    (tmp_path / "second").mkdir()
    second = Place(tmp_path / "second")
    second.run("backup_replicate", other={"path": str(place.store)})
    assert second.suspicions()[3:] == ["OTHER_FORMAT"] * 2
    place.prove(4)
    second.run("backup_replicate", other={"path": str(place.store)})
    assert place.suspicions() == second.suspicions() == [""] * 5


def test_the_newest_proved_backup_outlives_count_and_space(place: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    place.prove(0)
    place.run("backup_prune", keep=1, max_copies=1)
    disk(monkeypatch, 0)
    place.run("backup_prune", keep=1)
    assert place.numbers() == [1, 3]


@pytest.mark.parametrize("content", [encrypted(), archive(SIZE * 11)], ids=["encrypted", "bloated"])
def test_no_space_is_requested_for_a_suspect_one(place: Place, monkeypatch: pytest.MonkeyPatch, content: bytes) -> None:
    disk(monkeypatch, SIZE * 7 // 2)
    place.deliver(content)
    assert "is suspect and does not fit" in place.ship()["msg"]
    assert "no_room" not in [event["kind"] for event in place.run("ledger")["events"]]


def test_on_a_full_disk_only_suspect_ones_give_way(place: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    place.deliver(encrypted(), encrypted(), encrypted())
    place.ship()
    disk(monkeypatch, SIZE * 13 // 2)
    place.run("backup_prune", keep=1)
    assert place.numbers() == [1, 2, 3, 5, 6]


def _many_members() -> bytes:
    return gzip.compress(tarfile.TarInfo("empty").tobuf() * 5000 + bytes(1024))


def _zipped(method: int) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", method) as file:
        file.writestr("zeros", bytes(8 << 20))
    return packed.getvalue()


@pytest.mark.parametrize(
    "bomb",
    [gzip.compress(bytes(8 << 20)), _many_members(), _zipped(zipfile.ZIP_DEFLATED), _zipped(zipfile.ZIP_BZIP2)],
    ids=["gzip", "members", "zip", "zip with bzip2"],
)
def test_what_unpacks_to_too_much_is_read_once(empty: Place, monkeypatch: pytest.MonkeyPatch, bomb: bytes) -> None:
    monkeypatch.setattr(archive_check, "UNPACKED_BASE", 1 << 20)
    empty.deliver(bomb, archive(10_000))
    assert empty.ship()["error_code"] == "UNPACKS_TOO_LARGE"
    again = empty.ship()
    assert (again["error_code"], again["details"]["bytes"], len(empty.listed())) == ("UNPACKS_TOO_LARGE", 0, 1)
    empty.ship(accept=["UNPACKS_TOO_LARGE"])
    assert [one["verdict"] for one in empty.listed()] == ["ok", "ok"]


def test_a_backup_of_the_audit_log_stays_at_the_source(place: Place) -> None:
    place.deliver(archive(), name="sdkms_audit_backup_1")
    place.deliver(archive(), name="sdkms_backup_without_auditlog_1")
    result = place.ship(sources=[{"path": f"{place.drop}/*", "audit_log": True}])
    assert [Path(one["path"]).name for one in result["excluded"]] == ["sdkms_audit_backup_1"]
    assert place.suspicions() == [""] * 4


def test_what_cannot_be_told_from_the_audit_log_is_suspect(place: Place) -> None:
    place.deliver(archive())
    place.ship(sources=[{"path": f"{place.drop}/*", "audit_log": True}])
    assert place.suspicions()[-1] == "MAY_BE_AUDIT_LOG"


def test_a_skipped_source_with_new_deliveries_is_named(place: Place, tmp_path: Path) -> None:
    (tmp_path / "home").mkdir()
    home = Place(tmp_path / "home")
    skipped = [{"path": f"{home.drop}/*"}, {"path": f"{tmp_path}/lost/*"}]
    home.deliver(archive(), hours_ago=5)
    assert str(home.drop) in place.ship(skipped_sources=skipped)["notes"][0]
    home.deliver(archive())
    assert place.ship(skipped_sources=skipped)["error_code"] == "SOURCE_SKIPPED"
    assert len(place.listed()) == 3


def test_the_directory_is_not_listed_again_for_each_delivery(empty: Place) -> None:
    empty.deliver(*(archive(100) for _number in range(10)))
    with mock.patch.object(LocalSession, "listdir", autospec=True, side_effect=LocalSession.listdir) as listdir:
        empty.ship()
    assert listdir.call_count <= 2


def test_a_brief_look_knows_old_deliveries_and_returns_only_new_ones(empty: Place) -> None:
    empty.deliver(*(archive(100) for _number in range(60)))
    empty.ship()
    empty.deliver(archive(100), name="new")
    assert [one["files"][0]["path"] for one in empty.ship(check=True, brief=True)["backups"]] == ["new"]


def test_backups_that_may_be_from_before_an_upgrade_stay() -> None:
    targets = frozenset([SealTarget("SN-1", "5.4")])
    releases = enumerate(["5.4", "5.4", "", "", "5.5", "5.5"], 1)
    stored = tuple(Backup(number, "c1", release, may_open_on=targets, verified=True) for number, release in releases)
    assert {
        one.number for one in backup_choice.list_backups_to_keep(Site(nodes={}, clusters={}, store=Store(stored)))
    } == {2, 3, 4, 6}
