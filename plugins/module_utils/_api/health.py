# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Derives an endpoint's state from three health checks, and a cluster's state from its endpoints. No side effects.

``GET /sys/v1/health`` returns 204 if the service is handling requests. With ``consistency=quorum``, an error means that
the global quorum is lost (article "Read-Only Mode of Operation"). With ``consistency=all``, an error means that a
replica is not responding. Any status other than 204 or 5xx is assumed to come from something else, such as a load
balancer, cache or portal, and proves nothing (inferred).
"""

from __future__ import annotations

from typing import Any, Iterable, Mapping, NamedTuple, Sequence

from .._base.problems import Problem

#: The three health checks, name -> query string. No others are ever sent.
QUESTIONS = {"plain": "", "quorum": "?consistency=quorum", "all": "?consistency=all"}

STATES = ("full", "degraded", "read_only", "down", "unreachable", "split_brain", "unknown")

#: Kinds of failure without an HTTP response: no connection, or a certificate that could not be verified.
NO_CONNECTION = ("refused", "timeout", "unresolved", "no_route", "reset")
NOT_VERIFIED = ("tls",)

PROXY = "a proxy"
_YES = "yes"
_NO = "no"
_SILENT = "silent"
_ODD = "odd"


class HealthAnswer(NamedTuple):
    """The result of a health check: the HTTP status, or ``None`` with the kind of ``failure`` and its reasons.

    ``connected`` means that the TCP connection was established. ``between`` identifies any cache or proxy that
    responded instead of the node. ``unsteady`` means that repeated checks gave different results, for example because
    one of several nodes behind the address is failing.
    """

    status: int | None
    failure: str | None = None
    seconds: float = 0.0
    reasons: tuple[Problem, ...] = ()
    connected: bool = True
    between: str | None = None
    unsteady: bool = False

    @property
    def healthy(self) -> bool:
        """Whether the service itself returned 204, not a cache or proxy."""
        return self.status == 204 and not self.between

    @property
    def why(self) -> str | None:
        """The reasons, joined into a single string."""
        return "; ".join(reason.message for reason in self.reasons) or None

    @property
    def remedy(self) -> str | None:
        """The suggested fix."""
        return " ".join(dict.fromkeys(reason.remedy for reason in self.reasons)) or None

    def as_dict(self) -> dict[str, Any]:
        """Return a dictionary for module results."""
        return {
            "status": self.status,
            "failure": self.failure,
            "why": self.why,
            "remedy": self.remedy,
            "connected": self.connected,
            "between": self.between,
            "seconds": round(self.seconds, 3),
        }


class EndpointVerdict(NamedTuple):
    """An endpoint's state and the reason for it."""

    state: str
    reason: str


def merge_health_answers(answers: Sequence[HealthAnswer]) -> HealthAnswer:
    """Merge several results of the same health check, each from a new connection.

    A cluster's load balancer distributes requests for one node across all nodes. One success therefore proves that some
    node is working, and one failure proves that another is not.
    """
    healthy = [answer for answer in answers if answer.healthy]
    unsteady = 0 < len(healthy) < len(answers) or any(answer.unsteady for answer in answers)
    return (healthy or answers)[0]._replace(unsteady=unsteady)


def drop_proxy_marks(answers: Mapping[str, HealthAnswer]) -> dict[str, HealthAnswer]:
    """Clear proxy indicators from the results, since the service name often uses a proxy. Cache indicators are kept."""
    return {
        name: answer._replace(between=None) if str(answer.between).startswith(PROXY) else answer
        for name, answer in answers.items()
    }


def suggests_read_only_mode(answers: Mapping[str, HealthAnswer]) -> bool:
    """Whether the results look like read-only mode, which a read request must confirm."""
    return _classify_answer(answers["plain"]) == _YES and _classify_answer(answers["quorum"]) in (_NO, _SILENT)


