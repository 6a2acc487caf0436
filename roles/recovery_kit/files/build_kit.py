# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds a recovery kit on the controller. Role ``recovery_kit`` passes its options as JSON on standard input.

Prints JSON: the path of the ``archive`` with its ``name`` and ``sha256``, ``lines`` for a person, and ``reasons`` why
no kit was built. With ``check``, it collects everything but writes nothing. Equal content gives the same archive on
every day and every controller.
"""

from __future__ import annotations

import base64
import functools
import gzip
import hashlib
import hmac
import io
import json
import os
import platform
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
from pathlib import Path
from typing import Any, Iterable, Iterator, Mapping, Sequence

import kit_pages
import kit_secrets

HERE = Path(__file__).resolve().parent
COLLECTION = "collections/ansible_collections/kmsops/fortanix_dsm"
#: The directory in the archive.
TOP = "recovery-kit"
#: Templates for paths in this site's variables: the unpacked kit, and the directory with files decrypted for one run.
KIT, OPENED = "{{ lookup('ansible.builtin.env', 'DSM_KIT') }}", "{{ lookup('ansible.builtin.env', 'DSM_KIT_OPENED') }}"
VAULT_ID = "recovery_kit"
NO_HOSTS = b"all: {}\n"
#: Names that do not belong to an inventory: version control, caches, and leftovers of editors and Ansible.
LEFT_OUT = re.compile(
    r"(\.git|\.svn|\.venv|\.cache|\.ansible|__pycache__|\.DS_Store)\Z|.*(~|\.pyc|\.retry|\.sw[a-p])\Z"
)
#: Parts of the collection that playbooks or people need.
PARTS = ("docs", "examples", "meta", "playbooks", "plugins", "roles")
#: An inventory larger than this is refused, because a wrong directory was probably given (bytes).
LARGEST = 200 << 20
PLATFORMS = ("manylinux_2_34", "manylinux_2_28", "manylinux_2_17", "manylinux2014")


class Refusal(Exception):
    """No kit can be built. ``args``: code, message, remedy."""


class Kit:
    """The files of a kit in memory, by their path in the kit."""

    def __init__(self, password: bytes) -> None:
        self.files: dict[str, bytes] = {}
        self.programs: set[str] = set()
        self.vaults: dict[str, bytes] = {}
        #: file -> its secrets in plain text, if there is no password to encrypt them
        self.plain: dict[str, list[str]] = {}
        self._password = password

    def add(self, path: str, data: bytes, origin: str, program: bool = False, secrets: Sequence[str] = ()) -> None:
        """Add a file of the site. If it has secrets in plain text, encrypt it. ``secrets``: their names, if known."""
        secrets = secrets or kit_secrets.in_plain_text(data)
        if secrets and self._password:
            data = encrypted(data, self._password)
        elif secrets:
            self.plain[origin] = list(secrets)
        self.files[path] = data
        if program and not secrets:
            self.programs.add(path)
        for label, text in kit_secrets.labels(data).items():
            self.vaults.setdefault(label, text)


def encrypted(data: bytes, password: bytes) -> bytes:
    """Return the data as an Ansible vault. Its salt depends on the content, so equal files give equal vaults."""
    from ansible.parsing.vault import VaultLib, VaultSecret

    salt = hmac.new(password, data, hashlib.sha256).hexdigest()[:32]
    return bytes(VaultLib().encrypt(data, VaultSecret(password), VAULT_ID, salt))


# -- the inventory ----------------------------------------------------------------------------------------------------


def files_below(root: Path) -> Iterator[Path]:
    """Yield all files, also behind links to directories. Each directory is visited once."""
    seen = set()
    waiting = [root]
    while waiting:
        directory = waiting.pop()
        if directory.resolve() in seen:
            continue
        seen.add(directory.resolve())
        for path in sorted(directory.iterdir()):
            if LEFT_OUT.match(path.name):
                continue
            if path.is_dir():
                waiting.append(path)
            elif path.is_file():
                yield path


def variables_beside(root: Path) -> list[Path]:
    """Return the files in ``group_vars`` and ``host_vars``."""
    found = [root / name for name in ("group_vars", "host_vars")]
    return [file for path in found if path.is_dir() for file in files_below(path)]


def inventory(kit: Kit, sources: Sequence[str], places: dict[str, str], playbooks: str = "") -> list[str]:
    """Copy the inventory sources, and the variables beside a playbook of the site. Returns their paths in the kit.

    Inventory scripts and plugins may need systems that are lost with the site. So the kit has their current output.

    :param places: is filled with the path in the kit of each file
    """
    found = []
    for number, source in enumerate(sources, 1):
        top = f"inventory/{number}"
        path = Path(source)
        if not path.exists():
            kit.add(f"{top}/hosts.yml", exported(source), source)
            found.append(f"{top}/hosts.yml")
            continue
        root = path if path.is_dir() else path.parent
        files = list(files_below(path)) if path.is_dir() else [path, *variables_beside(root)]
        if sum(file.stat().st_size for file in files) > LARGEST:
            raise Refusal(
                "INVENTORY_TOO_LARGE",
                f"{source} has more than {LARGEST >> 20} MiB, which is no inventory",
                "name the directory or the file of the inventory alone with -i",
            )
        for file in files:
            inside = f"{top}/{file.relative_to(root)}"
            if file.parent == root and is_dynamic(file):
                inside = f"{inside}.yml"
                kit.add(inside, exported(str(file)), str(file))
            else:
                kit.add(inside, file.read_bytes(), str(file), os.access(file, os.X_OK))
            places[str(file)] = inside
        found.append(top if path.is_dir() else places[str(path)])
    beside = variables_beside(Path(playbooks)) if playbooks else []
    if beside:
        found.append("inventory/playbook")
        kit.files["inventory/playbook/hosts.yml"] = NO_HOSTS
    for file in beside:
        kit.add(f"inventory/playbook/{file.relative_to(playbooks)}", file.read_bytes(), str(file))
    return found


def is_dynamic(file: Path) -> bool:
    """Return whether an inventory source queries other systems for its hosts. The plugin ``constructed`` does not."""
    if os.access(file, os.X_OK):
        return True
    plugin = re.search(rb"^plugin:\s*['\"]?([\w.]+)", file.read_bytes(), re.MULTILINE)
    return plugin is not None and plugin[1].rsplit(b".", 1)[-1] != b"constructed"


def exported(source: str) -> bytes:
    """Return the current hosts and groups of an inventory source as YAML. Its vaults stay encrypted."""
    import yaml
    from ansible.inventory.manager import InventoryManager
    from ansible.parsing.dataloader import DataLoader
    from ansible.parsing.yaml.dumper import AnsibleDumper

    load_plugins()
    found = InventoryManager(loader=DataLoader(), sources=[source])
    groups = {}
    for name, group in sorted(found.groups.items()):
        hosts = {host.name: own(host.vars) for host in sorted(group.hosts, key=lambda host: str(host.name))}
        children: dict[str, Any] = {
            child.name: {} for child in sorted(group.child_groups, key=lambda child: str(child.name))
        }
        groups[name] = {"hosts": hosts, "vars": own(group.vars), "children": children}
    if not found.hosts:
        raise Refusal(
            "INVENTORY_EMPTY", f"the inventory {source} has no hosts now", "see what ansible-inventory --list says"
        )
    return yaml.dump(groups, Dumper=AnsibleDumper, allow_unicode=True, width=1 << 20).encode()


@functools.cache
def load_plugins() -> None:
    """Let Ansible find inventory plugins, also those of collections."""
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader()


def own(variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the variables without those that Ansible adds."""
    return {str(name): value for name, value in variables.items() if name not in ("inventory_file", "inventory_dir")}


