# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines a task's failure as data, so that a rescue can pass it on and the summary can print it. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.problems import Problem, Way, read_ways
from ...module_utils._base.reasons import parse_accepted_codes
from . import host_access

Data = t.Mapping[str, t.Any]
_HIDDEN = "no_log hides this task's output. If no_log is set in ansible.cfg, rerun with ANSIBLE_NO_LOG=false."


class Failure(t.NamedTuple):
    """The reasons why a task has failed. A failure of another collection's module is one problem without a code."""

    problems: tuple[Problem, ...] = ()
    #: The fix for the failure as a whole, in addition to the ways of its problems
    ways: tuple[Way, ...] = ()
    #: What a module was doing, if its problems do not say so
    introduction: str = ""
    #: Warnings that accompany a refusal
    notes: tuple[str, ...] = ()
    #: The tokens that the run has already overridden
    overridden: tuple[str, ...] = ()
    is_refusal: bool = False

    def as_dict(self) -> dict[str, t.Any]:
        """Return the failure in the form that :func:`read_failure` reads."""
        optional = {
            "ways": [way.as_dict() for way in self.ways],
            "introduction": self.introduction,
            "notes": list(self.notes),
            "overridden": list(self.overridden),
        }
        required = {"reasons": [problem.as_dict() for problem in self.problems], "is_refusal": self.is_refusal}
        return {**required, **{name: value for name, value in optional.items() if value}}


def read_failure(result: Data) -> Failure:
    """Return the failure in any task's result, including the failures of its loop items."""
    if items := list_failed_items(result):
        return merge_failures(list(map(read_failure, items)))
    is_own = "is_refusal" in result or ("error_code" in result and result.get("reasons"))
    if is_own:
        problems = tuple(map(Problem.from_dict, result["reasons"]))
        return Failure(
            problems,
            tuple(way for way in read_ways(result) if not any(way in problem.ways for problem in problems)),
            str(result.get("introduction") or ""),
            tuple(map(str, result.get("notes") or ())),
            tuple(parse_accepted_codes(result.get("overridden"))),
            bool(result.get("is_refusal")),
        )
    if not result.get("unreachable") and (access := host_access.diagnose_result(result)):
        return Failure((Problem("", access.message, access.ways),))
    silence = _HIDDEN if "censored" in result else "failed without a message"
    message = result.get("msg") or result.get("stderr") or silence
    lines = message if isinstance(message, list) else [message]
    return Failure((Problem("", "\n".join(map(str, lines)), read_ways(result)),))


def merge_failures(failures: t.Sequence[Failure]) -> Failure:
    """Combine failures in order, without repetitions. The result is a refusal only if all of them are."""
    return Failure(
        tuple(dict.fromkeys(problem for failure in failures for problem in failure.problems)),
        tuple(dict.fromkeys(way for failure in failures for way in failure.ways)),
        " ".join(dict.fromkeys(failure.introduction for failure in failures if failure.introduction)),
        tuple(dict.fromkeys(note for failure in failures for note in failure.notes)),
        tuple(dict.fromkeys(token for failure in failures for token in failure.overridden)),
        all(failure.is_refusal for failure in failures),
    )


def list_failed_items(result: Data) -> list[Data]:
    """Return the results of a loop's failed items."""
    items = [one for one in result.get("results") or () if isinstance(one, t.Mapping)]
    # ansible-core 2.22 omits ``failed`` from the items that it passes to a callback.
    return [one for one in items if one.get("failed", "exception" in one) or one.get("unreachable")]