def classify_endpoint(answers: Mapping[str, HealthAnswer], second_reading: bool | None = None) -> EndpointVerdict:
    """Return the state of one endpoint from the results of ``plain``, ``quorum`` and ``all``.

    ``second_reading`` indicates whether a later read request (login or version) succeeded while the quorum check was
    still failing. It is ``None`` if no such request was made. Only ``True`` results in ``read_only``. A version
    request needs no database, so only a login proves that clients can read.
    """
    doubt = _check_responder(answers)
    if doubt:
        return EndpointVerdict("unknown", doubt)
    plain = _classify_answer(answers["plain"])
    quorum = _classify_answer(answers["quorum"])
    everyone = _classify_answer(answers["all"])
    if plain == _SILENT:
        if quorum == _SILENT and everyone == _SILENT:
            return EndpointVerdict("unreachable", f"no connection ({answers['plain'].failure})")
        return EndpointVerdict("unknown", "only some of the three health checks got a response")
    if plain == _NO:
        if _YES in (quorum, everyone):
            return EndpointVerdict("unknown", "the responses contradict each other")
        return EndpointVerdict("down", f"the service returned {answers['plain'].status}")
    if quorum == _YES:
        if any(answer.unsteady for answer in answers.values()):
            return EndpointVerdict(
                "degraded", "some requests are failing: one of the nodes behind this address is not working"
            )
        if everyone == _YES:
            return EndpointVerdict("full", "all replicas are responding")
        return EndpointVerdict("degraded", "the global quorum is available, but at least one replica is not responding")
    if everyone == _YES:
        return EndpointVerdict("unknown", "the responses contradict each other")
    if second_reading:
        return EndpointVerdict("read_only", "the global quorum is lost, but the service still responds")
    if second_reading is None:
        return EndpointVerdict("unknown", "the global quorum is lost, and no read request was tried")
    return EndpointVerdict("unknown", "one check found no global quorum, but a second one did not confirm it")


def _check_responder(answers: Mapping[str, HealthAnswer]) -> str:
    """Return any evidence that something other than the service responded, or an empty string."""
    distrusted = [answer.why for answer in answers.values() if answer.failure in NOT_VERIFIED]
    if distrusted:
        why = distrusted[0] or "the certificate could not be verified"
        return f"cannot verify which service responded: {why}"
    between = [answer.between for answer in answers.values() if answer.between]
    if between:
        return f"{between[0]} responded, so the state of the service is unknown"
    odd = [
        f"{name} {answer.status or answer.failure}"
        for name, answer in answers.items()
        if _classify_answer(answer) == _ODD
    ]
    if odd:
        return f"neither 204 nor 5xx ({', '.join(odd)}): something other than the service may be responding"
    return ""


def summarise_endpoints(endpoints: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the overall state of the ``endpoints``. Two clusters serving requests at once count as a split brain."""
    known = list(endpoints)
    states = [endpoint["state"] for endpoint in known]
    clusters = sorted(
        {
            endpoint["cluster"]
            for endpoint in known
            if endpoint.get("cluster") and endpoint["state"] in ("full", "degraded", "read_only")
        }
    )
    writable = [state for state in states if state in ("full", "degraded")]
    if len(clusters) > 1:
        state = "split_brain"
    elif writable:
        state = "full" if all(each_state == "full" for each_state in states) else "degraded"
    elif states:
        state = next((best for best in ("read_only", "unknown", "down") if best in states), "unreachable")
    else:
        state = "unknown"
    return {
        "state": state,
        "endpoints": len(states),
        "serving": sum(each_state in ("full", "degraded", "read_only") for each_state in states),
        "writable": bool(writable) and state != "split_brain",
        "clusters": clusters,
        "states": {name: states.count(name) for name in STATES if name in states},
    }


def _classify_answer(answer: HealthAnswer) -> str:
    if answer.between:
        return _ODD
    if answer.status == 204:
        return _YES
    if answer.status is not None:
        return _NO if 500 <= answer.status <= 599 else _ODD
    return _SILENT if answer.failure in NO_CONNECTION else _ODD
