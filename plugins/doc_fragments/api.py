# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Options for modules that send requests to the DSM API."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents the CA and ``timeout``. The variation ``login`` adds the endpoint and the API key of an app."""

    DOCUMENTATION = r"""
options:
  ca_path:
    description:
      - PEM file with the CA certificates that are trusted to sign the API certificate.
      - Defaults to the CAs that the host trusts. Verification cannot be disabled.
    type: path
  ca_pem:
    description:
      - The CA certificates as PEM text, for hosts that do not have the file, for example
        C(lookup('ansible.builtin.file', ...)).
    type: str
  timeout:
    description:
      - Time to wait for each response, in seconds.
    type: float
    default: 10
"""

    LOGIN = r"""
options:
  endpoint:
    description: The node or service to connect to.
    type: dict
    required: true
    suboptions:
      address:
        description: Address to connect to.
        type: str
        required: true
      port:
        description: Port of the API.
        type: int
        default: 443
      host:
        description: Name to request and to verify in the certificate. Defaults to the address.
        type: str
  api_key:
    description:
      - API key of a crypto app that can manage and use keys in its default group. The group must not have a quorum
        approval policy.
    type: str
"""
