# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a recovery kit on the controller. The ``recovery_kit`` role passes its options as JSON on standard input.

Prints JSON: the ``archive`` path with its ``name`` and ``sha256``, ``lines`` and ``contents`` for the operator, and the
``reasons`` if no kit was built. With ``check``, it collects everything but writes nothing. Identical content always
produces an identical archive, regardless of the date.
"""

from __future__ import annotations

import base64
import gzip
import hashlib
import io
import json
import platform
import re
import shlex
import sys
import tarfile
import time
from pathlib import Path, PurePosixPath
from typing import Any, Collection, Mapping, Sequence

import kit_host_keys
import kit_inventory
import kit_pages
import kit_site
import kit_task_files
import kit_wheels
from ansible.release import __version__ as ANSIBLE_VERSION
from kit_contents import AS_IT_IS, ENCRYPTED, LEFT_OUT, Kit
from kit_files import Refusal, files_below
from kit_passwords import Passwords, password_of
from packaging.version import Version

HERE = Path(__file__).resolve().parent
COLLECTION = "collections/ansible_collections/kmsops/fortanix_dsm"
#: The directory in the archive.
TOP = "recovery-kit"
RUNBOOK = "disaster-runbook"
NO_HOSTS = b"all: {}\n"
FORKS_OF_ANSIBLE = 5
#: Parts of the collection that playbooks or people need.
PARTS = ("docs", "examples", "meta", "playbooks", "plugins", "roles")
DOCUMENTS = ("MANIFEST.json", "FILES.json", "README.md", "CHANGELOG.md", "galaxy.yml")
#: The kinds of files in those parts
SUFFIXES = (".cfg", ".in", ".j2", ".json", ".md", ".png", ".py", ".sh", ".txt", ".yml")
#: The limit of Linux for the name of a file (bytes)
LONGEST_NAME = 255
#: Line breaks, which end a line of ``SHA256SUMS``, and bytes that are not UTF-8
_NOT_LISTABLE = re.compile(r"[\n\r\ud800-\udfff]")


def build(wish: Mapping[str, Any]) -> dict[str, Any]:
    """Collect everything, write the archive unless this is a check, and return the result. Raises :class:`Refusal`."""
    site = json.loads(base64.b64decode(wish["site"]))
    pythons = python_versions(wish["pythons"])
    machines = wish["machines"] or [platform.machine()]
    password = password_of(wish["password_file"])
    wanted = {python: list_pins(wish, site, python) for python in pythons}

    kit, sources = of_site(wish, site, password, kit_wheels.pinned_hashes(wanted))
    kit.files["known_hosts"], without_host_key = kit_host_keys.known_hosts(site["hosts"], wish["known_hosts"])
    add_collection(kit, Path(wish["collection"]), site["node"])
    refuse_unusable_paths(kit.files)
    systems = {"pythons": pythons, "machines": machines, "ansible": kit_wheels.ansible_versions(wanted)}
    add_instructions(kit, {**facts(kit, wish, site), "inventories": sources, **systems})
    told: dict[str, Any] = {"contents": kit_pages.contents(kit.states), "reasons": []}
    told["warnings"] = list_warnings(kit, wish, site, without_host_key)
    said = [describe_site_files(kit), *told["warnings"]]
    if wish["check"]:
        return {"lines": [f"A kit with {len(kit.files)} files and the wheels would be built.", *said], **told}

    for name, wheel in kit_wheels.wheels(wanted, machines, wish["wheelhouse"]).items():
        kit.files[f"wheels/{name}"] = wheel
    data = packed(kit)
    digest = hashlib.sha256(data).hexdigest()
    # A part of the hash in the name keeps a kit from replacing another one of the same day.
    name = time.strftime(f"recovery-kit-%Y-%m-%d-{digest[:8]}.tar.gz", time.gmtime())
    archive = Path(wish["directory"]) / name
    archive.write_bytes(data)
    archive.chmod(0o600)
    lines = [f"{name} ({len(data) >> 20} MiB) is in", *(f"  {place}" for place in wish["places"])]
    lines += [f"To use the kit, run: tar xf {shlex.quote(name)} && {TOP}/recover.sh", *said]
    return {"archive": str(archive), "name": name, "sha256": digest, "lines": lines, **told}


def list_pins(wish: Mapping[str, Any], site: Mapping[str, Any], python: str) -> list[kit_wheels.Pin]:
    """Return the packages that this site's kit needs on one Python version."""
    for_buckets = [wish["bucket_requirements"]] if site.get("uses_buckets") else []
    pins = kit_wheels.requirements([*wish["requirements"], *for_buckets], python)
    optional = kit_wheels.requirements(wish["package_requirements"], python)
    return [*pins, *kit_wheels.of_packages(site["task_files"]["packages"], optional, pins)]


