# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Galaxy and antsibull-docs show these links on every page. The project has no public repository, tracker or forum.
# If you publish the collection, add edit_on_github and your addresses here, and repository in galaxy.yml.
extra_links: []
communication: {}
