# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text that a host has sent is never evaluated as a template. ``make compat`` runs this where it matters."""

import re
from pathlib import Path

import pytest
import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import host_text

ROOT = Path(__file__).resolve().parents[3]
#: What comes from the inventory, and not from a task
OF_THE_INVENTORY = re.compile(r"hostvars(\.localhost|\[.+?\])\.(ansible_|inventory_|dsm_|rehearsal_|dr_restore_)\w+")
#: Their results are only true or false.
CONDITIONS = ("when", "changed_when", "failed_when", "until")


def texts_in(node):
    if isinstance(node, yaml.MappingNode):
        for key, value in node.value:
            if key.value not in CONDITIONS:
                yield from texts_in(value)
    elif isinstance(node, yaml.SequenceNode):
        for item in node.value:
            yield from texts_in(item)
    elif node is not None:
        yield node


def test_a_template_reads_what_other_hosts_have_sent_through_a_filter_of_the_collection():
    files = [*(ROOT / "playbooks").rglob("*.yml"), *(ROOT / "roles").rglob("*.yml")]
    texts = [(path, text) for path in files for text in texts_in(yaml.compose(path.read_text(), yaml.CSafeLoader))]
    reading = [(path, text) for path, text in texts if "hostvars" in OF_THE_INVENTORY.sub("", text.value)]
    unguarded = [
        f"{path.relative_to(ROOT)}:{text.start_mark.line + 1}"
        for path, text in reading
        if "{{" in text.value and "| kmsops.fortanix_dsm." not in text.value
    ]
    assert len(reading) > 40
    assert unguarded == []


@pytest.mark.parametrize("version", ["2.16.3", "2.16.13", "2.17.6", "2.18.0"])
def test_a_release_without_the_patch_gets_a_note_with_the_patched_ones(version):
    (note,) = host_text.list_unpatched_ansible_notes(version)
    assert version in note and "2.16.14, 2.17.7, 2.18.1" in note


@pytest.mark.parametrize("version", ["2.16.14", "2.17.7", "2.18.1", "2.19.0", "2.22.0rc1", "2.23.0.dev0"])
def test_a_patched_release_gets_none(version):
    assert host_text.list_unpatched_ansible_notes(version) == []
