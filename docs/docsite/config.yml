# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Modules are addressed by their short names: plugins/modules has no subdirectories.
flatmap: false
changelog:
  # make docs includes CHANGELOG.md instead.
  write_changelog: false