# -- this site --------------------------------------------------------------------------------------------------------


def own_variables(kit: Kit, site: Mapping[str, Any], places: dict[str, str]) -> list[str]:
    """Copy the files that variables name, and let the variables of each host point to the copies.

    Returns the files that must be decrypted for a run.
    """
    opened = []
    for name in site["files"]:
        path = Path(name)
        inside = places.get(name, f"files{path}")
        if name not in places:
            files = files_below(path) if path.is_dir() else [path]
            for file in files:
                kit.add(f"files{file}", file.read_bytes(), str(file), os.access(file, os.X_OK))
        if is_encrypted_by_kit(kit.files.get(inside, b"")):
            opened.append(inside)
            places[name] = f"{OPENED}/{inside}"
        else:
            places[name] = f"{KIT}/{inside}"
    plain = [unfolded(data) for data in kit.files.values() if not kit_secrets.is_encrypted(data)]
    for host in site["hosts"]:
        variables = {key: moved(value, site["written"], places) for key, value in host["variables"].items()}
        if "store" in host["used_as"]:
            variables.setdefault("dsm_store_wheelhouse", f"{KIT}/wheels")
        if variables:
            text = json.dumps(variables, indent=1, sort_keys=True, ensure_ascii=False).encode() + b"\n"
            hidden = [name for name in host["copied"] if comes_from_vault(host["variables"][name], plain)]
            kit.add(f"site/host_vars/{host['name']}.json", text, f"the variables of {host['name']}", secrets=hidden)
    kit.files["site/hosts.yml"] = NO_HOSTS
    return opened


