# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the private parts of Ansible on which safety or secrecy depends, before a run relies on them."""

from __future__ import annotations

import typing as t

from ansible import template

from ...module_utils._base.problems import Problem
from .._output import masked_secrets
from .._settings import host_variables, tested_releases, value_origins


def check_internals(hostvars: object, more_consequences: t.Sequence[str] = ()) -> list[Problem]:
    """Return a reason if Ansible does not behave as the tested releases do. Call this from a running task."""
    consequences = list(more_consequences)
    if not value_origins.are_origins_known(hostvars):
        consequences.append("distinguish the decisions in its command from lines that were left in the inventory")
    if not _can_mask_secrets():
        consequences.append("keep secrets out of its records")
    if not _can_protect_text():
        consequences.append("prevent text from hosts from being evaluated as a template")
    return [tested_releases.explain_mismatch(consequences)] if consequences else []


def _can_mask_secrets() -> bool:
    """Releases before 2.22 have no register of secrets, so they have nothing to mask."""
    return tested_releases.read_series() < (2, 22) or masked_secrets.is_masking_available()


def _can_protect_text() -> bool:
    if host_variables.BEFORE_2_19:
        return hasattr(host_variables.protect_from_templating("{{ text }}"), "__UNSAFE__")
    protected = host_variables.protect_from_templating(template.trust_as_template("{{ text }}"))
    return not template.is_trusted_as_template(protected)
