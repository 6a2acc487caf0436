# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the decisions of the roles for the store, evaluated by Ansible."""

from __future__ import annotations

import hashlib
import re
import time

import pytest
from job_tasks import PlainTask
from many_backups import Filler
from named_certificates import issue

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.deletion import source_cleaning
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.shipping import (
    delivery_listing,
    shipment_report,
    transfer_plan,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.shipping.shipment import (
    Shipment,
    write_shipment,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping.escrow_plan import (
    Escrow,
    check_escrow,
    describe_parts,
)

LANDING = {"name": "landing", "address": "192.0.2.50", "user": "dsmbackup", "path": "/b/*"}


@pytest.mark.usefixtures("own_records")
def test_the_jobs_of_a_shipment_pass_on_what_the_hosts_have_answered():
    """One source could not compute hashes this time, and the module has refused a backup."""
    new = {"id": "1", "already": False, "published": True, "bytes": 7, "pairs": [{"node": "dr1", "kind": "golden"}]}
    file = {"path": "x", "source_path": "/b/x", "size": 7, "mtime": 1700000000}
    at = "[192.0.2.50]:2201"
    managed = [{"name": "landing", "address": address} for address in (at, "192.0.2.51")]
    listed = {**new, "place": at, "source": {"host": "192.0.2.50", "path": "/b/x", "key": "k"}, "files": [file]}
    shipment = Shipment(
        store="store",
        wants_checksums=True,
        sources=[{"host": "192.0.2.50", "port": 2201}, {"path": "/local/*"}],
        addresses=[{"address": "192.0.2.50", "port": 2201}, {}],
        managed=managed,
        listing={"backups": [listed]},
        has_waited=True,
        checksums=[{"source": managed[0], "hashes": {"/b/x": "0" * 64}}, {"source": managed[1], "msg": "no Python"}],
    )
    assert shipment.plan_checksums()["files"] == {at: [{"path": "/b/x", "size": 7, "mtime": 1700000000}]}
    task = PlainTask("backup_ship", {"backup_ship_golden_for": "dr1"})
    write_shipment(task, shipment)
    options = transfer_plan.plan_transfer(task, transfer_plan.TransferOptions()).values
    assert [source.get("hashes") for source in options["sources"]] == [{"/b/x": "0" * 64}, None]
    assert options["complete"] == ["k"] and [text.split(":")[0] for text in options["unhashed"]] == ["NO_SOURCE_HASH"]
    failed = {"failed": True, "msg": "no room", "details": {"backups": [new], "cluster_id": "c"}}
    report = shipment_report.report_transfer(task, shipment_report.TransferOutcome(failed)).values
    assert (report["verification"]["cluster_id"], report["verification"]["ids"], report["failures"]) == ("c", ["1"], [])
    without_golden = shipment_report.report_transfer(task, shipment_report.TransferOutcome({"backups": []})).values
    assert [reason["code"] for reason in without_golden["failures"]] == ["NOT_GOLDEN"]


def test_a_look_that_saw_nothing_is_another_one_than_none_at_all():
    seen = [{"place": "192.0.2.50", "path": "/b/*", "backups": {"/b/x": "0" * 64}}]
    cases = [
        ({}, {}, None),
        ({"at_sources": seen}, {"attached": True}, None),
        ({"at_sources": seen}, {"attached": False}, seen),
        ({"failed": True, "details": {"at_sources": seen}}, {}, seen),
        ({"failed": True, "details": {"at_sources": []}}, {}, []),
        ({"failed": True, "msg": "broken"}, {}, []),
        # The discarded backup may have been delivered after the list was made.
        ({"at_sources": seen}, {"attached": False, "discarded": ["2026-11-22T00:10:00Z"]}, []),
    ]
    for look, started, wanted in cases:
        shipment = Shipment(found_before=delivery_listing.read_deliveries(look) if look else None)
        assert delivery_listing.describe_new_backup(shipment, started).get("there_before") == wanted


@pytest.mark.usefixtures("own_records")
def test_the_transfer_does_not_wait_again_for_what_the_checksums_waited_for():
    task = PlainTask("backup_ship", {"backup_ship_wait": 3600, "dsm_backup_quiet": 60})
    assert [transfer_plan.choose_patience(task, Shipment(has_waited=one)) for one in (False, True)] == [3600, 120]


CLEANED = {
    "source_clean_store": "store",
    "dsm_source_clean_older_than": 604800,
    "dsm_source_clean_keep": 2,
    "source_clean_sources": [LANDING, {"path": "/local/*"}],
}
STRANGER = {"address": "192.0.2.51", "user": "x", "path": "/b/*"}
NOT_CLEANED = {
    "allowed": ({}, []),
    "nobody allowed it": ({"dsm_source_clean_older_than": 0}, ["CLEAN_NOT_ALLOWED"]),
    "no host of the inventory": (
        {"source_clean_sources": [LANDING, STRANGER, dict(LANDING, name="elsewhere")]},
        ["SOURCE_NOT_MANAGED"],
    ),
    "everything at once": (
        {"dsm_source_clean_older_than": 3599, "dsm_source_clean_keep": 0, "source_clean_sources": []},
        ["CLEAN_NOT_ALLOWED", "KEEP_NOTHING", "SOURCE_MISSING"],
    ),
}


@pytest.mark.usefixtures("own_records")
def test_nothing_goes_at_a_source_unless_it_was_allowed_and_only_below_its_directory():
    def plan(given):
        options = source_cleaning.CleaningOptions(given["source_clean_sources"], "store")
        return source_cleaning.plan_cleaning(PlainTask("source_clean", given), options).values

    for name, (changes, codes) in NOT_CLEANED.items():
        assert [reason["code"] for reason in plan({**CLEANED, **changes})["reasons"]] == codes, name
    assert plan(CLEANED)["places"] == [
        {"name": "landing", "host": "192.0.2.50", "root": "/b"},
        {"name": "store", "host": "", "root": "/local"},
    ]
    judged = [{"removed": [], "stays": [{"name": "/b/x", "reasons": [{"message": "it is 5 s old"}]}]}]
    told = source_cleaning.note_outcome(PlainTask("source_clean", CLEANED), source_cleaning.OutcomeOptions(judged))
    assert told.values["plan"] == ["nothing to delete", "kept: /b/x (it is 5 s old)"]


@pytest.mark.usefixtures("own_records")
@pytest.mark.parametrize(
    ("verdicts", "batches"),
    [
        ([("1", "ok", False), ("2", "ok", False)], [["1"]]),
        ([("1", "ok", True)], None),
        ([("1", "failed", False)], None),
        ([], None),
    ],
)
def test_only_a_matching_delivery_with_a_fully_verified_copy_goes(verdicts, batches):
    task = PlainTask("source_clean", CLEANED)
    source_cleaning.note_outcome(
        task, source_cleaning.OutcomeOptions([{"batches": [["1", "2"], ["3"]]}, {"removed": ["1"]}])
    )
    given = [dict(zip(("id", "verdict", "partial"), one, strict=True)) for one in verdicts]
    proof = source_cleaning.require_proof(task, source_cleaning.ProofOptions(given))
    assert (proof.values.get("batches"), bool(proof.refusals)) == (batches, batches is None)


def sha256(text):
    return hashlib.sha256(text.encode()).hexdigest()


CERTIFICATE, SECOND = issue("Ada", "CA"), issue("Bo", "CA")
KEY = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"
MADE_OF = f"config {'c' * 64} to {sha256(CERTIFICATE)}"
KEPT = {
    "members": ["dc1-n1"],
    "member": "dc1-n1",
    "directory": "/var/lib/kmsops/escrow",
    "recipient_files": {"officer.pem": CERTIFICATE},
    "has_config": True,
    "config_checksum": "c" * 64,
    "made_of": MADE_OF,
}
NO_CONFIG = {"recipient_files": {}, "member": ""}
BUNDLES = {
    "the bundle is current": ({}, [], True),
    "never made, or killed while it was made": ({"made_of": ""}, [], False),
    "the configuration changed": ({"config_checksum": "d" * 64}, [], False),
    "another person may open it": ({"recipient_files": {"officer.pem": CERTIFICATE, "second.pem": SECOND}}, [], False),
    "another person was added to the same file": (
        {"recipient_files": {"officer.pem": CERTIFICATE + SECOND}},
        [],
        False,
    ),
    "only a bundle of secrets": ({**NO_CONFIG, "bundle_path": "s", "bundle": "-----BEGIN CMS-----"}, [], None),
    "nothing is asked for": (NO_CONFIG, ["NOTHING_TO_ESCROW"], None),
    "no member, no bundle": (
        {"member": "", "has_config": False, "bundle_path": "s"},
        ["NO_HEALTHY_MEMBER", "BUNDLE_MISSING"],
        None,
    ),
    "everything at once": (
        {
            "has_config": False,
            "recipient_files": {"officer.pem": CERTIFICATE + KEY},
            "bundle_path": "s",
            "bundle": "in the clear",
        },
        ["CONFIG_MISSING", "RECIPIENT_INVALID", "NOT_ENCRYPTED"],
        None,
    ),
}


def test_a_bundle_is_made_when_it_must_be_and_never_in_the_clear():
    for name, (changes, codes, is_current) in BUNDLES.items():
        escrow = Escrow(**{**KEPT, **changes})
        assert [reason.code for reason in check_escrow(escrow)] == codes, name
        assert is_current in (None, escrow.is_current), name
    assert list(Escrow(**KEPT).certificates) == [f"/var/lib/kmsops/escrow/{sha256(CERTIFICATE)[:16]}.pem"]


FILES = {
    "two people": (CERTIFICATE + SECOND, [CERTIFICATE, SECOND]),
    "comments": (f"Ada\n{CERTIFICATE}\n# Bo\n{SECOND}# end", [CERTIFICATE, SECOND]),
    "saved on Windows": ((CERTIFICATE + SECOND).replace("\n", "\r\n"), [CERTIFICATE, SECOND]),
    "one person twice": (CERTIFICATE + CERTIFICATE.replace("\n", "\r\n"), [CERTIFICATE]),
    "a chain": (CERTIFICATE + issue("CA"), [CERTIFICATE]),
    "the second one is cut off": (CERTIFICATE + SECOND[:200], []),
    "a private key as well": (CERTIFICATE + KEY, []),
    "does not exist": ("", []),
}


def test_each_person_in_a_file_is_a_recipient():
    answers = [Escrow(**{**KEPT, "recipient_files": {"team.pem": text}}) for text, _certificates in FILES.values()]
    found = [list(answer.certificates.values()) for answer in answers]
    assert dict(zip(FILES, found, strict=False)) == {
        name: certificates for name, (_text, certificates) in FILES.items()
    }
    told = [[reason.message for reason in check_escrow(answer)] for answer in answers]
    assert told[:5] == [[]] * 5
    assert "not enclosed" in told[5][0] and "private key" in told[6][0] and "does not exist" in told[7][0]
    assert ["team.pem" in describe_parts(answer) for answer in answers[3:5]] == [False, True]


@pytest.mark.slow(reason="Ansible packs and starts real modules")
def test_verification_judges_by_all_that_the_inventory_says(tmp_path, play_store):
    filler = Filler(tmp_path / "store", 48)  # the newest is two days old
    filler.publish(files=[("backup.bin", b"0123456789")])
    filler.publish(files=[("backup.bin", b"01")])
    filler.close()
    metrics = tmp_path / "dsm.prom"
    wrong = {
        "dsm_verify_slice": "auto/2",
        "dsm_backup_schedule": "0 * * * *",
        "dsm_backup_grace": 0,
        "dsm_backup_max_age": 1,
        "dsm_backup_min_ratio": 0.9,
        "dsm_backup_provenance": "by_template",
        "dsm_required_parts": ["config", "secrets"],
        "dsm_store_metrics": str(metrics),
    }
    codes = ["LATE", "STALE", "SHRUNK", "PROVENANCE", "INCOMPLETE"]
    override = f"dsm_accept={','.join(codes)}"
    told = play_store("verify_backups", "-v", "-e", override, dsm_store_path=str(tmp_path / "store"), **wrong)
    assert [code for code in codes if f'"code": "{code}"' not in told] == [], told
    assert "failed=0" in told and "changed=0" in told, told
    assert re.search(r"(?m)^0000000[12]-\w+ +\d+ +(whole|a part|nothing) +ok", told), told
    assert "kmsops_dsm_store_verified_copies" in metrics.read_text(encoding="utf-8")


@pytest.mark.slow(reason="Ansible packs and starts real modules")
def test_verification_notices_without_a_schedule_that_backups_stopped_coming(tmp_path, play_store):
    filler = Filler(tmp_path / "store")
    name = filler.publish(when=time.time() - 90 * 86400)
    filler.close()
    told = {
        said: play_store("verify_backups", "-v", *options, dsm_store_path=str(tmp_path / "store"), **variables)
        for said, options, variables in (
            ("nothing", (), {}),
            ("no age", (), {"dsm_backup_max_age": 0}),
            ("a schedule", (), {"dsm_backup_schedule": "0 0 29 2 *"}),
            # This option is a decision for one run, so it has no effect in the inventory.
            ("a backup", ("-e", f"backup_verify_ids={name}"), {}),
        )
    }
    assert [said for said, text in told.items() if "failed=1" in text] == ["nothing"], told
    assert '"error_code": "STALE"' in told["nothing"]
    assert "limit is 3 days" in told["nothing"]
    assert "production is lost" in told["nothing"]
    verified = ClusterStore.require(str(tmp_path / "store")).ledger.require_intact().events[2:]
    assert [event.data["verdict"] for event in verified] == ["ok"] * 4, "a verdict is recorded whatever the age"


def test_secrets_that_somebody_forgot_to_encrypt_are_refused_and_never_shown(tmp_path, play_store):
    bundle = tmp_path / "secrets.yaml"
    bundle.write_text("apiVersion: v1\nkind: Secret\ndata:\n  master: VGhlTWFzdGVyS2V5\n")
    told = play_store(
        "escrow_parts", "-vvv", "--extra-vars", "dsm_nodes_group=dsm_store", dsm_secrets_bundle=str(bundle)
    )
    assert "is not an encrypted bundle" in told and "VGhlTWFzdGVyS2V5" not in told