def of_site(
    wish: Mapping[str, Any], site: Mapping[str, Any], password: bytes, published: set[str]
) -> tuple[Kit, list[str]]:
    """Return a kit with the files of the site, and the paths of its inventories. Raises :class:`Refusal`."""
    inventory = kit_inventory.collected(wish["sources"], wish["playbooks"])
    files = kit_site.with_named_files(inventory.files, site["files"])
    of_run = [base64.b64decode(encoded) for encoded in wish["vault_passwords"]]
    kit = Kit(Passwords(password, of_run, files), published)
    for file in files:
        kit.add(file)
    for file in kit_site.variable_files(site, kit_site.places(site["files"], files, kit.states)):
        kit.add(file)
    kit_task_files.add(kit, site["task_files"], wish["sources"])
    kit.refuse_leaks()
    if any(kit.passwords.are_in(str(holder).encode()) for holder in wish["holders"]):
        raise Refusal(
            "PLAIN_SECRETS",
            "dsm_recovery_kit_holders contains a password, but the kit's start page is not encrypted",
            "list only who holds the password and where it is kept",
        )
    # Ansible only reads the variables in a directory that has an inventory.
    kit.files["site/hosts.yml"] = NO_HOSTS
    if kit_inventory.OF_PLAYBOOK in inventory.sources:
        kit.files[f"{kit_inventory.OF_PLAYBOOK}/hosts.yml"] = NO_HOSTS
    return kit, [*inventory.sources, "site"]


def describe_site_files(kit: Kit) -> str:
    """Return how many site files are encrypted, and with which password."""
    key = kit.passwords.key
    whose = "its own password" if key is None or key.is_own else "the inventory's vault password"
    encrypted, unchanged = len(kit.with_state(ENCRYPTED)), len(kit.with_state(AS_IT_IS))
    return (
        f"The kit encrypted {encrypted} of your site's files with {whose}, and copied {unchanged} unchanged. "
        "START-HERE.html lists these files."
    )


def list_warnings(
    kit: Kit, wish: Mapping[str, Any], site: Mapping[str, Any], without_host_key: Sequence[str]
) -> list[str]:
    """Return a sentence for each thing that a recovery may need but the kit lacks."""
    found = []
    if left_out := kit.with_state(LEFT_OUT):
        found.append(
            "these files were left out because they contain the kit password or a vault password: "
            f"{', '.join(left_out)}"
        )
    found += [*kit_site.program_notes(site["programs"], wish["missing_programs"]), *site["gaps"], *site["notes"]]
    if without_host_key:
        found.append(
            f"no SSH host key is known for {', '.join(without_host_key)}; rerun when these hosts are reachable"
        )
    if kit.vaults and not wish["holders"]:
        found.append("the kit does not list who holds the vault password; set dsm_recovery_kit_holders")
    return [f"{gap[:1].upper()}{gap[1:].rstrip('.')}." for gap in found]


