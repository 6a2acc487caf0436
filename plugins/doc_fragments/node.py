# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Options for modules that read the state of the node on which they run."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents ``state_paths``. The variation ``own_api`` documents the access to the node's own DSM API."""

    DOCUMENTATION = r"""
options:
  state_paths:
    description:
      - Directories that hold the Kubernetes and database state on this node.
      - A node is clean if none of these directories contains a cluster file. In a directory named C(kubernetes),
        cluster files are kubeconfigs, the CA and manifests. In a directory named C(etcd), they are the files below
        C(member). In any other directory, every file that is not hidden counts.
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
      - Private. M(kmsops.fortanix_dsm.cluster_info) options with which to query the node afterwards, to save a separate
        call.
    type: dict
    version_added: 0.5.0
"""

    OWN_API = r"""
options:
  api_address:
    description:
      - Address of this node's own DSM API.
      - Defaults to the node's first address. With the default, the API is queried only if O(ca_path) or O(ca_pem) is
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
      - The CA certificates as PEM text, for nodes that do not have the file.
    type: str
"""
