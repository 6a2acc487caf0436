# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looking up a sample of each backup's files finds the same fragments as comparing all backups with each other."""

from __future__ import annotations

from types import SimpleNamespace
from unittest import mock

from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.file_list import FileList
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.manifest_entries import FileEntry
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention import backup_fragments

#: Each backup maps its file names to their contents.
BACKUPS = st.lists(st.dictionaries(st.sampled_from("abcde"), st.sampled_from("01"), min_size=1), max_size=8)


@given(BACKUPS)
def test_each_fragment_is_found_in_the_last_backup_that_contains_it(backups: list[dict[str, str]]) -> None:
    manifests = [
        SimpleNamespace(
            id=number,
            files=FileList.of(FileEntry(name, 1, number, content * 64) for name, content in files.items()),
        )
        for number, files in enumerate(backups)
    ]
    expected = {
        part: whole
        for part, few in enumerate(backups)
        for whole, many in enumerate(backups)
        if few.items() < many.items()
    }
    with mock.patch.object(backup_fragments, "_SAMPLE", 2):
        assert backup_fragments.find_fragments(manifests) == expected
