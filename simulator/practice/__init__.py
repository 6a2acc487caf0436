# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated site for people: a shell, the command ``site``, and exercises. See ``docs/options/practice.md``."""
