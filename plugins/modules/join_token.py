#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: join_token
short_description: Create or delete join tokens
version_added: 0.1.0
description:
  - Runs C(kubeadm token) on a member. Returns an existing token that is valid for long enough, or creates a new one and
    marks it as created by this collection.
  - The module deletes only tokens that have this mark.
  - The token is a secret that allows nodes to join the cluster. Set C(no_log) on the task. Delete the token after the
    join, but never while a join is pending.
notes:
  - O(appliance) has no effect on this module. The option is accepted so that C(module_defaults) can set it for the
    whole action group.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
options:
  state:
    description:
      - V(present) returns a token. V(absent) deletes tokens that are marked as created by this collection.
    type: str
    choices: [present, absent]
    default: present
  min_ttl:
    description:
      - Minimum remaining validity of an existing token, in seconds. Must be longer than the longest join, including its
        approval.
    type: int
    default: 3600
  ttl:
    description:
      - Validity of a new token, in seconds. Increased to O(min_ttl) if shorter.
    type: int
    default: 14400
  token:
    description:
      - With O(state=absent), the token to delete, or its first six characters. By default, all tokens marked with
        O(run_id) are deleted.
    type: str
  run_id:
    description:
      - Identifier of the run, which is included in a new token's mark.
    type: str
"""

EXAMPLES = r"""
- name: Get a token from a member
  kmsops.fortanix_dsm.join_token:
    min_ttl: 5400
    run_id: 2026-11-22-join
  delegate_to: fra-dsm1
  register: join
  no_log: true

- name: Delete the tokens that this run created
  kmsops.fortanix_dsm.join_token:
    state: absent
    run_id: 2026-11-22-join
  delegate_to: fra-dsm1
"""

RETURN = r"""
token:
  description: The token. Null with O(state=absent), and in check mode if a new one would be created.
  returned: success
  type: str
token_id:
  description: The first six characters of the token, which are not secret.
  returned: success
  type: str
  sample: abcdef
created_by_us:
  description: Whether the token is marked as created by this collection.
  returned: success
  type: bool
expires:
  description: When the token expires (UTC). Null if it never expires, or if this is not known yet.
  returned: success
  type: str
  sample: "2026-11-22T05:00:00Z"
deleted:
  description: IDs of the deleted tokens.
  returned: O(state=absent)
  type: list
  elements: str
"""

import datetime
import typing as t

from ..module_utils._base import errors, module
from ..module_utils._base.process.runner import CompletedCommand
from ..module_utils._cluster.parsers import kubeadm

MARK = "kmsops.fortanix_dsm"


def run_kubeadm_token(
    context: module.ModuleContext, *words: str, reading: bool = False, check: bool = True
) -> CompletedCommand:
    """Run ``kubeadm token`` with these arguments, and return the result."""
    environ = {"KUBECONFIG": context.params["kubeconfig"]}
    return context.runner.run(
        ["kubeadm", "token", *words],
        timeout=context.params["timeout"],
        environ=environ,
        reading=reading,
        check=check,
    )


def list_tokens(context: module.ModuleContext) -> list[kubeadm.BootstrapToken]:
    """Return the tokens. They are read as JSON if this version of kubeadm supports it."""
    done = run_kubeadm_token(context, "list", "-o", "json", reading=True, check=False)
    if done.rc != 0:
        done = run_kubeadm_token(context, "list", reading=True)
    return kubeadm.parse_token_list(done.stdout)


def build_token_description(run_id: str | None) -> str:
    return f"{MARK} run={run_id or 'none'}"


def find_or_create_token(context: module.ModuleContext) -> module.ModuleOutcome:
    now = datetime.datetime.now(datetime.timezone.utc)
    # Use the token that expires last. Tokens that never expire are a risk and are not reused.
    usable = [
        token
        for token in list_tokens(context)
        if "authentication" in token.usages and token.expires and token.seconds_left(now) >= context.params["min_ttl"]
    ]
    best = max(usable, key=lambda token: token.seconds_left(now), default=None)
    before = {"token_ids": sorted(token.token_id for token in usable)}
    if best is not None:
        return build_token_outcome(False, before, before, best)
    if context.check_mode:
        return build_token_outcome(True, before, {"token_ids": ["(a new one)"]}, None)
    life = max(context.params["ttl"], context.params["min_ttl"])
    done = run_kubeadm_token(
        context, "create", "--ttl", f"{life}s", "--description", build_token_description(context.params["run_id"])
    )
    value = kubeadm.parse_created_token(done.stdout)
    made = next((token for token in list_tokens(context) if token.token == value), None)
    if made is None:
        raise errors.Unreadable(
            "A token was created, but kubeadm does not list it.", remedy="Check kubeadm token list on that member."
        )
    return build_token_outcome(True, before, {"token_ids": [made.token_id]}, made)


def build_token_outcome(
    changed: bool, before: t.Any, after: t.Any, token: kubeadm.BootstrapToken | None
) -> module.ModuleOutcome:
    return module.ModuleOutcome(
        changed,
        before,
        after,
        token=token.token if token else None,
        token_id=token.token_id if token else None,
        created_by_us=token.description.startswith(MARK) if token else True,
        expires=token.expires.strftime("%Y-%m-%dT%H:%M:%SZ") if token and token.expires else None,
    )


def delete_tokens(context: module.ModuleContext) -> module.ModuleOutcome:
    wanted = (context.params["token"] or "")[:6]
    marked = build_token_description(context.params["run_id"])
    tokens = list_tokens(context)
    chosen = [token for token in tokens if (token.token_id == wanted if wanted else token.description == marked)]
    foreign = [token.token_id for token in chosen if not token.description.startswith(MARK)]
    if foreign:
        raise errors.Refused(
            f"The token {', '.join(foreign)} was not created by this collection.",
            "TOKEN_NOT_OURS",
            "It may still be in use. If not, delete it with kubeadm token delete.",
        )
    for token in chosen:
        if not context.check_mode:
            run_kubeadm_token(context, "delete", token.token_id)
    ids = [token.token_id for token in tokens]
    gone = [token.token_id for token in chosen]
    return module.ModuleOutcome(
        bool(gone),
        {"token_ids": sorted(ids)},
        {"token_ids": sorted(set(ids) - set(gone))},
        token=None,
        token_id=wanted or None,
        created_by_us=bool(gone),
        expires=None,
        deleted=gone,
    )


def main() -> None:
    module.run_module(
        dict(
            module.build_kubeconfig_spec(),
            **module.build_appliance_spec(),
            state={"type": "str", "choices": ["present", "absent"], "default": "present"},
            min_ttl={"type": "int", "default": 3600},
            ttl={"type": "int", "default": 14400},
            token={"type": "str", "no_log": True},
            run_id={"type": "str"},
        ),
        lambda context: (
            find_or_create_token(context) if context.params["state"] == "present" else delete_tokens(context)
        ),
        required_if=[("state", "absent", ["token", "run_id"], True)],
    )


if __name__ == "__main__":
    main()
