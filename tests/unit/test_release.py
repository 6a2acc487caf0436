# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of building a release: tarball, signatures, dependencies and notes."""

from __future__ import annotations

import importlib.machinery
import importlib.util
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

ROOT = Path(__file__).resolve().parents[2]
BIN = Path(sys.executable).parent
KEY = "release@example.com"


def program() -> Any:
    """``.ci/release`` as a module."""
    loader = importlib.machinery.SourceFileLoader("kmsops_release", str(ROOT / ".ci" / "release"))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader("kmsops_release", loader))
    loader.exec_module(module)
    return module


RELEASE = program()


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """A repository with a small collection."""
    root = tmp_path / "checkout"
    files = {
        "galaxy.yml": "namespace: kmsops\nname: fortanix_dsm\nversion: 1.2.0\nreadme: README.md\nauthors: [Ada]\n"
        "license: [GPL-3.0-or-later]\n",
        "README.md": "# Example\n",
        "CHANGELOG.md": "# Changes\n\n## 1.2.0\n\n- New.\n\n## 1.1.0\n\n- Old.\n",
        "meta/runtime.yml": "requires_ansible: '>=2.16.0'\n",
        "playbooks/z.yml": "[]\n",
        "playbooks/a.yml": "[]\n",
        **{path: (ROOT / path).read_text("utf-8") for path in RELEASE.RUNTIME},
    }
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, "utf-8")
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
    for words in (["init", "--quiet"], ["add", "--all"], [*identity, "commit", "--quiet", "-m", "x"]):
        subprocess.run(["git", *words], cwd=root, check=True)
    return root


def test_one_commit_is_one_tarball(checkout: Path, tmp_path: Path) -> None:
    """Files in the checkout that are not committed do not change it."""
    first = RELEASE.release(checkout, tmp_path / "first", "", None)
    (checkout / "playbooks" / "draft.yml").write_text("[]\n")
    again = RELEASE.release(checkout, tmp_path / "again", "", None)
    for name in ("kmsops-fortanix_dsm-1.2.0.tar.gz", "MANIFEST.json", "sbom.cdx.json", "SHA256SUMS"):
        assert (tmp_path / "first" / name).read_bytes() == (tmp_path / "again" / name).read_bytes()
    assert first[0].partition(" ")[0] == again[0].partition(" ")[0]
    assert "There are changes that are not committed. They are not in the release." in again
    assert any(line.startswith("Not signed.") for line in first)
    assert (tmp_path / "first" / "release-notes.md").read_text() == "# 1.2.0\n\n- New.\n"


def test_the_dependencies_are_those_that_are_installed(checkout: Path, tmp_path: Path) -> None:
    RELEASE.release(checkout, tmp_path / "out", "", None)
    bill = json.loads((tmp_path / "out" / "sbom.cdx.json").read_text())
    versions = {one["name"]: one["version"] for one in bill["components"]}
    for path in RELEASE.RUNTIME:
        for name, version in re.findall(r"^([\w.-]+)==([\w.]+)", (ROOT / path).read_text("utf-8"), re.MULTILINE):
            assert name in versions and (versions[name] == version or "python_version <" in (ROOT / path).read_text())
    assert {"ansible-core", "paramiko", "cryptography", "pip"} <= set(versions)
    known = {bill["metadata"]["component"]["bom-ref"], *(one["bom-ref"] for one in bill["components"])}
    links = {one["ref"]: one["dependsOn"] for one in bill["dependencies"]}
    assert set(links) == known and {one for several in links.values() for one in several} <= known
    paramiko = links[f"pkg:pypi/paramiko@{versions['paramiko']}"]
    assert f"pkg:pypi/cryptography@{versions['cryptography']}" in paramiko


def test_a_version_without_notes_is_refused(checkout: Path, tmp_path: Path) -> None:
    with pytest.raises(RELEASE.Refusal, match=r"CHANGELOG\.md says nothing about 1\.3\.0"):
        RELEASE.notes(checkout, "1.3.0")


@pytest.mark.system
def test_it_installs_and_its_signatures_verify(checkout: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    home = tmp_path / "gpg"
    home.mkdir(mode=0o700)
    monkeypatch.setenv("GNUPGHOME", str(home))
    quick = ["--batch", "--quiet", "--passphrase", "", "--quick-generate-key", KEY, "ed25519", "sign", "1d"]
    subprocess.run(["gpg", *quick], check=True)
    try:
        out = tmp_path / "out"
        RELEASE.release(checkout, out, KEY, None)
        keyring = tmp_path / "keyring.kbx"
        public = subprocess.run(["gpg", "--export", KEY], capture_output=True, check=True).stdout
        imported = ["gpg", "--quiet", "--no-default-keyring", "--keyring", str(keyring), "--import"]
        subprocess.run(imported, input=public, check=True)
        for path in out.glob("*.asc"):
            subprocess.run(["gpg", "--verify", str(path), str(path.with_suffix(""))], check=True)
        assert len(list(out.glob("*.asc"))) == 3

        def galaxy(*words: str) -> subprocess.CompletedProcess[str]:
            places = {"ANSIBLE_COLLECTIONS_PATH": str(tmp_path / "collections"), "ANSIBLE_HOME": str(tmp_path / "home")}
            command = [str(BIN / "ansible-galaxy"), "collection", *words]
            return subprocess.run(command, env={**os.environ, **places}, capture_output=True, text=True, check=False)

        (tarball,) = out.glob("*.tar.gz")
        installed = galaxy("install", "--offline", str(tarball))
        assert installed.returncode == 0, installed.stderr
        verify = ["verify", "--offline", "kmsops.fortanix_dsm", "--keyring", str(keyring)]
        verify += ["--required-valid-signature-count", "+1", "--signature"]
        good = galaxy(*verify, f"file://{out / 'MANIFEST.json.asc'}")
        assert good.returncode == 0 and "Successfully verified" in good.stdout, good.stdout + good.stderr
        wrong = galaxy(*verify, f"file://{out / 'SHA256SUMS.asc'}")
        assert wrong.returncode != 0 and "Signature verification failed" in wrong.stdout + wrong.stderr
        (tmp_path / "collections/ansible_collections/kmsops/fortanix_dsm/playbooks/a.yml").write_text("changed\n")
        changed = galaxy(*verify, f"file://{out / 'MANIFEST.json.asc'}")
        assert changed.returncode != 0 and "a.yml" in changed.stdout + changed.stderr
    finally:
        subprocess.run(["gpgconf", "--kill", "all"], check=False)