def is_encrypted_by_kit(data: bytes) -> bool:
    """Return whether a file is a vault with the identity of the kit, and not one that the site has made."""
    return kit_secrets.is_encrypted(data) and VAULT_ID.encode() in data[:60]


def comes_from_vault(value: Any, plain_files: Sequence[bytes]) -> bool:
    """Return whether a value has a text that occurs in no plain file of the kit."""
    return not all(occurs_in(text, plain_files) for text in texts(value))


def texts(value: Any) -> list[str]:
    """Return all strings in a value."""
    if isinstance(value, (dict, list)):
        return [text for item in (value.values() if isinstance(value, dict) else value) for text in texts(item)]
    return [value] if isinstance(value, str) else []


def unfolded(data: bytes) -> bytes:
    """Return YAML without its line breaks in long strings."""
    return b" ".join(re.sub(rb"\\\n\s*(\\(?= ))?", b"", data).split())


def occurs_in(text: str, files: Sequence[bytes]) -> bool:
    """Return whether one of these files contains a text, as YAML or JSON write it."""
    forms = {unfolded(form.encode()) for form in (text, json.dumps(text)[1:-1], text.replace("'", "''"))}
    return any(form in data for data in files for form in forms)


def moved(value: Any, written: Mapping[str, str], places: Mapping[str, str]) -> Any:
    """Replace the paths of files in a value by those of their copies. ``written``: text in variables -> file."""
    if isinstance(value, dict):
        return {key: moved(item, written, places) for key, item in value.items()}
    if isinstance(value, list):
        return [moved(item, written, places) for item in value]
    if isinstance(value, str):
        known = "|".join(re.escape(text) for text in sorted(written, key=len, reverse=True))
        if known:
            return re.sub(rf"(?<![\w./~-])({known})(?![\w/.-])", lambda found: places[written[found[1]]], value)
    return value


def keys_known_to_controller(names: Iterable[str]) -> set[str]:
    """Return type and content of the host keys that this user's ``known_hosts`` has for any of the names."""
    keys = set()
    for name in names:
        done = subprocess.run(["ssh-keygen", "-F", name], capture_output=True, text=True, check=False)
        found = [line.split() for line in done.stdout.splitlines() if line and line[0] not in "#@"]
        keys |= {" ".join(words[1:3]) for words in found}
    return keys


def known_hosts(hosts: Sequence[Mapping[str, Any]]) -> tuple[bytes, list[str]]:
    """Return host keys by name and address in the format of known_hosts, and the hosts whose keys are unknown."""
    lines = []
    unknown = []
    for host in hosts:
        port = str(host["port"] or 22)
        names = dict.fromkeys(str(host[key]) for key in ("name", "address", "asked") if host[key])
        names = {name if port == "22" else f"[{name}]:{port}": None for name in names}
        keys = {" ".join(line.split()[:2]) for line in host["keys"] if len(line.split()) > 1}
        keys = keys or keys_known_to_controller(names)
        lines += [f"{','.join(names)} {key}" for key in sorted(keys)]
        if not keys:
            unknown.append(str(host["name"]))
    return "".join(f"{line}\n" for line in lines).encode(), unknown


# -- what runs --------------------------------------------------------------------------------------------------------


def collection(kit: Kit, root: Path, node: str) -> None:
    """Add this collection, and its documentation as HTML."""
    for name in ("MANIFEST.json", "FILES.json", "README.md", "CHANGELOG.md", "galaxy.yml"):
        if (root / name).is_file():
            kit.files[f"{COLLECTION}/{name}"] = (root / name).read_bytes()
    for part in PARTS:
        if not (root / part).is_dir():
            continue
        for file in files_below(root / part):
            kit.files[f"{COLLECTION}/{file.relative_to(root)}"] = file.read_bytes()
    for file in sorted((root / "docs").glob("*.md")):
        text = kit_pages.documentation(file.read_text("utf-8"), node, f"../{COLLECTION}")
        kit.files[f"runbook/{file.stem}.html"] = text.encode()


def requirements(lists: Sequence[str]) -> str:
    """Merge the pinned packages of these lists for Python 3.11 and newer."""
    found = {}
    for path in lists:
        text = re.sub(r"(?m)^\s*#.*\n", "", Path(path).read_text("utf-8")).replace("\\\n", " ")
        for line in filter(str.strip, text.split("\n")):
            name, _equals, _rest = line.partition("==")
            if 'python_version < "3.11"' not in line:
                found[name] = re.sub(r";[^-]*", "", line)
    return "\n".join(found.values()) + "\n"


