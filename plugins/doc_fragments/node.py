# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Options of modules that read the state of the node on which they run."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents ``state_paths``. The variation ``own_api`` documents the access to the node's own DSM API."""

    DOCUMENTATION = r"""
options:
  state_paths:
    description:
      - Directories with the state of Kubernetes and the database on this node.
      - A node is clean if none of them contains a file that proves a cluster. In a directory called C(kubernetes), that
        is a kubeconfig, the CA or a manifest. In one called C(etcd), it is a file below C(member). In all others, it is
        any file that is not hidden.
    type: list
    elements: path
    default:
      - /etc/kubernetes
      - /var/lib/etcd
      - /var/lib/cassandra
"""

    READ_BACK = r"""
options:
  read_back:
    description:
      - Private. Options of M(kmsops.fortanix_dsm.cluster_info), with which the node is read afterwards. This saves a
        call.
    type: dict
    version_added: 0.5.0
"""

    OWN_API = r"""
options:
  api_address:
    description:
      - Address of this node's own DSM API.
      - Defaults to the first address of the node. In this case, the API is only queried if O(ca_path) or O(ca_pem) is
        set.
    type: str
  api_port:
    description:
      - Port of this node's own DSM API.
    type: int
    default: 443
  api_host:
    description:
      - Host name to verify in the API certificate. Defaults to O(api_address).
    type: str
  ca_path:
    description:
      - PEM file with the CA certificates that are trusted to sign the API certificate.
      - Verification cannot be disabled.
    type: path
  ca_pem:
    description:
      - Content of such a file, for nodes that do not have it.
    type: str
"""