def facts(kit: Kit, wish: Mapping[str, Any], site: Mapping[str, Any]) -> dict[str, Any]:
    """Return the site description for ``kit.json`` and the start page, which are unencrypted and hold no secrets."""
    opened = kit.with_state(ENCRYPTED)
    return {
        **{key: site[key] for key in ("name", "node", "login", "steps", "programs", "gaps", "runs_on")},
        "hosts": [{key: host[key] for key in ("name", "address", "user", "used_as")} for host in site["hosts"]],
        "packages": site["task_files"]["packages"],
        "files": kit.states,
        "opened": opened,
        "opened_programs": sorted(kit.programs.intersection(opened)),
        "vaults": {label: text.decode() for label, text in sorted(kit.vaults.items())},
        "holders": wish["holders"],
    }


def add_collection(kit: Kit, root: Path, node: str) -> None:
    """Add this collection, and its documentation as HTML."""
    for file in files_of_collection(root):
        data = file.read_bytes()
        # The inventory may be the example, filled in where it lies.
        is_of_site = str(file.resolve()) in kit.origins or kit.passwords.is_one(data)
        if is_of_site:
            continue
        kit.files[f"{COLLECTION}/{file.relative_to(root)}"] = data
        if root / "docs" in file.parents and file.suffix == ".md":
            name = file.relative_to(root / "docs")
            source = "../" * len(name.parts) + f"{COLLECTION}/{file.parent.relative_to(root)}"
            page = kit_pages.documentation(data.decode("utf-8"), node, source)
            kit.files[f"runbook/{name.with_suffix('.html')}"] = page.encode()
    # Packages of distributions leave the documentation out, so the role has the runbook, too.
    runbook = kit_pages.without_links((HERE / f"{RUNBOOK}.md").read_text("utf-8"))
    kit.files.setdefault(f"runbook/{RUNBOOK}.html", kit_pages.documentation(runbook, node, "").encode())


def files_of_collection(root: Path) -> list[Path]:
    """Return the collection's files, excluding any that users have added."""
    documents = [root / name for name in DOCUMENTS if (root / name).is_file()]
    files = [file for part in PARTS if (root / part).is_dir() for file in files_below(root / part)]
    if (root / "FILES.json").is_file():
        released = {root / entry["name"] for entry in json.loads((root / "FILES.json").read_bytes())["files"]}
        return [*documents, *(file for file in files if file in released)]
    return [*documents, *(file for file in files if _belongs_to_checkout(file.relative_to(root)))]


def _belongs_to_checkout(relative: Path) -> bool:
    """Return whether a file appears to belong to the collection. Unlike a release, a checkout has no file list."""
    is_hidden = any(part.startswith(".") for part in relative.parts)
    is_variable_of_site = relative.parts[0] == "playbooks" and relative.parts[1] in kit_inventory.VARIABLES
    return relative.suffix in SUFFIXES and not is_hidden and not is_variable_of_site


def add_instructions(kit: Kit, facts: Mapping[str, Any]) -> None:
    """Add the first page, ``kit.json``, and the programs that run the kit."""
    kit.files["START-HERE.html"] = kit_pages.first_page(facts).encode()
    described = {**facts, "help": [list(pair) for pair in kit_pages.commands(facts["node"])]}
    described["if_lost"] = kit_pages.if_lost(facts["runs_on"])
    described["interpreters"] = " ".join(rank_interpreters(facts["ansible"], ANSIBLE_VERSION))
    described["fits"] = kit_pages.fits(described)
    kit.files["kit.json"] = json.dumps(described, indent=1, sort_keys=True, ensure_ascii=False).encode() + b"\n"
    for name in ("ansible.cfg", "opening.py", "recover.py", "recover.sh"):
        kit.files[name] = (HERE / "kit" / name).read_bytes()
    # Hosts that do not respond are waited for together.
    kit.files["ansible.cfg"] += f"forks = {max(len(facts['hosts']), FORKS_OF_ANSIBLE)}\n".encode()
    kit.programs.add("recover.sh")


