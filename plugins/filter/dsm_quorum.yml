---
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION:
  name: dsm_quorum
  short_description: Calculate which failures a cluster layout survives
  version_added: 0.2.0
  author:
    - The kmsops.fortanix_dsm contributors (@kmsops)
  description:
    - This filter only calculates quorums. It does not require or connect to a cluster.
    - DSM accepts writes while more than half of all nodes are up. Without that quorum, a labelled data centre still
      serves reads while more than half of its own nodes are up.
  options:
    _input:
      description: The number of nodes in each data centre, up to 50 nodes in total.
      type: dict
      required: true
    labelled:
      description: Whether all nodes have a data centre label. Without labels there is no read-only mode.
      type: bool
      default: true

EXAMPLES: |
  - name: Show which failures the layout survives
    ansible.builtin.debug:
      msg: "{{ ({'paris': 3, 'madrid': 2} | kmsops.fortanix_dsm.dsm_quorum).report }}"

  - name: Check that writes survive the loss of any one data centre
    ansible.builtin.assert:
      that: (planned_layout | kmsops.fortanix_dsm.dsm_quorum).fewest.datacenters > 1

RETURN:
  _value:
    description: Result of the calculation. If the layout is invalid, it contains only C(reasons).
    type: dict
    contains:
      reasons:
        description: The reasons why the layout is invalid, each with C(code), C(message) and C(remedy).
        type: list
        elements: dict
      fewest:
        description:
          - Smallest number of failures that stops writes, counted in C(nodes) and in whole C(datacenters).
          - C(everything) is the smallest number of failed nodes that also stops reads. C(critical) lists each data
            centre whose loss alone would stop writes.
        type: dict
      losses:
        description:
          - The C(state) (V(full), V(read_only) or V(down)) after data centres are C(lost).
          - With up to three data centres, every combination is listed. With more, the list covers the loss of each
            single data centre and the combined loss of the largest data centres.
        type: list
        elements: dict
      changes:
        description:
          - Every possible single-node C(change) (V(add), V(move) or V(remove)), with the affected data centres (C(from)
            and C(to)) and the resulting value of C(fewest).
        type: list
        elements: dict
      next:
        description: Best data centre in which to add the next node.
        type: str
      report:
        description: The same information as lines of text for a terminal.
        type: list
        elements: str
