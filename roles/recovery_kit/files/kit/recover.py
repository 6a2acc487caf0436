# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a playbook from this recovery kit. ``recover.sh`` starts this program after verifying the kit's files."""

from __future__ import annotations

import contextlib
import getpass
import json
import os
import platform
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Mapping

import opening

KIT = Path(__file__).resolve().parent
COLLECTION = KIT / "collections/ansible_collections/kmsops/fortanix_dsm"
PYTHON = f"{sys.version_info[0]}.{sys.version_info[1]}"
#: Options that pass vault passwords.
VAULT_OPTIONS = ("--vault-id", "--vault-pass", "--ask-vault-pass", "-J")
#: What Python, Ansible or ssh take for a pattern, a separator, a variable or a quote if it is in the path of the kit
MISREAD = '[*?:${"\\'


def leave(problem: str, remedy: str) -> None:
    """Exit with an error message and a remedy."""
    sys.exit(f"recover.sh: {problem}\nFix: {remedy}")


def fits(kit: Mapping[str, Any]) -> bool:
    """Whether the wheels were made for this Python and this machine."""
    return PYTHON in kit["pythons"] and platform.machine() in kit["machines"]


def misread_in(directory: Path) -> list[str]:
    """Return the characters in a path that would prevent the kit from working."""
    return sorted({character for character in str(directory) if character in MISREAD or not character.isprintable()})


def refuse_misread_directory() -> None:
    """Exit if the kit's path is unusable, printing a command that copies the kit to a usable path."""
    characters = misread_in(KIT)
    if not characters:
        return
    places = (Path(os.path.expanduser("~")).resolve(), Path("/var/tmp"))
    parent = next((place for place in places if os.access(place, os.W_OK) and not misread_in(place)), Path("/tmp"))
    create = shlex.join(["mktemp", "-d", str(parent / "recovery-kit-XXXXXX")])
    leave(
        f"Ansible cannot run in {KIT}, because the path contains {' and '.join(map(ascii, characters))}. Nothing was "
        "run.",
        "copy the kit with this command, then type ./recover.sh there:\n"
        f'  copy=$({create}) && cp -R {shlex.quote(f"{KIT}/.")} "$copy" && cd "$copy"',
    )


def explain(kit: Mapping[str, Any]) -> None:
    """Print what can be done with this kit, and how."""
    print(f"Recovery kit for {kit['name']}. Nothing has been run yet. Run these commands in order:\n")
    for command, description in kit["help"]:
        print(f"  {command}\n      {description}")
    print(
        "\nEach command verifies the kit, installs Ansible into it (once, offline), and runs a playbook with the kit's"
    )
    print("inventory. You can append ansible-playbook options such as --check, --limit or -e NAME=VALUE.")
    print(f"For details and the runbook, see {KIT}/START-HERE.html.")
    for host, options in kit["if_lost"].items():
        print(f"\nSome steps run on {host}. If that host is lost, add {options}")
    if kit["vaults"]:
        print(f"\nYou will be prompted for the vault password for {' and '.join(kit['vaults'])}. Password holders:")
        print("\n".join(f"  {one}" for one in kit["holders"]) or "  (not recorded)")
    playbooks = sorted(path.stem for path in (COLLECTION / "playbooks").glob("*.yml"))
    print(f"\nAll playbooks: {', '.join(playbooks)}")


def installed(packages: list[str]) -> Path:
    """Return the directory that holds these packages, installing them atomically on first use."""
    target = KIT / "installed" / f"python{PYTHON}-{platform.machine()}"
    if target.is_dir():
        return target
    pip = next((KIT / "wheels").glob("pip-*.whl"))
    print("recover.sh: installing Ansible into the kit (once)", file=sys.stderr)
    try:
        target.parent.mkdir(exist_ok=True)
        partial = Path(tempfile.mkdtemp(prefix="partial-", dir=target.parent))
    except OSError as error:
        leave(
            f"cannot write to {KIT}: {error.strerror}.", "unpack the archive in a writable directory and run it there."
        )
    try:
        argv = [sys.executable, str(pip / "pip"), "install", "--no-index", "--find-links", str(KIT / "wheels")]
        argv += [
            "--quiet",
            "--disable-pip-version-check",
            "--no-cache-dir",
            "--root-user-action=ignore",
            "--target",
            str(partial),
            *packages,
        ]
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("PIP_", "PYTHON"))}
        done = subprocess.run(
            argv, env={**environment, "PIP_CONFIG_FILE": os.devnull}, stdin=subprocess.DEVNULL, check=False
        )
        if done.returncode != 0:
            leave(
                "Ansible could not be installed. See the error above.",
                "if the disk is full, free some space. Otherwise, use another host.",
            )
        try:
            partial.rename(target)
        except OSError:  # another run was faster
            if not target.is_dir():
                raise
    finally:
        shutil.rmtree(partial, ignore_errors=True)
    return target


def passwords(kit: Mapping[str, Any], private: Path) -> list[str]:
    """Ask for the vault passwords, and check them. Returns vault identities for Ansible."""
    from ansible.parsing.vault import AnsibleVaultError, VaultLib, VaultSecret

    identities: list[str] = []
    known: dict[str, bytes] = {}
    for label, text in kit["vaults"].items():

        def opens(password: bytes, label: str = label, text: str = text) -> bool:
            try:
                VaultLib([(label, VaultSecret(password))]).decrypt(text.encode())
            except AnsibleVaultError:
                return False
            return True

        password = next((one for one in known.values() if opens(one)), b"")
        for _try in range(3):
            if password:
                break
            given = getpass.getpass(f"Vault password for {label}: ").strip().encode()
            password = given if given and opens(given) else b""
            if not password:
                print("Incorrect password.", file=sys.stderr)
        if not password:
            leave(
                f"cannot run any playbook without the vault password for {label}.",
                "contact one of the password holders listed in START-HERE.html.",
            )
        known[label] = password
        file = private / f"password-{len(known)}"
        file.write_bytes(password)
        identities.append(f"{label}@{file}")
    return identities


