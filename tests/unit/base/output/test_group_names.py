# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advice uses the names that a site has for its groups."""

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.entry_wording import Clause
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.line_wrapping import wrap_messages
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.selected_hosts import SelectedHosts


def test_groups_get_their_own_names_and_variables_and_paths_keep_theirs():
    run = RunNotes("cluster_status")
    run.note_selection(SelectedHosts({"dsm_nodes_group": "hsm"}))
    text = "Add it to dsm_nodes or dsm_dr_nodes. See dsm_nodes_group in group_vars/dsm_nodes."
    assert wrap_messages(run, [Clause(text)], 100) == [text.replace("to dsm_nodes", "to hsm")]
