# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
dsm_isolate_argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab", isolate-host, "{{ inventory_hostname }}"]
dsm_unisolate_argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab", unisolate-host, "{{ inventory_hostname }}"]