def rank_interpreters(ansible: Mapping[str, str], of_controller: str) -> list[str]:
    """Return the commands that ``recover.sh`` tries, given the ansible-core version of each Python version.

    No release can manage both Python 3.8 and Python 3.15, so those that resemble the controller's release come first.
    """

    def manages_python_3_8(version: str) -> bool:
        return Version(version).release < (2, 20)

    is_similar = {
        f"python{python}": manages_python_3_8(version) == manages_python_3_8(of_controller)
        for python, version in ansible.items()
    }
    preferred = [command for command in is_similar if is_similar[command]]
    return [*preferred, "python3", *(command for command in is_similar if command not in preferred)]


def refuse_unusable_paths(paths: Collection[str]) -> None:
    """Raise :class:`Refusal` unless ``tar`` can unpack each of these files, and ``sha256sum`` can check it."""
    directories = {str(parent) for path in paths for parent in PurePosixPath(path).parents}
    faults = [f"{path!a} {fault}" for path in sorted(paths) if (fault := _fault_of(path, directories))]
    if faults:
        message = f"the kit could not be unpacked and checked: {'; '.join(faults)}"
        raise Refusal("FILE_UNUSABLE", message, "rename the affected file or host, then rerun")


def _fault_of(path: str, directories: Collection[str]) -> str:
    """Return why this path is unusable in the kit, or an empty string if it is usable."""
    names = path.split("/")
    if _NOT_LISTABLE.search(path):
        return "contains a line break or is not valid UTF-8"
    if {"", ".", ".."}.intersection(names):
        return "is not a normalised path inside the kit"
    if any(len(name.encode()) > LONGEST_NAME for name in names):
        return f"has a name longer than {LONGEST_NAME} bytes"
    return "is both a file and a directory" if path in directories else ""


def packed(kit: Kit) -> bytes:
    """Return a reproducible tar file, without the user and time of its creation. Raises :class:`Refusal`."""
    refuse_unusable_paths(kit.files)
    sums = "".join(f"{hashlib.sha256(data).hexdigest()}  {path}\n" for path, data in sorted(kit.files.items()))
    buffer = io.BytesIO()
    with gzip.GzipFile("", "wb", 6, buffer, mtime=0) as zipped, tarfile.open(fileobj=zipped, mode="w") as tar:
        for path, data in [*sorted(kit.files.items()), ("SHA256SUMS", sums.encode())]:
            entry = tarfile.TarInfo(f"{TOP}/{path}")
            entry.size = len(data)
            entry.mtime = 946684800
            is_runnable = path in kit.programs and kit.states.get(path) != ENCRYPTED
            entry.mode = 0o700 if is_runnable else 0o600
            tar.addfile(entry, io.BytesIO(data))
    return buffer.getvalue()


def python_versions(given: Sequence[Any]) -> list[str]:
    """Return the kit's Python versions. Raises :class:`Refusal` if there are none, or any is older than 3.11."""
    versions = [str(version) for version in given]
    wrong = [version for version in versions if not re.fullmatch(r"3\.(1[1-9]|[2-9]\d)", version)]
    if wrong or not versions:
        remedy = "put each version in quotes, for example '3.11'; the kit's Ansible requires Python 3.11 or newer"
        raise Refusal("PYTHON_VERSION", f"dsm_recovery_kit_pythons contains {', '.join(wrong) or 'no version'}", remedy)
    return versions


def main() -> None:
    """Build the kit, or report why this is impossible."""
    try:
        result = build(json.load(sys.stdin))
    except Refusal as refusal:
        code, message, remedy = refusal.args
        result = {"lines": [], "reasons": [{"code": code, "message": message, "remedy": remedy}]}
    except OSError as error:
        message = f"{error.filename or 'a file'} cannot be used: {error.strerror}"
        remedy = "check the file's permissions and the free disk space, then rerun"
        result = {"lines": [], "reasons": [{"code": "FILE_UNUSABLE", "message": message, "remedy": remedy}]}
    json.dump(result, sys.stdout)


if __name__ == "__main__":
    main()
