# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``backup_config`` edits and applies two blocks of a file, can be interrupted, and never shows a secret."""

from __future__ import annotations

import stat
from pathlib import Path
from typing import Any

import pytest
import yaml
from module_run import Answer
from worlds import BackupConfig

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import OperationResult

PASSWORD = BackupConfig.password
OTHER = "correct-horse-battery"
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import backup_config_rules

SCP = BackupConfig.scp
BACKUP = BackupConfig.backup
REST = BackupConfig.rest
AUDIT = {**BACKUP, "scp": {**BACKUP["scp"], "path": "/home/audit"}}


class Node(BackupConfig):
    def files(self) -> dict[str, bytes]:
        return {str(one.relative_to(self.root)): one.read_bytes() for one in self.root.rglob("*") if one.is_file()}


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Node:
    return Node(tmp_path, monkeypatch)


def codes(answer: Answer) -> list[str]:
    assert answer.failed, answer.text
    return [one["code"] for one in answer.result["reasons"]]


def test_writes_applies_and_is_quiet_afterwards(node: Node) -> None:
    before = node.files()
    planned = node.call(check=True).result
    assert node.files() == before and node.operations.started == []
    done = node.call().result
    assert (planned["changed"], planned["before"], planned["after"]) == (True, done["before"], done["after"])
    assert done["changed"] and done["applied"] and done["diff"] == {"before": done["before"], "after": done["after"]}
    assert yaml.safe_load(node.path.read_text()) == {"cluster": {"name": "acme"}, "backup": BACKUP}
    assert node.path.read_text().startswith(REST)
    assert Path(done["previous"]).read_text() == REST
    assert node.taken_up == [node.path.read_text()]
    for path in (node.path, Path(done["previous"])):
        assert stat.S_IMODE(path.stat().st_mode) == 0o600
    again = node.call().result
    assert again["changed"] is False and again["before"] == again["after"] and len(node.taken_up) == 1


def test_a_password_is_shown_nowhere_and_its_change_is(node: Node) -> None:
    first = node.call()
    second = node.call(backup={**BACKUP, "scp": {"password": OTHER}})
    third = node.call(backup={"secret_settings": {"s3": {"secret_access_key": "Zm9vYmFyYmF6"}}})
    for answer in (first, second, third):
        assert not any(secret in answer.text for secret in (PASSWORD, OTHER, "Zm9vYmFyYmF6"))
    assert second.result["changed"]
    assert second.result["before"]["backup"]["scp"]["password"] == "(hidden)"
    assert second.result["after"]["backup"]["scp"]["password"] == "(hidden, new)"
    assert third.result["after"]["backup"]["s3"] == {"secret_access_key": "(hidden, new)"}


@pytest.mark.parametrize(
    "lines",
    [
        '  azure:\n    connection_string: "AccountName=acme;AccountKey=canary-41"',
        "  pwd: canary-41",
        "  keys:\n    - canary-41",
        "  s3:\n    path: canary-41",
        "  backup_mode:\n    other: canary-41",
        '  backup_mode: "https://acme.example.test/b?sp=rwl&sig=canary-41"',
        *(
            f'  scp:\n    server_ip: "{server}"\n    authmode: key\n    username: u\n    path: "{path}"'
            for server, path in (
                ("sftp://u:a/canary-41@host", "/b"),
                ("u:p@canary-41@host", "/b"),
                ("host", "/b?canary-41"),
                ("host", "Name=acme;Key=canary-41"),
            )
        ),
    ],
)
def test_only_known_keys_are_shown_and_no_secret_in_them(node: Node, lines: str) -> None:
    node.path.write_text(f"{REST}backup:\n  cron_schedule: '5 * * * *'\n{lines}\n")
    node.path.chmod(0o600)
    answer = node.call(backup={"cron_schedule": "0 0 ? * *"})
    assert answer.result["after"]["backup"]["cron_schedule"] == "0 0 ? * *"
    assert "canary-41" not in answer.text
    block = yaml.safe_load(node.path.read_text())["backup"]
    assert any("canary-41" in value for value in backup_config_rules.list_values_to_hide(block))


