# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# For ansible-test, which up to ansible-core 2.16 expects modules to support Python 2.
modules:
  python_requires: ">=3.8"
