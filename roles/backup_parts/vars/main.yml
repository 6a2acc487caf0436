# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__backup_parts_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(backup_parts_store) | string }}"
__backup_parts_recipients: >-
  {{ 'dsm_escrow_recipients' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
__backup_parts_secrets_bundle: >-
  {{ 'dsm_secrets_bundle' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}

__backup_parts_members: "{{ [backup_parts_members] | select | flatten(levels=1) }}"
__backup_parts_config_wanted: "{{ __backup_parts_recipients | length > 0 }}"
__backup_parts_secrets_wanted: "{{ __backup_parts_secrets_bundle | length > 0 }}"
__backup_parts_asked: "{{ __backup_parts_config_wanted | bool and __backup_parts_member | length > 0 }}"
__backup_parts_member: "{{ witnesses_member | default('') }}"
# Checksums of config.yaml and its recipients. If they change, config.yaml is encrypted again. They are only kept on the member,
# because the checksum of a file in which only the password is unknown would help to guess the password.
__backup_parts_certificates: "{{ (__backup_parts_texts | kmsops.fortanix_dsm._read_recipient_certificates).certificates }}"
__backup_parts_made_of: >-
  config {{ __backup_parts_config.stat.checksum | default('nothing') }}
  to {{ __backup_parts_certificates | map('hash', 'sha256') | sort | join(' ') }}
__backup_parts_current: >-
  {{ __backup_parts_bundle.stat.exists | default(false)
     and (__backup_parts_made.content | default('') | b64decode | trim) == __backup_parts_made_of | trim }}
__backup_parts_recipient_files: >-
  {{ __backup_parts_certificates | map('hash', 'sha256')
     | map('truncate', 20, true, '.pem') | map('regex_replace', '^', backup_parts_directory ~ '/') | list }}
__backup_parts_unusable: "{{ (__backup_parts_texts | kmsops.fortanix_dsm._read_recipient_certificates).unusable }}"
__backup_parts_chains: "{{ (__backup_parts_texts | kmsops.fortanix_dsm._read_recipient_certificates).chains }}"
__backup_parts_not_for: "{{ ' (the issuers in ' ~ __backup_parts_chains | join(', ') ~ ' cannot decrypt it)' if __backup_parts_chains else '' }}"
__backup_parts_config_origin: >-
  {{ __backup_parts_current | bool | ternary('the existing encrypted config.yaml on', 'a newly encrypted config.yaml from') }}
  {{ __backup_parts_member }}{{ __backup_parts_not_for }}
__backup_parts_plan: >-
  {{ ([__backup_parts_config_origin] if __backup_parts_config_wanted | bool else [])
     + (['the encrypted secrets'] if __backup_parts_secrets_wanted | bool else []) }}
__backup_parts_checks:
  - refuse: "{{ not (__backup_parts_config_wanted | bool or __backup_parts_secrets_wanted | bool) }}"
    code: NOTHING_TO_ESCROW
    message: there is nothing to store, because config.yaml has no encryption recipients and no secrets bundle is configured
    remedy: >-
      set dsm_escrow_recipients to the certificates of everyone who may decrypt config.yaml, or set dsm_secrets_bundle to an encrypted bundle
  - refuse: "{{ __backup_parts_config_wanted | bool and __backup_parts_member | length == 0 }}"
    code: NO_HEALTHY_MEMBER
    message: >-
      {{ (__backup_parts_members | length > 0) | ternary('none of ' ~ __backup_parts_members | join(', '), 'no host') }} is responding
      as a healthy member, so the current config.yaml cannot be read
    remedy: start a cluster member, or check it with cluster_info; previously stored files are kept
  - refuse: >-
      {{ __backup_parts_config_wanted | bool and __backup_parts_member | length > 0
         and not (__backup_parts_config.stat.exists | default(false)) }}
    code: CONFIG_MISSING
    message: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }} does not exist on {{ __backup_parts_member }}"
    remedy: set dsm_config_path to the config.yaml that the cluster was created with
  - refuse: "{{ __backup_parts_unusable | length > 0 }}"
    code: RECIPIENT_INVALID
    message: "these files cannot be used as recipient certificates: {{ __backup_parts_unusable | join(', ') }}"
    remedy: >-
      use files on the controller that contain only certificates in PEM format (openssl x509 -in FILE -out CERTIFICATE.pem
      extracts the first certificate from a file)
  - refuse: >-
      {{ __backup_parts_secrets_wanted | bool and __backup_parts_secrets_text | length == 0 }}
    code: BUNDLE_MISSING
    message: "{{ __backup_parts_secrets_bundle }} does not exist or is empty"
    remedy: >-
      create the bundle: openssl cms -encrypt -binary -aes256 -outform PEM -in SECRETS -out FILE RECIPIENT.pem
      (one certificate file per recipient)
  - refuse: "{{ __backup_parts_secrets_text | length > 0 and '-----BEGIN CMS-----' not in __backup_parts_secrets_text }}"
    code: NOT_ENCRYPTED
    message: "{{ __backup_parts_secrets_bundle }} is not an encrypted bundle in PEM format, so it was not copied from the controller"
    remedy: >-
      encrypt the bundle: openssl cms -encrypt -binary -aes256 -outform PEM -in SECRETS -out FILE RECIPIENT.pem
      (one certificate file per recipient)
