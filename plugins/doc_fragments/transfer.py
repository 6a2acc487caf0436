# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Options for modules that transfer backups between hosts."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents limits for speed, timeouts and free space."""

    DOCUMENTATION = r"""
options:
  headroom:
    description: Additional free space to require, as a fraction of the backup size.
    type: float
    default: 0.1
  workers:
    description:
      - Maximum number of parallel connections to one host, from 1 to 8. One connection is used for every 4 MiB of a
        backup.
      - The connections use less than 200 MB of memory in total, regardless of the backup size.
    type: int
    default: 8
  rate_limit:
    description:
      - Maximum combined transfer rate of all connections and sources, in bytes per second. Unlimited by default.
      - Delays caused by the limit do not count towards O(stall_timeout). Below 2 MiB per second, fewer than 8
        connections are used.
    type: int
  connect_timeout:
    description: Time to wait for a connection, in seconds.
    type: float
    default: 30
  stall_timeout:
    description: Close a connection if it transfers no data for this many seconds. There is no overall timeout.
    type: float
    default: 60
"""
