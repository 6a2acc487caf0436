# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Prevents Ansible from evaluating ``{{ ... }}`` in text that a host has sent.

Before 2.19, Ansible marks such text as unsafe. It also marks a template's result if the template refers to an unsafe
variable, but it does not look inside ``hostvars``. Releases patched for CVE-2024-11079 preserve the mark when a value
is taken from ``hostvars`` unchanged, but not when a filter transforms it. Every template therefore reads ``hostvars``
through one of this collection's filters, which mark the template's result as unsafe.
"""

from __future__ import annotations

import functools
import typing as t

import jinja2
from ansible.release import __version__

from . import host_variables

Filter = t.Callable[..., t.Any]
#: The first release of each series with that patch
_PATCHED = {(2, 16): 14, (2, 17): 7, (2, 18): 1}


def mark_results_unsafe(function: Filter) -> Filter:
    """Wrap a filter so that the result of any template that uses it is never evaluated again."""
    if not host_variables.BEFORE_2_19:
        return function
    takes_context = hasattr(function, "jinja_pass_arg")

    @jinja2.pass_context
    @functools.wraps(function)
    def marked(context: t.Any, *arguments: t.Any, **options: t.Any) -> t.Any:
        context.unsafe = True
        return function(context, *arguments, **options) if takes_context else function(*arguments, **options)

    return marked


def pass_host_value(value: t.Any) -> t.Any:
    """Return a value from ``hostvars`` unchanged. Use this in templates that need no other filter."""
    return value


def list_unpatched_ansible_notes(version: str = __version__) -> list[str]:
    """Return a note if this release of ansible-core lacks the patch, which other playbooks and roles may need."""
    major, minor, rest = version.split(".")[:3]
    patched = _PATCHED.get((int(major), int(minor)), 0)
    if not rest.isdigit() or int(rest) >= patched:
        return []
    releases = ", ".join(f"{series[0]}.{series[1]}.{first}" for series, first in _PATCHED.items())
    note = (
        f"ansible-core {version} may evaluate templates in text sent by hosts (CVE-2024-11079), unless your "
        "distribution has patched it. This collection guards against the problem, but your own tasks may not. "
        f"It is fixed in {releases}."
    )
    return [note]
