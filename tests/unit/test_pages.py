# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual keeps its shape, generated files are current, and all files name the same release and example site."""

from __future__ import annotations

import re
from pathlib import Path

import pages
import pytest
import yaml
from pages import ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.releases import COLLECTION_VERSION

FOR_OPERATORS = [page for page in sorted(ROOT.glob("docs/**/*.md")) if page.parent.name != "development"]
MANUAL = [ROOT / "README.md", *FOR_OPERATORS]
#: A copy of the page in docs/, whose links the kit removes
RUNBOOK_OF_THE_KIT = ROOT / "roles/recovery_kit/files/disaster-runbook.md"
GUIDE = (
    "how-it-works",
    "install",
    "first-day",
    "inventory",
    "daily-operation",
    "disaster-runbook",
    "failover",
    "troubleshooting",
)


def read_guide() -> str:
    return "".join((ROOT / f"docs/{name}.md").read_text("utf-8") for name in GUIDE)


def test_the_guide_has_eight_pages_and_the_readme_lists_them_in_their_order() -> None:
    assert {page.stem for page in ROOT.glob("docs/*.md")} == set(GUIDE)
    (row,) = re.findall(r"(?m)^\| \*\*Guide\*\* .*", (ROOT / "README.md").read_text("utf-8"))
    assert tuple(re.findall(r"\(docs/(.*?)\.md\)", row)) == GUIDE


def test_the_guide_has_at_most_10000_words_and_the_manual_60000() -> None:
    assert len(read_guide().split()) <= 10_000, "move what is not the ordinary case to an option or the reference"
    words = sum(len(page.read_text("utf-8").split()) for page in FOR_OPERATORS)
    assert words <= 60_000, "drop a topic that messages already explain, or one that another page covers"


def test_the_guide_uses_the_words_of_its_glossary() -> None:
    prose = re.sub(r"(?s)```.*?```|`.*?`|\]\(.*?\)", "", read_guide())
    others = r"(?i)\b(?:drill|trial|template|ledger|gate|token|guess|observations|source|standby|fence|guest)(?:e?s)?\b"
    assert re.findall(others, prose) == []


@pytest.mark.parametrize("folder", ["docs/options", "docs/reference", "docs/development"])
def test_the_readme_of_a_folder_lists_its_pages(folder: str) -> None:
    listed = re.findall(r"(?m)^\| \[.*?\]\(([\w-]+\.md)\)", (ROOT / folder / "README.md").read_text("utf-8"))
    assert sorted([*listed, "README.md"]) == sorted(page.name for page in (ROOT / folder).glob("*.md"))


def list_headings(page: Path) -> list[str]:
    """Return the headings of a page. Comments in blocks of code are not headings."""
    return re.findall(r"(?m)^#+ (.*)", re.sub(r"(?s)```.*?```", "", page.read_text("utf-8")))


def resolves(target: Path, anchor: str) -> bool:
    """Return whether a file exists, and has the heading that an anchor refers to."""
    if not anchor or not target.exists():
        return target.exists()
    return anchor in [re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in list_headings(target)]


def test_every_link_leads_to_a_page_and_its_heading() -> None:
    folders = ("awx", "bench", "docs", "examples", "extensions", "lab", "molecule", "roles", "simulator")
    everywhere = {*ROOT.glob("*.md"), ROOT / "tests/README.md"}
    everywhere.update(page for name in folders for page in (ROOT / name).rglob("*.md"))
    broken = [
        f"{page.relative_to(ROOT)}: {path}#{anchor}"
        for page in sorted(everywhere - {RUNBOOK_OF_THE_KIT})
        for path, anchor in re.findall(r"\]\(([^):#]*)(?:#([^)]*))?\)", page.read_text("utf-8"))
        if not resolves(page.parent / (path or page.name), anchor)
    ]
    assert broken == []


def test_every_page_and_section_that_the_code_names_exists() -> None:
    folders = ("awx", "examples", "extensions", "playbooks", "plugins", "roles", "simulator")
    files = [path for name in folders for path in (ROOT / name).rglob("*") if path.is_file() and path.suffix != ".pyc"]
    text = "\n".join(path.read_text("utf-8", errors="replace") for path in files)
    # A message may continue in a string on the next line.
    text = re.sub(r"""["']\n +f?["']""", "", text)
    # An anchor may follow, or the heading of a section in quotes.
    named = set(re.findall(r"""\b(docs/[\w/-]+\.md)(?:#([\w-]+)|, ['"](\w[^'"\n]*)['"])?""", text))
    assert len(named) > 10
    assert [(page, anchor) for page, anchor, _heading in named if not resolves(ROOT / page, anchor)] == []
    sections = [(page, heading) for page, _anchor, heading in named if heading]
    assert [(page, heading) for page, heading in sections if heading not in list_headings(ROOT / page)] == []


def test_no_page_of_the_site_links_to_a_page_that_only_a_checkout_has() -> None:
    folders = ("docs", "examples", "extensions", "roles")
    site = {*ROOT.glob("*.md"), ROOT / "tests/README.md"}
    site.update(page for name in folders for page in (ROOT / name).rglob("*.md"))
    outside = []
    for page in site - {RUNBOOK_OF_THE_KIT}:
        for target in re.findall(r"\]\(([^):#]+\.md)", page.read_text("utf-8")):
            if (page.parent / target).resolve() not in site:
                outside.append(f"{page.relative_to(ROOT)}: {target}")
    assert outside == [], "make docs cannot resolve these links: give the path instead"


def test_github_cuts_off_no_line_of_the_readme() -> None:
    blocks = re.findall(r"(?s)```.*?```", (ROOT / "README.md").read_text("utf-8"))
    assert max(len(line) for block in blocks for line in block.splitlines()) <= 88


def test_generated_files_are_current() -> None:
    outdated = [path.name for path, text in pages.generated().items() if path.read_text("utf-8") != text]
    assert outdated == [], "run make pages"


def test_the_changelog_and_the_pages_have_the_version_of_the_collection() -> None:
    version = yaml.safe_load((ROOT / "galaxy.yml").read_text("utf-8"))["version"]
    release = yaml.safe_load((ROOT / "changelogs/changelog.yaml").read_text("utf-8"))["releases"][version]
    assert version == COLLECTION_VERSION, "reports name the version in _base/releases.py"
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
    files = [
        ROOT / "examples/inventory" / name
        for name in ("hosts.yml", "group_vars/dsm_site.yml", "group_vars/all/dsm.yml")
    ]
    assert [yaml.safe_load(text) for text in shown] == [yaml.safe_load(path.read_text("utf-8")) for path in files]
