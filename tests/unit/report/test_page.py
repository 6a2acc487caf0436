# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the page of a report: its layout in a browser, and documents with unexpected values."""

from __future__ import annotations

import html
import re
from collections.abc import Callable, Iterator
from html.parser import HTMLParser
from pathlib import Path
from typing import Any

import pytest
from browser import Browser
from report_documents import crowded_drill, crowded_readiness, example

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Condition, When
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_command
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.severity import Severity
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report import node_sections
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report.page import render_report_page

DOCUMENTS: dict[str, Callable[[], dict[str, Any]]] = {
    "readiness": lambda: example("readiness"),
    "drill": lambda: example("drill"),
    "crowded readiness": crowded_readiness,
    "crowded drill": crowded_drill,
    "nothing": dict,
}
#: Finds texts and drawings that overlap, and elements that are too wide. Adjacent lines may touch.
LAYOUT = """(() => {
  const found = [], rects = [];
  const seen = one => !one.closest('title') && getComputedStyle(one.closest('thead') || one).clipPath === 'none';
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const node = walker.currentNode;
    if (!node.data.trim() || !seen(node.parentElement)) continue;
    const range = document.createRange();
    range.selectNodeContents(node);
    for (const rect of range.getClientRects()) rects.push([rect, node, node.data.trim().slice(0, 40)]);
  }
  for (const svg of document.querySelectorAll('svg')) rects.push([svg.getBoundingClientRect(), svg, 'a drawing']);
  for (const [rect, , name] of rects)
    if (rect.left < -1 || rect.right > innerWidth + 1) found.push('outside: ' + name);
  for (const one of document.querySelectorAll('body *'))
    if (one.clientWidth && one.scrollWidth > one.clientWidth + 1 && seen(one))
      found.push('too wide: ' + one.outerHTML.slice(0, 80));
  rects.sort((one, other) => one[0].top - other[0].top);
  rects.forEach(([one, node, name], index) => {
    for (let next = index + 1; next < rects.length && rects[next][0].top < one.bottom - 4; next++) {
      const [other, another, title] = rects[next];
      if (node !== another && one.left < other.right - 1 && other.left < one.right - 1)
        found.push(name + ' | ' + title);
    }
  });
  return found;
})()"""


