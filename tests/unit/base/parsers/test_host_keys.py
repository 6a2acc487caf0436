# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Known SSH host keys only change on a person's word."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers import host_keys
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import team_host_keys

OLD, NEW, OTHER = "ssh-ed25519 T0xE", "ssh-ed25519 TkVX", "ssh-rsa UlNB"
BY_FINGERPRINT = f"HOST_KEY_CHANGED:{host_keys.format_key_fingerprint(NEW)}"


def followed(lines: list[str], keys: list[str], *accepted: str) -> tuple[list[str], bool]:
    after, changes = host_keys.merge_host_keys(
        lines, [host_keys.ReportedHostKeys("n1", "Host.example", keys)], accepted
    )
    return after, bool(changes)


@pytest.mark.parametrize("names", ["host.example", "other,host.example", "*.example", "hos?.example"])
@pytest.mark.parametrize("accepted", ["", "HOST_KEY_CHANGED", "HOST_KEY_CHANGED:n2", "HOST_KEY_CHANGED:SHA256:other"])
def test_a_known_key_stays(names: str, accepted: str) -> None:
    lines = ["# ours", f"{names} {OLD} comment"]
    assert followed(lines, [NEW], accepted) == (lines, True)
    assert followed(lines, [OLD, NEW], accepted) == (lines, False)
    assert followed(lines, [], accepted) == (lines, False)


@pytest.mark.parametrize(
    ("names", "left"),
    [("host.example", []), ("other,host.example", [f"other {OLD}"]), ("*.example", [f"*.example,!Host.example {OLD}"])],
)
def test_an_accepted_key_replaces_the_old_one_for_this_host_alone(names: str, left: list[str]) -> None:
    lines = [f"{names} {OLD}"]
    assert followed(lines, [NEW, OTHER], BY_FINGERPRINT) == ([*left, f"Host.example {NEW}"], False)
    assert followed(lines, [NEW, OTHER], "HOST_KEY_CHANGED:n1")[0][-2:] == [
        f"Host.example {key}" for key in (NEW, OTHER)
    ]


@pytest.mark.parametrize(
    "names", ["other", "[host.example]:2222", "*.example,!host.example", "@revoked *", "#host.example"]
)
def test_a_new_host_is_added(names: str) -> None:
    assert followed([f"{names} {OLD}"], [NEW]) == ([f"{names} {OLD}", f"Host.example {NEW}"], False)


def test_a_host_with_a_certificate_gets_no_key_of_its_own() -> None:
    lines = [f"@cert-authority *.example {OLD}"]
    assert followed(lines, [NEW]) == (lines, False)


def test_fingerprints_and_hashed_names_are_those_of_ssh_keygen(tmp_path: Path) -> None:
    def keygen(*arguments: str) -> str:
        return subprocess.run(
            ["ssh-keygen", *arguments], cwd=tmp_path, capture_output=True, text=True, check=True
        ).stdout

    keygen("-q", "-t", "ed25519", "-N", "", "-f", "key")
    (key,) = host_keys.parse_public_keys((tmp_path / "key.pub").read_text())
    assert host_keys.format_key_fingerprint(key) == keygen("-lf", "key.pub").split()[1]
    (tmp_path / "known").write_text(f"host.example {key}\n")
    keygen("-Hf", "known")
    hashed = (tmp_path / "known").read_text().splitlines()
    assert followed(hashed, [NEW]) == (hashed, True)
    assert not host_keys.is_known_host(hashed, "other.example")


def test_nothing_but_keys_and_addresses_gets_into_the_file() -> None:
    text = f"Welcome {{{{ 6 * 7 }}}}\nssh-rsa {{{{x}}}}\n@cert-authority * {OLD}\n{NEW} {{{{ comment }}}}\n{NEW}\n"
    assert host_keys.parse_public_keys(text) == [NEW]
    assert team_host_keys.update_known_hosts("", [host_keys.ReportedHostKeys("n1", "*", [NEW])], [], "file").text == ""