def open_files(
    kit: Mapping[str, Any], private: Path, for_programs: Path, options: list[str], environment: Mapping[str, str]
) -> None:
    """Put the files of the site into the private directory, as they were on the controller."""
    encrypted = [private / name for name in kit["opened"]]
    try:
        opening.copy_site(KIT, private, encrypted)
        opening.decrypt(encrypted, options, environment)
        opening.unpack_collections(private)
        opening.make_runnable([private / name for name in kit["opened_programs"]], for_programs)
    except opening.StaysClosed as error:
        remedy = (
            f"supply the vault password for {' and '.join(kit['vaults'])}. To be prompted for it, omit the vault "
            "options."
        )
        leave(f"cannot decrypt the site files: {error}", remedy)
    except OSError as error:
        leave(f"cannot unpack the site files into {private}: {error}.", f"free some space in {private.parent}.")


def run(kit: Mapping[str, Any], playbook: str, options: list[str]) -> int:
    """Run a playbook with the inventory of the kit, and return its exit code."""
    library = installed([f"ansible-core=={kit['ansible'][PYTHON]}", *kit["packages"]])
    sys.path.insert(0, str(library))
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda caught, _frame: sys.exit(128 + caught))
    with contextlib.ExitStack() as stack:
        private = stack.enter_context(opening.private_directory(opening.place_for_secrets()))
        for_programs = stack.enter_context(opening.private_directory(library.parent))
        environment = environment_of(library, private)
        vault_options = _vault_options(options)
        if kit["vaults"] and not vault_options and "ANSIBLE_VAULT_PASSWORD_FILE" not in environment:
            environment["ANSIBLE_VAULT_IDENTITY_LIST"] = ",".join(passwords(kit, private))
        open_files(kit, private, for_programs, vault_options, environment)
        inventories = [word for name in kit["inventories"] for word in ("-i", str(private / name))]
        argv = [sys.executable, "-m", "ansible.cli.playbook", *inventories, f"kmsops.fortanix_dsm.{playbook}", *options]
        # Ignore Ctrl-C here, because Ansible gets it as well and stops in order.
        signal.signal(signal.SIGINT, lambda _caught, _frame: None)
        return subprocess.run(argv, env=environment, check=False).returncode


def environment_of(library: Path, private: Path) -> dict[str, str]:
    """Return the environment of Ansible."""
    host_keys = f'GlobalKnownHostsFile="{KIT}/known_hosts"'
    return {
        **{name: value for name, value in os.environ.items() if name not in ("PYTHONHOME", "ANSIBLE_INVENTORY")},
        "ANSIBLE_COLLECTIONS_PATH": os.pathsep.join(map(str, (KIT / "collections", private / opening.COLLECTIONS))),
        "ANSIBLE_CONFIG": str(KIT / "ansible.cfg"),
        "ANSIBLE_HOME": str(KIT / "installed" / "home"),
        "ANSIBLE_LOCALHOST_WARNING": "0",
        "ANSIBLE_SSH_ARGS": f"-C -o ControlMaster=auto -o ControlPersist=60s -o {shlex.quote(host_keys)}",
        # The path of a socket has a length limit.
        "ANSIBLE_SSH_CONTROL_PATH_DIR": str(private / "ssh"),
        "DSM_KIT": str(KIT),
        "DSM_KIT_OPENED": str(private),
        "LC_ALL": "C.UTF-8",
        "PYTHONDONTWRITEBYTECODE": "1",
        "PYTHONPATH": str(library),
        # ansible-core imports this algorithm from cryptography, which would warn at the start of every run.
        "PYTHONWARNINGS": "ignore:DSA is deprecated",
    }


def _vault_options(options: list[str]) -> list[str]:
    """Return the vault options, which ``ansible-vault`` needs as well."""
    found = []
    for at, word in enumerate(options):
        if word.startswith(VAULT_OPTIONS):
            takes_value = "=" not in word and word in ("--vault-id", "--vault-password-file", "--vault-pass-file")
            found += options[at : at + 1 + takes_value]
    return found


def main() -> int:
    """Print the help, or run a playbook."""
    kit = json.loads((KIT / "kit.json").read_text("utf-8"))
    words = sys.argv[1:]
    if words == ["--fits"]:
        return 0 if fits(kit) else 1
    refuse_misread_directory()
    if not words or words[0] in ("-h", "--help", "help"):
        explain(kit)
        return 0
    playbook = words[0].rsplit(".", 1)[-1] if words[0].startswith("kmsops.") else words[0]
    if not (COLLECTION / "playbooks" / f"{playbook}.yml").is_file():
        leave(f"there is no playbook {words[0]}.", "run ./recover.sh to list the playbooks.")
    try:
        return run(kit, playbook, words[1:])
    except KeyboardInterrupt:
        print("recover.sh: interrupted before any playbook ran.", file=sys.stderr)
        return 130


if __name__ == "__main__":
    sys.exit(main())
