# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
description: >-
  As later, and the inside of its appliances contradicts every guess of the collection that a setting can put right
appliance: contrary
version: 5.6.2919-standin
restore: steps
delivery: key
sites:
  dc1: 1
  dc2: 2
  dc3: 3
  oor: 9
hosts:
  - {name: dc1-n1, role: member, site: dc1, address: 10.66.1.11}
  - {name: dc2-n1, role: member, site: dc2, address: 10.66.2.11}
  - {name: dc3-n1, role: member, site: dc3, address: 10.66.3.11}
  - {name: landing, role: landing, site: dc1, address: 10.66.1.50}
  - {name: dr1, role: dr, site: oor, address: 10.66.9.11}
  - {name: spare1, role: spare, site: oor, address: 10.66.9.12}
  - {name: spare2, role: spare, site: oor, address: 10.66.9.13}
  - {name: store, role: store, site: oor, address: 10.66.9.50}
