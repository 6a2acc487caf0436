# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures a playbook on the simulated site, under the conditions that users have.

The playbook tests load the simulator into Ansible, build no payloads and disable garbage collection. Here, Ansible
(``controller.py``) and the simulated hosts (``hosts.py``) are separate processes, so neither distorts the other.
"""
