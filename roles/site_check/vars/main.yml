# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A playbook has no role, and passes its needs in variables such as dsm_if_outdated.
__site_check_store: "{{ __site_check_selection.store if site_check_role else 'store' | kmsops.fortanix_dsm._site }}"
