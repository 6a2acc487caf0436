# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The option that lists the production endpoints which an isolated host must not reach."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents ``isolation``."""

    DOCUMENTATION = r"""
options:
  isolation:
    description:
      - The endpoints from which this host must be isolated. Isolation is tested from this host immediately before the
        first change.
      - The module refuses to run if an endpoint responds. If an endpoint actively rejects the connection, the module
        refuses with V(ISOLATION_UNPROVED). You can override this refusal, because the rejection may come from a packet
        filter.
    type: dict
    required: true
    suboptions:
      service_name:
        description:
          - Host name that clients use to reach DSM. It must not point to this host.
          - If it does, the module refuses with V(SERVICE_LEADS_HERE). You can override this refusal for a recovery, but
            not for a rehearsal.
        type: str
      service_address:
        description:
          - Address that clients use to reach DSM. It must not be configured on this host, not even on the loopback
            interface.
        type: str
      production_endpoints:
        description:
          - All production endpoints.
        type: list
        elements: dict
        required: true
        suboptions:
          address:
            description:
              - IP address or host name.
            type: str
            required: true
          port:
            description:
              - TCP port.
            type: int
            default: 443
      timeout:
        description:
          - Time after which an endpoint is considered unreachable, in seconds.
        type: float
        default: 3
"""
