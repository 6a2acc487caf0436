# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a user's own plays on a simulated site, optionally under an Ansible that behaves differently."""

from __future__ import annotations

import json
import textwrap
from typing import Any

from playbook_site import STORE, STORE_HOST, Played, Site

_CALLBACK = """
from ansible.plugins.callback import CallbackBase

{patch}

class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "patch"
"""


def include(role: str, **keywords: Any) -> dict[str, Any]:
    return {"ansible.builtin.include_role": {"name": f"kmsops.fortanix_dsm.{role}"}, **keywords}


def import_(role: str, **keywords: Any) -> dict[str, Any]:
    return {"ansible.builtin.import_role": {"name": f"kmsops.fortanix_dsm.{role}"}, **keywords}


def play_own(site: Site, play: dict[str, Any], *options: str, **variables: Any) -> Played:
    """Run one play, or one ``import_playbook``, with these extra variables."""
    defaults = {} if "import_playbook" in play else {"gather_facts": False}
    (site.top / "own.yml").write_text(json.dumps([defaults | play]))
    return site.play("own.yml", *options, **variables)


def patch_ansible(site: Site, code: str) -> None:
    """Run this code in Ansible's main process, before the first task of each of the site's own playbooks."""
    (site.top / "callback_plugins").mkdir()
    (site.top / "callback_plugins" / "patch.py").write_text(_CALLBACK.format(patch=textwrap.dedent(code)))


def list_recorded_results(site: Site) -> list[str]:
    """Return the results in the store's records of rehearsals and recoveries, oldest first."""
    records = sorted(site.file(STORE_HOST, STORE).glob("*/drills/*.json"))
    return [json.loads(path.read_text()).get("result") for path in records]
