# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A setting is the variable of the host, else the default. test_role_check.py covers the variables of a role call."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import run_state
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.selected_hosts import SelectedHosts
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.setting_lookup import Settings


@pytest.fixture(autouse=True)
def _own_records(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(run_state.constants, "DEFAULT_LOCAL_TMP", str(tmp_path))


def value(name: str, host: str | None, **places: Any) -> Any:
    """Return a setting in a task for host ``own``. ``places``: its value in the task (``play``) and on the hosts."""
    given = {place: {name: found} for place, found in places.items()}
    hostvars = {known: given.get(known, {}) for known in ("own", "other")}
    run_state.write_record(SelectedHosts(given.get("selection", {})))
    task_vars = {**hostvars["own"], **given.get("play", {})}
    task_vars.update({"inventory_hostname": "own", "hostvars": hostvars})
    return Settings(task_vars, lambda found: found).value_for(host, name)


@pytest.mark.parametrize(
    ("name", "host", "places", "expected"),
    [
        ("dsm_config_path", None, {"play": "/p"}, "/p"),
        ("dsm_config_path", "own", {"play": "/p", "own": "/i"}, "/p"),
        ("dsm_config_path", "other", {"own": "/o", "other": "/i"}, "/i"),
        ("dsm_config_path", "other", {"play": "/p"}, "/etc/dsm/config.yaml"),
        ("dsm_config_path", "stranger", {}, "/etc/dsm/config.yaml"),
        ("dsm_serial", "own", {"play": "o", "own": "i"}, "o"),
        ("dsm_serial", "other", {"play": "o", "own": "i"}, ""),
        ("dsm_serial", "other", {"play": "o", "other": "i"}, "i"),
        ("dsm_kubeconfig", "other", {"play": "/p", "other": "/i"}, "/i"),
        ("dsm_kubeconfig", "other", {"play": "/p"}, "/p"),
        ("dsm_store_path", "own", {"play": "/p", "own": "/i"}, "/p"),
        ("dsm_store_path", "other", {"own": "/o", "other": "/i"}, "/i"),
        ("dsm_store_path", "", {"play": "/p"}, "/p"),
        ("dsm_api_key", None, {"play": "", "own": "key"}, ""),
        ("dsm_store_group", None, {"selection": "far"}, "far"),
        ("dsm_confirm", None, {"selection": "dr1"}, ""),
        ("dsm_keep", None, {"play": 0}, 0),
        ("dsm_keep", None, {"play": " "}, 3),
        ("dsm_source_hashes", None, {"play": False}, False),
        ("dsm_accept", None, {"play": None}, []),
        ("dsm_api_host", None, {}, "localhost"),
    ],
)
def test_which_value_counts(name: str, host: str | None, places: dict[str, Any], expected: Any) -> None:
    assert value(name, host, **places) == expected


def test_a_default_may_be_a_key_of_another_variable() -> None:
    settings = Settings({"dsm_backup": {"cron_schedule": "0 3 * * *"}}, lambda found: found)
    assert settings.value_of_play("dsm_backup_schedule") == "0 3 * * *"


INVENTORY = """
all:
  hosts: {localhost: {}, store1: {}}
  vars:
    dsm_store_path: "{{ not_defined }}"
    dsm_keep: "{{ 2 + 3 }}"
    dsm_cluster_id: !vault "$ANSIBLE_VAULT;1.1;AES256\\n3132"
"""


@pytest.mark.parametrize(
    ("expression", "printed"),
    [
        ("'dsm_store_path' | kmsops.fortanix_dsm._setting", '"msg": "is /srv/dsm-store"'),
        ("'dsm_keep' | kmsops.fortanix_dsm._setting('store1')", '"msg": "is 5"'),
        ("'dsm_cluster_id' | kmsops.fortanix_dsm._setting('store1')", "FAILED"),
    ],
)
def test_the_filter_evaluates_templates_and_does_not_pass_over_a_locked_secret(
    tmp_path: Path, expression: str, printed: str
) -> None:
    (tmp_path / "hosts.yml").write_text(INVENTORY)
    namespace = tmp_path / "ansible_collections" / "kmsops"
    namespace.mkdir(parents=True)
    (namespace / "fortanix_dsm").symlink_to(Path(__file__).resolve().parents[3])
    program = Path(sys.executable).with_name("ansible")
    done = subprocess.run(
        [program, "-i", tmp_path / "hosts.yml", "-m", "debug", "-a", f'msg="is {{{{ {expression} }}}}"', "localhost"],
        env={"ANSIBLE_COLLECTIONS_PATH": str(tmp_path), "HOME": str(tmp_path), "LC_ALL": "C.UTF-8"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert printed in done.stdout, done.stdout + done.stderr