def test_output_of_the_command_is_redacted(node: Node) -> None:
    node.operations.ends["apply-config"] = 3
    node.operations.effect = None
    answer = node.call(apply_argv=["apply-config", "{config}", PASSWORD])
    assert answer.failed and answer.result["error_code"] == "APPLY_FAILED"
    assert PASSWORD not in answer.text


def test_what_no_option_names_stays(node: Node) -> None:
    node.path.write_text(REST + "backup:\n  cron_schedule: '5 * * * *'\n  retention: 42\n")
    answer = node.call(backup={"cron_schedule": "10 * * * *", "settings": {"s3": {"bucket": "b"}}}).result
    written = yaml.safe_load(node.path.read_text())["backup"]
    assert written == {"cron_schedule": "10 * * * *", "retention": 42, "s3": {"bucket": "b"}}
    assert answer["after"]["backup"] == {**written, "retention": "(hidden)", "s3": {"bucket": "(hidden, new)"}}
    removed = node.call(backup={"remove": ["s3", "retention"]}).result
    assert removed["after"]["backup"] == {"cron_schedule": "10 * * * *"}
    gone = node.call(backup={"state": "absent"}).result
    assert gone["after"]["backup"] is None and node.path.read_text() == REST


def test_a_missing_template_is_an_error_before_anything_is_written(node: Node) -> None:
    before = node.files()
    answer = node.call(apply_argv=None)
    assert answer.failed and answer.result["error_code"] == "TEMPLATE_MISSING"
    assert "Backup and Restore Using SCP" in answer.result["remedy"]
    assert node.files() == before
    assert node.call(apply_argv=None, apply=False).result["applied"] is False
    assert node.call(apply_argv=None).result["changed"] is False


def test_a_schedule_with_a_time_zone_is_possible_where_kubernetes_takes_it(node: Node) -> None:
    """Kubernetes 1.29, which is in DSM 4.31, and newer releases refuse a time zone in a schedule."""
    backup = {**BACKUP, "cron_schedule": "CRON_TZ=Europe/Paris 10 2 * * *"}
    assert node.call(backup=backup, dsm_version="4.23.1").result["changed"]
    assert node.call(backup=backup, accept=["CRON_TIME_ZONE"]).result["changed"] is False
    assert codes(node.call(backup=backup, accept=["CRON_TIME_ZONE"], dsm_version="5.2.1")) == ["CRON_TIME_ZONE"]


def test_an_unknown_placeholder_is_refused(node: Node) -> None:
    assert node.call(apply_argv=["apply", "{password}"]).result["error_code"] == "TEMPLATE_PLACEHOLDER"


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"backup": {**BACKUP, "cron_schedule": "10 * * *"}}, "CRON_INVALID"),
        ({"backup": {"backup_mode": "snapshot"}}, "CRON_INVALID"),
        ({"backup": {**BACKUP, "scp": {"server_ip": "192.0.2.50"}}}, "SCP_INCOMPLETE"),
        ({"backup": {**BACKUP, "exclude_auditlog": False}, "dsm_version": "3.26.1"}, "VERSION_TOO_OLD"),
        ({"audit_backup": AUDIT, "dsm_version": "3.15"}, "VERSION_TOO_OLD"),
        (
            {"backup": {**BACKUP, "scp": {**SCP, "authmode": "password"}}, "dsm_version": "4.5.9"},
            "VERSION_TOO_OLD",
        ),
        ({"backup": {**BACKUP, "settings": {"exclude_auditlog": "maybe"}}}, "EXCLUDE_INVALID"),
        ({"backup": {**BACKUP, "cron_schedule": "CRON_TZ=Europe/Paris 10 2 * * *"}}, "CRON_TIME_ZONE"),
        ({"audit_backup": {**AUDIT, "cron_schedule": "TZ=UTC @daily"}, "dsm_version": "4.31.2"}, "CRON_TIME_ZONE"),
    ],
)
def test_lint_refuses_and_changes_nothing(node: Node, options: dict[str, Any], code: str) -> None:
    before = node.files()
    assert codes(node.call(**options)) == [code]
    assert node.files() == before


