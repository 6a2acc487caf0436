#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: health_info
short_description: Check the health of DSM endpoints
version_added: 0.1.0
description:
  - Sends the three documented health checks (plain, C(consistency=quorum) and C(consistency=all)) to every endpoint and
    evaluates the responses. The module never sends health checks with other parameters.
  - Each node is queried at its own address, because a load balancer hides failed nodes and read-only data centres. The
    service name is queried just as a client would query it.
  - C(204) means healthy and C(5xx) means unhealthy. Any other status comes from an intermediate proxy or load balancer,
    and results in V(unknown).
  - A failed quorum check alone does not result in V(read_only). A read request must also succeed, and the quorum check
    must then fail again.
options:
  endpoints:
    description: The endpoints to query, each with the address of a single node.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Display name in the result, for example the name of the node.
        type: str
        required: true
      address:
        description: Address to connect to.
        type: str
        required: true
      host:
        description:
          - Host name to request and to verify in the certificate, normally the service name. Defaults to the address.
        type: str
      port:
        description: Port of the API.
        type: int
        default: 443
      cluster:
        description:
          - Fingerprint of this endpoint's cluster, if known, as returned by M(kmsops.fortanix_dsm.cluster_info). If two
            clusters are serving requests at the same time, the state is V(split_brain).
        type: str
  service_name:
    description: Service name of the cluster. It is resolved on this host, and all its addresses are queried.
    type: str
  service_port:
    description: Port of the service.
    type: int
    default: 443
  api_key:
    description:
      - API key of an app. If set, the read request is a login. Otherwise, it is a version query.
      - Only a login proves that clients can read, because a version query needs no database.
      - The key is used only for an endpoint that appears to be V(read_only).
    type: str
  kubeconfig:
    description:
      - Path of the administrator's kubeconfig, if this host is a cluster member. If set, the module also reads the
        nodes and the database ring. The nodes and their labels are unknown while the control plane has no quorum.
    type: path
  nodetool_argv:
    description:
      - Command that runs C(nodetool) on this host without Kubernetes, as a list of arguments. C(status) is appended.
      - If omitted, the database ring can be read only while the control plane has a quorum.
    type: list
    elements: str
    default: []
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.api
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.api_group
seealso:
  - name: Read-Only Mode of Operation
    description: The vendor's article on read-only mode and the quorum health check.
    link: https://support.fortanix.com/v1/docs/fortanix-data-security-manager-read-only-mode-of-operation
"""

EXAMPLES = r"""
- name: Check the health of each node and of the service name
  kmsops.fortanix_dsm.health_info:
    ca_path: /etc/ssl/certs/dsm-ca.pem
    service_name: dsm.example.com
    endpoints:
      - name: fra-dsm1
        address: 192.0.2.11
        host: dsm.example.com
      - name: ams-dsm1
        address: 198.51.100.11
        host: dsm.example.com
  register: health

- name: Fail unless the cluster accepts writes
  ansible.builtin.assert:
    that: health.summary.writable
    fail_msg: "The cluster is {{ health.summary.state }}"
