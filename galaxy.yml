# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
namespace: kmsops
name: fortanix_dsm
version: 0.8.0
readme: README.md
authors:
  - The kmsops.fortanix_dsm contributors
description: >-
  Disaster recovery for Fortanix DSM clusters. Prepares DR nodes, copies backups to another region and verifies them,
  rehearses recovery, and handles failover and failback.
license:
  - GPL-3.0-or-later
tags:
  - security
  - infrastructure
  - backup
  - disaster_recovery
  - kms
  - hsm
  - fortanix
  - sdkms
dependencies: {}
build_ignore:
  - .ansible
  - .cache
  - .ci
  - .config
  - .git-blame-ignore-revs
  - .github
  - .gitignore
  - .hypothesis
  - .mypy_cache
  - .pytest_cache
  - .python-version
  - .ruff_cache
  - .venv
  # Its targets need lab, requirements and tests.
  - Makefile
  - awx/context
  - bench
  - build
  # What discover writes: it may have secrets.
  - inventory
  - lab
  - molecule
  - requirements
  - simulator
  # Everything in tests except config.yml, which Automation Hub requires. These patterns cannot express an exception.
  - tests/[!c]*
  - tests/com*
  - tests/conftest.py
  - tests/contract
  - "*.tar.gz"
