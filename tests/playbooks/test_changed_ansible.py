# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""If Ansible's internals change, no line in the inventory becomes a decision, and backups are still shipped."""

from __future__ import annotations

import pytest
from guide_site import GuideSite
from own_plays import patch_ansible, play_own

pytestmark = pytest.mark.core
#: Ansible itself keeps working, but the collection no longer recognises ``hostvars``. Unit tests cover the recognition.
WRAPPED_HOSTVARS = """
    from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import value_origins

    value_origins._find_sources = lambda hostvars: None
"""


def test_a_failover_stops_and_names_the_ways_out(recovered: GuideSite) -> None:
    patch_ansible(recovered, WRAPPED_HOSTVARS)
    recovered.variables.update(dsm_start_over=True, dsm_attested_by="Ada")
    restored = recovered.cluster_on("dr1")
    played = play_own(recovered, {"import_playbook": "kmsops.fortanix_dsm.fail_over"}, dsm_confirm="dr1")
    assert played.code != 0 and recovered.cluster_on("dr1") == restored, played.output
    assert played.data.codes("error") == ["ANSIBLE_UNSUPPORTED"] and "recovery kit" in played.summary


def test_shipping_continues_with_a_warning(site: GuideSite) -> None:
    patch_ansible(site, WRAPPED_HOSTVARS)
    site.deliver_scheduled("today")
    played = play_own(site, {"import_playbook": "kmsops.fortanix_dsm.ship_backups"})
    assert played.code == 0 and site.events("shipped") and "ANSIBLE_UNSUPPORTED" in played.codes, played.output
