# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook that a user wrote with filters of an earlier release still gets its answers."""

from __future__ import annotations

import json
import time

from playbook_site import Site

PLAYBOOK = """
- name: Decide with the filters
  hosts: dr1
  gather_facts: false
  collections: [kmsops.fortanix_dsm]
  tasks:
    - name: Ask the node
      kmsops.fortanix_dsm.cluster_info:
      register: own
    - name: Ask the members
      kmsops.fortanix_dsm.cluster_info:
      delegate_to: "{{ __witnesses_member }}"
      loop: "{{ groups.dsm_nodes }}"
      loop_control: {loop_var: __witnesses_member}
      failed_when: false
      ignore_unreachable: true
      register: asked
    - name: Read the event log
      kmsops.fortanix_dsm.ledger: {store: /srv/dsm-store, events: false}
      delegate_to: store1
      register: log
    - name: List the backups
      kmsops.fortanix_dsm.backup_info: {store: /srv/dsm-store}
      delegate_to: store1
      register: catalogue
    - name: Determine the state of the node
      ansible.builtin.set_fact:
        state: >-
          {{ own | kmsops.fortanix_dsm.dsm_node_state(
               'dr1', host='dr1', members=asked.results, ledger=log, backups=catalogue.backups) }}
        members: "{{ asked.results | kmsops.fortanix_dsm.dsm_witnesses }}"
    - name: Check the answers
      ansible.builtin.assert:
        that: EXPECTED
      vars:
        recovery: "{{ state | kmsops.fortanix_dsm.dsm_recovery_plan(log, catalogue, accept=[]) }}"
        choice: "{{ catalogue.backups | kmsops.fortanix_dsm.dsm_backup_choice('dr1') | map(attribute='id') | list }}"
        preparation: "{{ state | kmsops.fortanix_dsm.dsm_preparation_steps(members.cluster, log.folded, 'dr1') }}"
        again: "{{ state | kmsops.fortanix_dsm.dsm_preparation_steps(members.cluster, log.folded, 'dr1', true) }}"
        against: "{{ state | kmsops.fortanix_dsm.dsm_preparation_reasons([], members) | map(attribute='code') | list }}"
        expansion: "{{ state | kmsops.fortanix_dsm.dsm_expansion_plan(members, members) }}"
        listed: "{{ asked.results[0] | kmsops.fortanix_dsm.dsm_hosts_of_cluster(groups.all, hostvars) }}"
        new: {name: dr1, version: 5.4.2031}
        replacement: >-
          {{ new | kmsops.fortanix_dsm.dsm_replacement_plan(own, groups.dsm_nodes[2], members) }}
        cancelling: >-
          {{ state | kmsops.fortanix_dsm.dsm_abort_reasons(own, [], '', '') | map(attribute='code') | list }}
"""


def check(site: Site, *expected: str) -> None:
    """Assert expressions. ``F.`` stands for the beginning of the name of a filter."""
    that = [one.replace("F.", "kmsops.fortanix_dsm.dsm_") for one in expected]
    (site.top / "own.yml").write_text(PLAYBOOK.replace("EXPECTED", json.dumps(that)))
    played = site.play("own.yml")
    assert played.code == 0, played.output


def test_a_dr_node_is_ready_by_all_filters(prepared: Site) -> None:
    check(
        prepared,
        "state.kind == 'standby' and state.actions.fail_over == 'go' and state.reasons.fail_over == []",
        "recovery.steps == ['isolate', 'create', 'restore', 'prove'] and recovery.reasons == []",
        "recovery.candidates == choice and choice == catalogue.backups | map(attribute='id') | list",
        "preparation == [] and against == []",
        "again == ['join', 'golden_backup', 'remove', 'reset', 'set_aside']",
        "not expansion.join and expansion.reasons[0].code == 'NO_HEALTHY_MEMBER'",
        "listed == groups.dsm_nodes",
        "replacement.steps == ['join', 'remove'] and replacement.reasons == []",
        "cancelling == []",
        "(state | kmsops.fortanix_dsm.dsm_node_report)[0] == 'dr1: a DR node with a backup that it can decrypt'",
    )


