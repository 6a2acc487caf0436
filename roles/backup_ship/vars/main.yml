# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A caller that has made a plan of its own passes __backup_ship_around instead.
__backup_ship_plan: "{{ __dsm_planned if 'backup_ship' | kmsops.fortanix_dsm._is_called_directly else {} }}"
__backup_ship_api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"
