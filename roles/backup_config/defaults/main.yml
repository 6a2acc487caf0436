# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_config_apply: "{{ not 'backup_config' | kmsops.fortanix_dsm._is_called_directly or inventory_hostname == ansible_play_batch | first }}"