def test_all_reasons_come_at_once_and_soft_ones_can_be_accepted(node: Node) -> None:
    wrong = {"cron_schedule": "x", "exclude_auditlog": True, "scp": {"path": "/b"}}
    assert sorted(codes(node.call(backup=wrong))) == ["AUDIT_LOG_LOST", "CRON_INVALID", "SCP_INCOMPLETE"]
    done = node.call(backup={**BACKUP, "exclude_auditlog": True}, accept=["AUDIT_LOG_LOST"]).result
    assert [one["code"] for one in done["accepted"]] == ["AUDIT_LOG_LOST"]
    assert sorted(codes(node.call(backup=wrong, accept=["CRON_INVALID", "SCP_INCOMPLETE", "AUDIT_LOG_LOST"]))) == [
        "CRON_INVALID"
    ]


def test_versions_that_are_new_enough_or_unknown_pass(node: Node) -> None:
    full = {**BACKUP, "exclude_auditlog": True, "scp": {**SCP, "authmode": "password"}}
    assert not node.call(check=True, backup=full, audit_backup=AUDIT, dsm_version="5.4.2031-standin").failed
    assert not node.call(check=True, backup=full, audit_backup=AUDIT).failed


def test_a_password_that_others_can_read_is_refused_and_put_right_when_accepted(node: Node) -> None:
    node.call()
    node.path.chmod(0o644)
    assert codes(node.call()) == ["PASSWORD_EXPOSED"]
    put_right = node.call(accept=["PASSWORD_EXPOSED"]).result
    assert put_right["changed"] and (put_right["before"]["mode"], put_right["after"]["mode"]) == ("0644", "0600")
    assert stat.S_IMODE(node.path.stat().st_mode) == 0o600
    assert node.call().result["changed"] is False


@pytest.mark.parametrize("apply", [True, False])
@pytest.mark.parametrize(
    "text",
    [
        "",
        "\n \n",
        "# DSM cluster fra-prod\n",
        "---\n",
        "\ufeff--- # fra-prod\n\n",
        "backup:\n  cron_schedule: '10 * * * *'\n",
        "# fra-prod\nbackup:\nauditBackup:\n  cron_schedule: '5 * * * *'\n",
    ],
)
def test_a_file_that_lost_the_settings_of_the_cluster_reaches_no_cluster(node: Node, text: str, apply: bool) -> None:
    node.path.write_text(text)
    before = node.files()
    for options in ({}, {"check": True}, {"backup": {"state": "absent"}}, {"accept": ["CONFIG_EMPTIED"]}):
        answer = node.call(apply=apply, **options)
        assert codes(answer) == ["CONFIG_EMPTIED"]
        assert "another cluster member" in answer.result["remedy"] + str(answer.result["reasons"])
    assert node.files() == before and node.operations.started == []


def test_a_file_that_was_emptied_between_writing_and_applying_is_not_applied(node: Node) -> None:
    node.operations.ends["apply-config"] = 1
    assert node.call().result["error_code"] == "APPLY_FAILED"
    node.operations.ends.clear()
    node.taken_up.clear()
    node.path.write_text("")
    assert codes(node.call()) == ["CONFIG_EMPTIED"] and node.taken_up == []


def test_a_missing_file_and_one_that_is_no_text(node: Node) -> None:
    node.path.write_bytes(b"\xff\xfe\x00")
    assert node.call().result["error_code"] == "CONFIG_UNREADABLE"
    for data, why in (
        (REST.encode("utf-16"), "UTF-16"),
        (REST.encode("utf-16-le"), "UTF-16"),
        (REST.encode() + "a: 1\nb: \u00fc\n".encode("cp1252"), f"line {REST.count(chr(10)) + 2} "),
        (b"a: 'x #\xfc'\n", "line 1 "),
    ):
        node.path.write_bytes(data)
        answer = node.call().result
        assert answer["error_code"] == "CONFIG_UNREADABLE" and why in answer["msg"] and "UTF-8" in answer["remedy"]
    node.path.unlink()
    assert node.call().result["error_code"] == "CONFIG_MISSING"


