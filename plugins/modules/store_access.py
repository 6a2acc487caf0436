#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: store_access
short_description: (Private) Let the store copy a backup to a node
version_added: 0.4.0
description:
  - Adds the SSH key of the store to C(authorized_keys) of a user, for SFTP only and for 12 hours, or removes it.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
attributes:
  diff_mode:
    support: none
    details: Only the playbooks of this collection use these files.
options:
  state:
    description: Whether the store may log in.
    type: str
    choices: [present, absent]
    required: true
  user:
    description: The user as whom it logs in.
    type: str
    required: true
  public_key:
    description: Its public key.
    type: str
    required: true
  staging:
    description: The directory for the copy, which is given to O(user). Required with O(state=present).
    type: path
  host_key_file:
    description: A public SSH host key of the node. The others are looked for beside it.
    type: path
    default: /etc/ssh/ssh_host_ed25519_key.pub
  notes:
    description: Notes to write when that is done, as M(kmsops.fortanix_dsm.node_notes) does. This saves a call.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Let the store in
  kmsops.fortanix_dsm.store_access:
    state: present
    user: administrator
    public_key: ssh-ed25519 AAAA
    staging: /var/lib/kmsops-staging
"""

RETURN = r"""
host_keys:
  description: All public SSH host keys of the node, one on each line, because sshd decides which one it presents.
  returned: success
  type: str
"""

import contextlib
import glob
import os
import pwd
import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import files, texts
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import Outcome, Shell, run_module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import left_behind, notes


def find_user(name: str) -> pwd.struct_passwd:
    try:
        return pwd.getpwnam(name)
    except KeyError:
        raise Refused(f"This node has no user {name}.", "BAD_ARGUMENTS", "Name one that can log in here.") from None


def give_directory(path: str, user: pwd.struct_passwd) -> None:
    """Make a directory private to a user, who also gets the parents that have to be created."""
    parent = os.path.dirname(os.path.abspath(path))
    if not os.path.exists(parent):
        give_directory(parent, user)
    os.makedirs(path, mode=0o700, exist_ok=True)
    os.chown(path, user.pw_uid, -1)
    os.chmod(path, 0o700)


def note_key_file(path: str) -> None:
    """Note where the key is, so that the next run finds it if this one is killed."""
    noted = read_lines(left_behind.STORE_KEY_NOTE)
    if os.fsencode(path) not in noted:
        notes.write_note(left_behind.STORE_KEY_NOTE, join_lines([*noted, os.fsencode(path)]))


def read_lines(path: str) -> list[bytes]:
    return (notes.read_file(path) or b"").splitlines()


def join_lines(lines: t.Iterable[bytes]) -> bytes:
    return b"".join(line + b"\n" for line in lines)


def compute_expiry(shell: Shell) -> str:
    """Return the time in the zone of the node, in which sshd reads it. A connection that is open by then goes on."""
    argv = ["env", "-u", "TZ", "date", "--date=+12 hours", "+%Y%m%d%H%M"]
    return shell.runner.run(argv, timeout=60, reading=True).stdout.strip()


def read_host_keys(named: str) -> str:
    others = glob.glob(os.path.join(glob.escape(os.path.dirname(named)), "ssh_host_*_key.pub"))
    lines = []
    for path in dict.fromkeys([named, *sorted(others)]):
        with contextlib.suppress(OSError):
            lines += read_lines(path)
    return texts.decode(b"\n".join(lines))


def update_key(shell: Shell) -> bool:
    """Add or remove the line of the store, leave all others, and return whether that changes the file."""
    user = find_user(shell.params["user"])
    path = os.path.join(user.pw_dir, ".ssh", "authorized_keys")
    is_wanted = shell.params["state"] == "present"
    key = f'command="internal-sftp" {shell.params["public_key"].strip()}'
    before = read_lines(path)
    after = [line for line in before if key.encode() not in line]
    if is_wanted:
        after.append(f'restrict,expiry-time="{compute_expiry(shell)}",{key}'.encode())
    if is_wanted and not shell.check_mode:
        give_directory(os.path.dirname(path), user)
        give_directory(shell.params["staging"], user)
        note_key_file(path)
    if after != before and not shell.check_mode:
        files.write_atomic(os.path.realpath(path), join_lines(after), owner=user.pw_uid)
    return after != before


def body(shell: Shell) -> Outcome:
    with notes.explaining_errors():
        changed = update_key(shell)
    changed |= notes.update_notes(shell.params["notes"], shell.check_mode)
    return Outcome(changed, host_keys=read_host_keys(shell.params["host_key_file"]))


def main() -> None:
    spec: dict[str, t.Any] = {
        "state": {"type": "str", "choices": ["present", "absent"], "required": True},
        "user": {"type": "str", "required": True},
        "public_key": {"type": "str", "required": True, "no_log": False},
        "staging": {"type": "path"},
        "host_key_file": {"type": "path", "default": "/etc/ssh/ssh_host_ed25519_key.pub"},
        "notes": {"type": "dict", "default": {}},
    }
    run_module(spec, body, required_if=[("state", "present", ["staging"])])


if __name__ == "__main__":
    main()
