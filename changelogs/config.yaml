# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# CHANGELOG.md is written by hand, and `make pages` makes changelog.yaml of it. There are no fragments.
---
title: kmsops.fortanix_dsm
changes_file: changelog.yaml
changes_format: combined
keep_fragments: false
notesdir: fragments
