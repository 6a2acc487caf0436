# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
quorum_watch_endpoints: "{{ 'production_endpoints' | kmsops.fortanix_dsm._site }}"
quorum_watch_replaced: "{{ 'replaced_endpoints' | kmsops.fortanix_dsm._site }}"
quorum_watch_interval: 60
quorum_watch_heartbeat: 86400
quorum_watch_timeout: 10
quorum_watch_directory: /opt/kmsops/quorum-watch
