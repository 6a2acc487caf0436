# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The file that holds the appliances' answers. A play sets the file name in __dsm_answers_name.
__dsm_answers_host: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting }}"
__dsm_answers_path: >-
  {{ ['dsm_report_directory' | kmsops.fortanix_dsm._setting, __dsm_answers_name] | path_join | kmsops.fortanix_dsm._resolve_output_path(__dsm_answers_host) }}
__dsm_answers_files: "{{ [] if ansible_check_mode else [__dsm_answers_path] }}"
__dsm_answers_steps: "{{ [] if ansible_check_mode else ['Please review the report, which contains no secrets, and send it to the maintainers.'] }}"