@pytest.fixture(scope="module")
def browser(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    with Browser(tmp_path_factory.mktemp("browser")) as opened:
        yield opened


@pytest.mark.parametrize("width", [390, 1280])
@pytest.mark.parametrize("name", DOCUMENTS)
@pytest.mark.system
def test_it_fits_the_screen_and_asks_nobody_for_anything(
    browser: Browser, tmp_path: Path, name: str, width: int
) -> None:
    path = tmp_path / "page.html"
    path.write_text(render_report_page(DOCUMENTS[name]()), encoding="utf-8")
    browser.open(path, width)
    assert browser.run(LAYOUT) == []
    assert browser.run("document.querySelectorAll('h1').length") == 1
    assert browser.said == []
    assert browser.requests == [path.as_uri()]


@pytest.mark.system
def test_the_layout_check_notices_what_overlaps_and_what_is_too_wide(browser: Browser, tmp_path: Path) -> None:
    path = tmp_path / "page.html"
    path.write_text("<p>one</p><p style='position:relative;top:-2em'>two</p><p style='width:5000px'>" + "three " * 900)
    browser.open(path)
    found = browser.run(LAYOUT)
    assert "one | two" in found and any(one.startswith("outside: three") for one in found)


class _Tags(HTMLParser):
    """Parses a page into its elements with the names of their attributes, and its text."""

    def __init__(self, source: str) -> None:
        super().__init__()
        self.tags: set[tuple[str, str]] = set()
        self.text = ""
        self.feed(source)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags |= {(tag, name) for name, _value in [("", None), *attrs]}

    def handle_data(self, data: str) -> None:
        self.text += data


def changed(value: Any, change: Callable[[Any], Any]) -> Any:
    """A document with ``change`` applied to every value that is not a list or dict."""
    if isinstance(value, dict):
        return {key: changed(one, change) for key, one in value.items()}
    return [changed(one, change) for one in value] if isinstance(value, list) else change(value)


@pytest.mark.parametrize("kind", ["readiness", "drill"])
def test_texts_of_anybody_stay_texts(kind: str) -> None:
    nasty = """</style><script>alert(1)</script><img src=x onerror='a'>"'{{ 7 * 7 }}{% raw %}&amp;\n\u202e\x00\ud800"""
    seen = """</style><script>alert(1)</script><img src=x onerror='a'>"'{{ 7 * 7 }}{% raw %}&amp; \ufffd\ufffd\ufffd"""
    document = changed(example(kind), lambda value: nasty if isinstance(value, str) else value)
    for backup in document.get("backups", []):
        backup["pairs"] = {nasty: "presumed"}
    document["kind"] = kind
    found, usual = _Tags(render_report_page(document)), _Tags(render_report_page(DOCUMENTS[f"crowded {kind}"]()))
    assert found.tags <= usual.tags | _Tags(render_report_page(example(kind))).tags
    assert seen in found.text
    render_report_page(document).encode("utf-8")


def paths(value: Any, before: tuple[Any, ...] = ()) -> Iterator[tuple[Any, ...]]:
    """The keys that lead to each value in a document."""
    items = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, one in items:
        yield (*before, key)
        yield from paths(one, (*before, key))


@pytest.mark.parametrize("wrong", [None, "absent", "", -1, 1e300, float("nan"), [None], {"x": [1]}])
@pytest.mark.parametrize("kind", ["readiness", "drill"])
def test_every_value_may_be_absent_null_or_something_else(kind: str, wrong: Any) -> None:
    for path in paths(example(kind)):
        document = example(kind)
        place: Any = document
        for key in path[:-1]:
            place = place[key]
        if wrong == "absent":
            del place[path[-1]]
        else:
            place[path[-1]] = wrong
        text = re.sub("<style>.*</style>|<[^>]*>", " ", render_report_page(document), flags=re.DOTALL)
        assert not re.search(r"\b(None|nan|null|inf)\b", text), path


def test_a_drill_with_ten_thousand_steps_shows_what_failed_and_what_took_long() -> None:
    document = crowded_drill(steps=10_000)
    document["steps"][7_000].update(result="failed", message="this one failed", seconds=0.1)
    document["steps"][8_000].update(name="the long one", seconds=5_000.0)
    text = _Tags(render_report_page(document)).text
    assert "this one failed" in text and "the long one" in text
    assert "9,960 more short steps are not shown." in text
    assert len(render_report_page(document)) < 150_000


@pytest.mark.parametrize(
    ("found", "state"),
    [
        ({"facts": [{"code": "VERSION", "subject": "dr1", "state": "bad"}]}, "bad"),
        ({"facts": [{"code": "VERSION", "subject": "dr0,DR1", "state": "at_risk"}]}, "at_risk"),
        ({"problems": [{"code": "LEFTOVER_REHEARSAL", "subject": "dr1"}]}, "at_risk"),
        ({"needs": [{"what": "The DSM version of dr1", "result": "failed", "node": "dr1"}]}, "at_risk"),
        ({"needs": [{"what": "The DSM version of dr1", "result": "untried", "node": "dr1"}]}, "good"),
        ({"facts": [{"code": "VERSION", "subject": "dr1", "state": "good"}]}, "good"),
    ],
)
def test_a_node_with_a_problem_has_no_tick(found: dict[str, Any], state: str) -> None:
    nodes = [{"name": name, "alive": True} for name in ("dr1", "dr10")]
    document = {"nodes": nodes, "backups": [{"pairs": {"dr1": "proved", "dr10": "proved"}}], **found}
    node_map = node_sections.build_node_map(document)
    assert node_map and [node.state for node in node_map.nodes] == [state, "good"]
    assert [node.state for node in node_sections.list_decrypting_nodes(document)] == [state, "good"]


def test_the_page_says_whether_it_is_signed() -> None:
    document = example("readiness")
    assert "Signaturenot signed" in _Tags(render_report_page(document)).text
    document["log"].update(signed=1861, signed_by="dsm-evidence")
    text = _Tags(render_report_page(document)).text
    assert "1,873 events, 1,861 of them signed" in text and "public key of dsm-evidence" in text


def test_a_failed_drill_says_what_to_do_and_meets_no_target() -> None:
    text = _Tags(render_report_page(example("drill"))).text
    assert "Within the target" not in text and text.count("No result") == 2
    assert re.search(r"(?s)What went wrong\s+KEY_DID_NOT_OPEN.*What to do.*rehearse -e dsm_rehearsal_host=dr1", text)


def list_boxes(page: str) -> list[str]:
    return [html.unescape(box) for box in re.findall('class="remedy">(.*?)<', page)]


def test_the_page_shows_the_problems_and_steps_of_the_summary_and_boxes_only_their_commands() -> None:
    replace = build_command("replace_node", dsm_confirm="n3")
    lookalike = build_command("fail_over").line
    problem = Problem(
        "FEW_NODES", f"Production has only 2 nodes: {lookalike}", "not selected", severity=Severity.NO_MARGIN
    )
    ways = [
        Way(f"check {lookalike}", shell=("ssh n3 'uptime && date'",)),
        Way("replace it", replace, condition=Condition(When.BEYOND_REPAIR, ("n3",))),
    ]
    document = {**example("readiness"), "problems": [problem.as_dict()], "steps": [way.as_dict() for way in ways]}
    page = render_report_page(document)
    assert problem.message in page and "Only if n3 cannot be repaired, replace it:" in page
    assert list_boxes(page) == ["ssh n3 'uptime && date'", replace.line]
    assert "not selected" not in page and "Timeline" not in page


def test_a_problem_has_the_state_and_evidence_of_its_check() -> None:
    about = {"code": "DATA_LOSS", "subject": "b1"}
    facts = [{**about, "state": "bad", "source": "observed", "message": "a fact", "remedy": "a fix"}]
    page = render_report_page({"kind": "readiness", "facts": facts, "problems": [{**about, "message": "Too old."}]})
    assert re.search('(?s)"icon bad".*Too old.*Observed by this run', page) and "a fix" not in page


def test_a_report_of_an_earlier_release_shows_its_facts_and_their_fixes_as_text() -> None:
    document = example("readiness")
    page = render_report_page(document)
    assert f"Fix: {document['facts'][0]['remedy']}" in page and list_boxes(page) == []


@pytest.mark.parametrize("step", [{"command": 7}, {"condition": {"when": 999}}, {"first": [{}]}, {"loss": "all"}])
def test_an_unreadable_step_does_not_hide_the_others(step: dict[str, Any]) -> None:
    page = render_report_page({"kind": "readiness", "problems": [], "steps": [step, {"text": "start n3"}]})
    assert "This step cannot be read" in page and "Start n3." in page


def test_the_timeline_keeps_the_order_of_short_steps() -> None:
    began = "2026-12-15T10:00:03Z"
    steps = [{"name": name, "began": began, "seconds": 1.4, "result": "ok"} for name in ("restore", "start", "prove")]
    steps.append({"name": "clean up", "began": began, "seconds": 0.8, "result": "ok"})
    page = render_report_page({"kind": "drill", "began": began, "steps": steps})
    assert re.findall('<rect x="(.*?)%"', page) == ["0.00", "28.00", "56.00", "84.00"]


@pytest.mark.parametrize(
    ("message", "shown"), [("the kit is old", "The kit is old."), ("theta does not respond", "theta does not respond.")]
)
def test_a_finding_is_a_sentence_that_keeps_names_and_stands_apart_from_its_remedy(message: str, shown: str) -> None:
    document = example("readiness")
    document["facts"][0].update(message=message, remedy="start it")
    assert f"<p>{shown}</p>\n<p>Fix: start it</p>" in render_report_page(document)


def test_a_real_recovery_with_a_scenario_is_not_called_a_rehearsal() -> None:
    document = {**example("drill"), "scenario": "region_lost"}
    assert "Rehearsal (region lost)" in render_report_page(document)
    assert "Failover (region lost)" in render_report_page({**document, "id": "recovery-1"})


def test_a_real_recovery_is_headed_restored_and_only_a_rehearsal_passed() -> None:
    rehearsal = {**example("drill"), "result": "passed", "sentence": "Passed on dr1: it."}
    recovery = {**rehearsal, "id": "recovery-1", "scenario": "corrupted", "sentence": "Restored on dr1: it."}
    assert "<strong>Restored</strong><span> on dr1" in render_report_page(recovery)
    assert "passed" not in render_report_page(recovery).lower()
    assert "passed" not in render_report_page({"kind": "readiness", "drills": [recovery]}).lower()
    assert "<strong>Passed</strong>" in render_report_page(rehearsal)


def test_the_history_says_when_the_proof_expires_if_there_is_one() -> None:
    document = {**example("readiness"), "drills": [example("drill")]}
    assert "Proof expires on 22 Feb 2027." in re.sub("<[^>]*>", "", render_report_page(document))
    assert "Proof expires" not in render_report_page({**document, "facts": []})


def test_a_drill_in_the_lab_says_so_at_the_top() -> None:
    document = example("drill")
    assert "stand-in" not in render_report_page(document)
    document["versions"]["node"] = "5.4.2031-standin"
    assert "not a real DSM" in render_report_page(document).partition("</header>")[0]
