# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interactive simulated site: a shell, the ``site`` command and exercises. See ``docs/options/practice.md``."""