"""

RETURN = r"""
endpoints:
  description: One entry for each endpoint, in the given order, followed by one for each address of the service name.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Name of the endpoint. For a service address, this is the service name.
      type: str
      sample: fra-dsm1
    address:
      description: The queried address.
      type: str
      sample: 192.0.2.11
    port:
      description: The queried port.
      type: int
      sample: 443
    service:
      description: Whether this is an address of the service name.
      type: bool
    cluster:
      description: Value of O(endpoints[].cluster), or V(null).
      type: str
    state:
      description: V(full), V(degraded), V(read_only), V(down), V(unreachable) or V(unknown).
      type: str
      sample: full
    reason:
      description: Reason for the state, in one sentence.
      type: str
      sample: all replicas respond
    answers:
      description:
        - The responses to V(plain), V(quorum) and V(all), each with C(status), the HTTP status, and C(seconds).
        - If there is no HTTP status, C(failure) is the type of failure (for example V(tls)), C(why) is the cause (for
          example the certificate's expiry date) and C(remedy) is the fix.
        - C(connected) indicates whether the address accepted the connection. If a cache or proxy responded instead of
          the node, C(between) contains its name and the state is V(unknown).
      type: dict
      sample: {plain: {status: 204, failure: null, why: null, remedy: null, seconds: 0.01}}
    confirmed_by:
      description: >-
        The read request (V(login) or V(version)) that confirmed V(read_only). V(null) if no read request was needed.
      type: str
    reading:
      description:
        - Result of the read request. One of V(answered), V(refused) (the credentials are wrong), V(late) (the request
          timed out), V(blocked) (a firewall or proxy responded) or V(failed). V(null) if no read request was needed.
      type: str
cluster_seen:
  description:
    - State of the cluster as reported on this host, or V(null) without O(kubeconfig). C(nodes) lists each node's
      C(name), C(addresses), C(datacenter) label and C(backend) (whether its DSM pod is ready). C(ring) lists each
      node's C(address), C(code) and C(datacenter). Each list is V(null) if unknown.
    - A node's C(guest) is V(true) while the node is a member only to be prepared as a DR node. New in version 0.4.0.
    - A node's C(database) contains the C(namespace), C(name) and C(ready) state of its database pod, or is V(null).
    - C(problems) explains any missing information.
  returned: success
  type: dict
summary:
  description: Summary of all endpoints.
  returned: success
  type: dict
  contains:
    state:
      description: V(full), V(degraded), V(read_only), V(down), V(unreachable), V(split_brain) or V(unknown).
      type: str
    serving:
      description: Number of endpoints that are serving requests, including V(read_only) endpoints.
      type: int
    endpoints:
      description: Number of queried endpoints.
      type: int
    writable:
      description: Whether at least one endpoint accepts writes and there is no split brain.
      type: bool
    clusters:
      description: The clusters to which the serving endpoints belong.
      type: list
      elements: str
    states:
      description: Number of endpoints in each state.
      type: dict
"""

import socket
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..module_utils._api import health
from ..module_utils._api.client import ApiClient, ApiEndpoint, build_api_spec
from ..module_utils._base.module import ModuleContext, ModuleOutcome, build_appliance_spec, run_module
from ..module_utils._cluster.cached_cluster_view import read_cached_cluster
from ..module_utils._cluster.local_node import resolve_host_name

ARGUMENT_SPEC = dict(
    build_api_spec(),
    **build_appliance_spec(),
    endpoints={
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "address": {"type": "str", "required": True},
            "host": {"type": "str"},
            "port": {"type": "int", "default": 443},
            "cluster": {"type": "str"},
        },
    },
    service_name={"type": "str"},
    service_port={"type": "int", "default": 443},
    api_key={"type": "str", "no_log": True},
    kubeconfig={"type": "path"},
    nodetool_argv={"type": "list", "elements": "str", "default": []},
)


def probe_endpoints(context: ModuleContext) -> ModuleOutcome:
    """Query all endpoints in parallel. Otherwise, the timeouts of those that do not respond would add up."""
    params = context.params
    wanted = [dict(endpoint, service=False) for endpoint in params["endpoints"]]
    if params["service_name"]:
        wanted.extend(_list_service_endpoints(params["service_name"].strip(), params["service_port"]))
    with ThreadPoolExecutor(max_workers=32) as pool:
        seen = pool.submit(_read_cluster_view, context) if params["kubeconfig"] else None
        endpoints = list(pool.map(lambda endpoint: _probe_endpoint(endpoint, params), wanted))
        cluster = seen.result() if seen else None
    return ModuleOutcome(
        False, endpoints=endpoints, cluster_seen=cluster, summary=health.summarise_endpoints(endpoints)
    )


def _read_cluster_view(context: ModuleContext) -> dict[str, t.Any]:
    params = context.params
    return read_cached_cluster(
        context.runner,
        params["kubeconfig"],
        params["nodetool_argv"],
        params["timeout"],
        socket.gethostname(),
        context.appliance,
    )


def _list_service_endpoints(name: str, port: int) -> list[dict[str, t.Any]]:
    """Return an endpoint for each address of the service name."""
    entry = {"name": name, "host": name, "port": port, "cluster": None, "service": True}
    return [dict(entry, address=address) for address in resolve_host_name(name) or [name]]


def _probe_endpoint(endpoint: dict[str, t.Any], params: dict[str, t.Any]) -> dict[str, t.Any]:
    """Return one endpoint's state, including its health check responses."""
    address = ApiEndpoint(endpoint["address"], endpoint["port"], endpoint["host"])
    api = ApiClient(address, params["ca_path"], params["timeout"], params["ca_pem"])
    verdict, answers, reading = api.state(params["api_key"], endpoint["service"])
    confirmed_by = "login" if params["api_key"] else "version"
    return {
        "name": endpoint["name"],
        "address": endpoint["address"],
        "port": endpoint["port"],
        "service": endpoint["service"],
        "cluster": endpoint["cluster"],
        "state": verdict.state,
        "reason": verdict.reason,
        "answers": {name: answer.as_dict() for name, answer in answers.items()},
        "confirmed_by": confirmed_by if verdict.state == "read_only" else None,
        "reading": reading,
    }


def main() -> None:
    run_module(ARGUMENT_SPEC, probe_endpoints)


if __name__ == "__main__":
    main()
