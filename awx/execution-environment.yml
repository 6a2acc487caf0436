# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The image that AWX runs the playbooks in. It has the collection, so jobs need neither Git nor Galaxy.
# Beside this file: the collection, from ansible-galaxy collection build. Build with ansible-builder build.
version: 3
images:
  base_image:
    # No digest, because none has been tested: this project does not build the image. Add the one that you have reviewed: NAME@sha256:...
    name: docker.io/rockylinux/rockylinux:9.6
dependencies:
  python_interpreter:
    package_system: python3.11
    python_path: /usr/bin/python3.11
  # 2.19 is the last release that can manage appliances with Python 3.8. It supports Python 3.11 to 3.13 on the controller.
  # If the backup store has Python 3.15, use ansible-core 2.22 instead, on a base image with Python 3.13 or newer.
  ansible_core:
    package_pip: ansible-core==2.19.15
  ansible_runner:
    package_pip: ansible-runner==2.4.3
  system:
    - openssh-clients
    - openssl
  galaxy:
    collections:
      - name: /build/collections/kmsops-fortanix_dsm-0.8.0.tar.gz
        type: file
      # For a step in dsm_open_service_steps, remove the # from the lines that name it.
      # - {name: community.general, version: 14.1.0}  # nsupdate, haproxy
      # - {name: amazon.aws, version: 12.1.0}  # route53; ansible-builder adds boto3
  # python: [dnspython]  # nsupdate
  # Only the store needs it, which has its own.
  exclude:
    python:
      - paramiko
additional_build_steps:
  append_final:
    # AWX has no such setting for a job template, and lets no credential set it.
    - ENV ANSIBLE_DISPLAY_SKIPPED_HOSTS=false
additional_build_files:
  - src: kmsops-fortanix_dsm-0.8.0.tar.gz
    dest: collections