@pytest.mark.parametrize("encoding", ["utf-8-sig", "cp1252", "cp850"])
@pytest.mark.parametrize("ending", ["\n", "\r\n"])
def test_comments_keep_their_bytes(node: Node, encoding: str, ending: str) -> None:
    data = f"# l'\u00e9t\u00e9\n{REST}site: 1  # Z\u00fcrich\n".replace("\n", ending).encode(encoding)
    node.path.write_bytes(data)
    assert not node.call().failed
    assert node.path.read_bytes().startswith(data + b"backup:")
    assert node.path.with_name(f"{node.path.name}.previous").read_bytes() == data


def test_a_symbolic_link_is_followed(node: Node) -> None:
    real = node.path.with_name("real.yaml")
    node.path.rename(real)
    node.path.symlink_to(real)
    node.call()
    assert node.path.is_symlink() and "backup:" in real.read_text()


@pytest.mark.parametrize("moment", ["before the file", "before the command", "in the command"])
def test_a_kill_anywhere_is_made_good_by_the_next_run(node: Node, moment: str, monkeypatch: pytest.MonkeyPatch) -> None:
    from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.config import config_file

    class Killed(BaseException):
        pass

    def kill(*_unused: Any, **_more: Any) -> None:
        raise Killed

    replace, start = config_file.ConfigFile.replace, node.operations.start_or_attach
    if moment == "before the file":
        monkeypatch.setattr(config_file.ConfigFile, "replace", kill)
    elif moment == "before the command":
        monkeypatch.setattr(node.operations, "start_or_attach", kill)
    else:
        node.operations.effect = kill
    with pytest.raises(Killed):
        node.call()
    monkeypatch.setattr(config_file.ConfigFile, "replace", replace)
    monkeypatch.setattr(node.operations, "start_or_attach", start)
    node.operations.effect = node.effect
    planned = node.call(check=True).result
    done = node.call().result
    assert planned["changed"] and done["changed"] and done["applied"]
    assert node.taken_up == [node.path.read_text()]
    assert node.call().result["changed"] is False


def test_a_command_that_failed_is_run_again(node: Node) -> None:
    node.operations.ends["apply-config"] = 1
    assert node.call().result["error_code"] == "APPLY_FAILED"
    node.operations.ends.clear()
    again = node.call().result
    assert again["changed"] and again["before"]["applied"] is False and again["after"]["applied"] is True
    assert node.call().result["changed"] is False


def test_a_command_of_an_earlier_text_does_not_count_for_this_one(node: Node) -> None:
    long_ago = "2020-01-01T00:00:00Z"
    node.operations.records["apply-config"] = OperationResult(None, "", long_ago, True, 1.0, True)
    assert node.call().result["changed"]
    assert node.taken_up == [node.path.read_text()]


def test_the_other_settings_can_be_compared_and_no_password_be_tried(node: Node) -> None:
    def settings(text: str) -> Any:
        node.path.write_text(text)
        return node.call(apply=False, check=True).result["settings"]

    first = settings("cluster:\n  name: acme\n  admin_password: one\nntp: a\n")
    assert settings("# new\nntp: a\ncluster:\n  name: acme  \n\n  admin_password: two\nbackup:\n  x: 1\n") == first
    other = settings("cluster:\n  name: other\nntp: a\n")
    assert (other["ntp"], other["cluster"] != first["cluster"]) == (first["ntp"], True)


def test_a_file_that_was_written_and_not_applied_is_told_also_where_nothing_is_applied(node: Node) -> None:
    node.operations.ends["apply-config"] = 1
    node.call()
    seen = node.call(apply=False, check=True).result
    assert (seen["before"]["applied"], seen["changed"]) == (False, False)


@pytest.mark.parametrize(("below", "refused"), [("", True), ("/", True), ("/audit", True), ("-audit", False)])
def test_audit_backups_among_the_backups_are_refused(node: Node, below: str, refused: bool) -> None:
    audit = {**BACKUP, "scp": {**BACKUP["scp"], "path": BACKUP["scp"]["path"] + below}}
    answer = node.call(check=True, audit_backup=audit)
    assert answer.result.get("error_code") == ("AUDIT_AMONG_BACKUPS" if refused else None)
    assert not node.call(check=True, audit_backup=audit, accept=["AUDIT_AMONG_BACKUPS"]).failed
