# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated files are current, and all files name the same release and the same example site."""

from __future__ import annotations

import re

import pages
import yaml
from pages import ROOT

FOR_DEVELOPERS = ("architecture", "lab")
MANUAL = [ROOT / "README.md", *(page for page in sorted(ROOT.glob("docs/*.md")) if page.stem not in FOR_DEVELOPERS)]


def test_generated_files_are_current() -> None:
    outdated = [path.name for path, text in pages.generated().items() if path.read_text("utf-8") != text]
    assert outdated == [], "run make pages"


def test_the_changelog_and_the_pages_have_the_version_of_the_collection() -> None:
    version = yaml.safe_load((ROOT / "galaxy.yml").read_text("utf-8"))["version"]
    release = yaml.safe_load((ROOT / "changelogs/changelog.yaml").read_text("utf-8"))["releases"][version]
    assert release["changes"]["release_summary"]
    text = "".join(path.read_text("utf-8") for path in (*MANUAL, ROOT / "awx/execution-environment.yml"))
    assert set(re.findall(r"fortanix_dsm[-:](\d+\.\d+\.\d+)", text)) == {version}


def test_all_pages_use_the_hosts_of_the_example_inventory() -> None:
    hosts = re.compile(r"\b(?:[a-z]{3}-(?:dsm|dr|spare)\d|[a-z]{3}-landing|dsm-[a-c]\d|dr\d|dc\d-n\d|dsm\d)\b")
    known = set(hosts.findall((ROOT / "examples/inventory/hosts.yml").read_text("utf-8")))
    # They replace broken nodes.
    known.update({"ams-dsm2", "oor-dsm4"})
    for page in (*MANUAL, *ROOT.glob("roles/*/README.md")):
        assert set(hosts.findall(page.read_text("utf-8"))) <= known, page


def test_the_page_about_the_inventory_shows_the_example() -> None:
    shown = re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / "docs/inventory.md").read_text("utf-8"))
    files = [ROOT / "examples/inventory" / name for name in ("hosts.yml", "group_vars/all/dsm.yml")]
    assert [yaml.safe_load(text) for text in shown] == [yaml.safe_load(path.read_text("utf-8")) for path in files]
