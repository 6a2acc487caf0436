# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Options for modules that access the cluster's Kubernetes API."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents ``kubeconfig`` and ``timeout``."""

    DOCUMENTATION = r"""
options:
  kubeconfig:
    description:
      - Path of the administrator's kubeconfig on the node. The default is the path given in the vendor's documentation.
    type: path
    default: /etc/kubernetes/admin.conf
  timeout:
    description:
      - Maximum total time to wait, in seconds.
    type: float
    default: 120
"""