def wheels(lists: Sequence[str], pythons: Sequence[str], machines: Sequence[str], wheelhouse: str) -> Path:
    """Return a directory with ansible-core, pip and their dependencies. They are downloaded only once."""
    wanted = requirements(lists)
    key = hashlib.sha256(json.dumps([wanted, sorted(pythons), sorted(machines)]).encode()).hexdigest()[:16]
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "kmsops-recovery-kit"
    target = cache / f"wheels-{key}"
    if target.is_dir():
        return target
    cache.mkdir(parents=True, exist_ok=True)
    partial = Path(tempfile.mkdtemp(prefix="partial-", dir=cache))
    try:
        (partial / "wanted.txt").write_text(wanted, "utf-8")
        for machine in machines:
            for python in pythons:
                download(partial, python, machine, wheelhouse)
        (partial / "wanted.txt").unlink()
        try:
            partial.rename(target)
        except OSError:  # another run was faster
            if not target.is_dir():
                raise
    finally:
        shutil.rmtree(partial, ignore_errors=True)
    return target


def download(target: Path, python: str, machine: str, wheelhouse: str) -> None:
    """Download the wheels for one Python version and one architecture, and check their hashes."""
    argv = [sys.executable, "-m", "pip", "download", "--quiet", "--disable-pip-version-check", "--require-hashes"]
    argv += ["--no-deps", "--only-binary", ":all:", "--implementation", "cp", "--python-version", python]
    argv += [word for platform in PLATFORMS for word in ("--platform", f"{platform}_{machine}")]
    argv += ["--requirement", str(target / "wanted.txt"), "--dest", str(target)]
    if wheelhouse:
        argv += ["--no-index", "--find-links", wheelhouse]
    done = subprocess.run(argv, capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False)
    if done.returncode != 0:
        lines = [line for line in done.stderr.splitlines() if line.startswith("ERROR")] or done.stderr.splitlines()
        raise Refusal(
            "WHEELS_MISSING",
            f"pip did not get the wheels for Python {python} on {machine}: {' '.join(lines[-1:]) or 'it said nothing'}",
            "connect the controller to a package index, or name a directory that has these wheels in "
            "dsm_recovery_kit_wheelhouse (docs/recovery-kit.md)",
        )


# -- the archive ------------------------------------------------------------------------------------------------------


def packed(kit: Kit) -> bytes:
    """Return a reproducible tar file, without the user and time of its creation."""
    sums = "".join(f"{hashlib.sha256(data).hexdigest()}  {path}\n" for path, data in sorted(kit.files.items()))
    buffer = io.BytesIO()
    with gzip.GzipFile("", "wb", 6, buffer, mtime=0) as zipped, tarfile.open(fileobj=zipped, mode="w") as tar:
        for path, data in [*sorted(kit.files.items()), ("SHA256SUMS", sums.encode())]:
            entry = tarfile.TarInfo(f"{TOP}/{path}")
            entry.size = len(data)
            entry.mtime = 946684800
            entry.mode = 0o700 if path in kit.programs else 0o600
            tar.addfile(entry, io.BytesIO(data))
    return buffer.getvalue()


def build(wish: Mapping[str, Any]) -> dict[str, Any]:
    """Collect everything, write the archive unless this is a check, and return the result. Raises :class:`Refusal`."""
    site = json.loads(base64.b64decode(wish["site"]))
    notes = list(site["notes"])
    pythons = python_versions(wish["pythons"])
    machines = wish["machines"] or [platform.machine()]
    kit = Kit(password_of(wish["password_file"]))

    places: dict[str, str] = {}
    sources = inventory(kit, wish["sources"], places, wish["playbooks"])
    opened = own_variables(kit, site, places)
    refuse_plain_secrets(kit)
    kit.files["known_hosts"], without_host_key = known_hosts(site["hosts"])
    if without_host_key:
        notes.append(f"no SSH host key is known of {', '.join(without_host_key)}; run this again when they respond")
    if kit.vaults and not wish["holders"]:
        notes.append("the kit does not say who knows the vault password; set dsm_recovery_kit_holders")
    collection(kit, Path(wish["collection"]), site["node"])
    facts = {
        "name": site["name"],
        "node": site["node"],
        "hosts": [listed_host(host) for host in site["hosts"]],
        "login": site["login"],
        "inventories": [*sources, "site"],
        "opened": opened,
        "vaults": {label: text.decode() for label, text in sorted(kit.vaults.items())},
        "holders": wish["holders"],
        "pythons": pythons,
        "machines": machines,
    }
    add_instructions(kit, facts)
    if wish["check"]:
        return {"lines": [f"a kit with {len(kit.files)} files and the wheels would be built", *notes], "reasons": []}

    for wheel in sorted(wheels(wish["requirements"], pythons, machines, wish["wheelhouse"]).glob("*.whl")):
        kit.files[f"wheels/{wheel.name}"] = wheel.read_bytes()
    data = packed(kit)
    digest = hashlib.sha256(data).hexdigest()
    # A part of the hash in the name keeps a kit from replacing another one of the same day.
    name = time.strftime(f"recovery-kit-%Y-%m-%d-{digest[:8]}.tar.gz", time.gmtime())
    archive = Path(wish["directory"]) / name
    archive.write_bytes(data)
    archive.chmod(0o600)
    lines = [f"{name} ({len(data) >> 20} MiB) is in", *(f"  {place}" for place in wish["places"])]
    lines += [f"to use it: tar xf {name} && {TOP}/recover.sh", *notes]
    return {"archive": str(archive), "name": name, "sha256": digest, "lines": lines, "reasons": []}