def test_a_recovery_is_cancelled_by_a_person_only(recovered: Site) -> None:
    check(
        recovered,
        "state.kind == 'recovery' and state.actions.prepare == 'refuse'",
        "cancelling == ['PRODUCTION_SILENT', 'NOT_ATTESTED']",
    )


def test_filters_go_by_their_arguments(prepared: Site) -> None:
    """The master key was rotated after the preparation, and before two scheduled backups."""
    prepared.wait(3600)
    rotated = time.strftime("'%Y-%m-%dT%H:%M:%SZ'", time.gmtime(prepared.world.now()))
    prepared.wait(2 * 3600)
    for day in ("monday", "tuesday"):
        prepared.deliver_scheduled(day)
    assert prepared.play("ship_backups").code == 0
    golden, _monday, tuesday = (backup for _kind, backup in prepared.events("shipped"))
    codes = "| map(attribute='code') | list"
    refused = "{'reasons': [{'code': 'MADE_UP', 'message': 'm', 'remedy': 'r', 'hard': true}]}"
    check(
        prepared,
        f"recovery.candidates == ['{tuesday}']",
        f"(state | F.recovery_plan(log, catalogue, rotated_at={rotated})).candidates == ['{golden}']",
        f"(state | F.recovery_plan(log, catalogue, tries=2)).candidates == ['{tuesday}', '{golden}']",
        f"(state | F.recovery_plan(log, catalogue, release='9.9.1')).reasons {codes} == ['NO_BACKUP']",
        "(state | F.recovery_plan(log, catalogue, drill=true)).steps == recovery.steps",
        "'=far' in (state | F.recovery_plan({'failed': true}, {}, 's', '/p', '', 'far')).reasons[0].remedy",
        f"'join' in state | F.preparation_steps(members.cluster, log.folded, 'dr1', false, {rotated})",
        f"state | F.preparation_reasons(again, members, minimum_size=4) {codes} == ['BELOW_MINIMUM']",
        f"state | F.preparation_reasons(again, members, own, {{'serial': 'x'}}) {codes} == ['SERIAL_MISMATCH']",
        f"state | F.preparation_reasons(again, members, backups={{'sources': []}}) {codes} == ['SOURCE_MISSING']",
        f"state | F.preparation_reasons([], members, rotated_at='today') {codes} == ['ROTATION_TIME_INVALID']",
        "(own | F.node_state('dr1', version='DSM 9.9.1')).version == '9.9.1'",
        f"'fail_over refuses: MADE_UP: m. Fix: r.' in state | F.node_report({refused})",
        f"(new | F.replacement_plan(own, 'dc3-n1', members, {refused})).reasons {codes} == ['MADE_UP']",
        f"(new | F.replacement_plan(own, 'dc3-n1', members, {{}}, {refused})).reasons {codes} == ['MADE_UP']",
    )


def test_filters_see_where_clients_are_led_and_what_forbids_a_join(recovered: Site) -> None:
    refused = "{'reasons': [{'code': 'MADE_UP', 'message': 'm', 'remedy': 'r', 'hard': true}]}"
    spare = "(own | combine({'membership': 'none', 'fingerprint': none, 'marker': none, 'cluster': none, 'host': {}}))"
    recovery = "[own | combine({'__witnesses_member': 'dr1'})] | F.witnesses"
    state = f"{spare} | F.node_state('spare1', ledger=log, backups=catalogue.backups)"
    check(
        recovered,
        "'SERVICE_LEADS_HERE' in state | F.abort_reasons(own, [], '203.0.113.11', 'Ada') | map(attribute='code')",
        f"({state} | F.expansion_plan({recovery}, members)).join",
        f"({state} | F.expansion_plan({recovery}, members, joining={refused})).reasons[0].code == 'MADE_UP'",
    )