def python_versions(given: Sequence[Any]) -> list[str]:
    """Return the versions of Python that the kit is for. Raises :class:`Refusal` for none, or for one before 3.11."""
    versions = [str(version) for version in given]
    wrong = [version for version in versions if not re.fullmatch(r"3\.(1[1-9]|[2-9]\d)", version)]
    if wrong or not versions:
        remedy = "write versions in quotes, such as '3.11'; 3.11 is the oldest that the Ansible of the kit runs on"
        raise Refusal("PYTHON_VERSION", f"dsm_recovery_kit_pythons has {', '.join(wrong) or 'no version'}", remedy)
    return versions


def refuse_plain_secrets(kit: Kit) -> None:
    """Raise :class:`Refusal` if a file of the kit has a secret that is not encrypted."""
    if kit.plain:
        listed = "; ".join(f"{origin}: {', '.join(names)}" for origin, names in sorted(kit.plain.items()))
        raise Refusal(
            "PLAIN_SECRETS",
            f"these files have secrets in plain text, which must not get into a kit: {listed}",
            "set dsm_recovery_kit_password_file to a file with a password, with which the kit encrypts them, or "
            "encrypt them yourself with ansible-vault",
        )


def listed_host(host: Mapping[str, Any]) -> dict[str, Any]:
    """Return what ``kit.json`` and the first page say about a host. Its variables, which may be secret, stay out."""
    return {key: host[key] for key in ("name", "address", "user", "used_as")}


def add_instructions(kit: Kit, facts: Mapping[str, Any]) -> None:
    """Add the first page, ``kit.json``, and the programs that run the kit."""
    kit.files["START-HERE.html"] = kit_pages.first_page(facts).encode()
    described = {**facts, "help": [list(pair) for pair in kit_pages.commands(facts["node"])]}
    described["fits"] = kit_pages.fits(described)
    kit.files["kit.json"] = json.dumps(described, indent=1, sort_keys=True, ensure_ascii=False).encode() + b"\n"
    for file in sorted((HERE / "kit").iterdir()):
        kit.files[file.name] = file.read_bytes()
    kit.programs.add("recover.sh")


def password_of(path: str) -> bytes:
    """Return the password from a file or from the output of a program, like Ansible. Without a path it is empty."""
    if not path:
        return b""
    from ansible.errors import AnsibleError
    from ansible.parsing.dataloader import DataLoader
    from ansible.parsing.vault import get_file_vault_secret

    try:
        secret = get_file_vault_secret(filename=path, vault_id=VAULT_ID, loader=DataLoader())
        secret.load()
    except AnsibleError as error:
        remedy = "write the password alone into the file that dsm_recovery_kit_password_file names"
        raise Refusal("PASSWORD_FILE", f"{path} gives no password: {error}", remedy) from None
    return bytes(secret.bytes)


def main() -> None:
    """Build the kit, or report why this is impossible."""
    try:
        result = build(json.load(sys.stdin))
    except Refusal as refusal:
        code, message, remedy = refusal.args
        result = {"lines": [], "reasons": [{"code": code, "message": message, "remedy": remedy}]}
    except OSError as error:
        message = f"{error.filename or 'a file'} cannot be used: {error.strerror}"
        remedy = "see who may read it, and whether the disk is full, then run this again"
        result = {"lines": [], "reasons": [{"code": "FILE_UNUSABLE", "message": message, "remedy": remedy}]}
    json.dump(result, sys.stdout)


if __name__ == "__main__":
    main()
