# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the inventory for a recovery kit."""

from __future__ import annotations

import functools
import os
import re
from pathlib import Path
from typing import Any, Mapping, NamedTuple, Sequence

from kit_files import Refusal, SiteFile, files_below, read

#: An inventory larger than this is refused, because a wrong directory was probably given (bytes).
LARGEST = 200 << 20
#: The directory in the kit for the variables beside a playbook of the site
OF_PLAYBOOK = "inventory/playbook"
VARIABLES = ("group_vars", "host_vars")
_INVENTORY_NAME = re.compile(r"hosts|.*\.(ya?ml|json|ini|toml)")
#: Files in the directory of an inventory that Ansible does not run
_IGNORED = re.compile(r"\..*|.*\.(md|txt|rst|cfg)")


class Inventory(NamedTuple):
    """The files of an inventory, and the paths in the kit that Ansible gets with ``-i``."""

    files: list[SiteFile]
    sources: list[str]


def collected(sources: Sequence[str], playbooks: str = "") -> Inventory:
    """Return the inventory sources, and the variables beside a playbook of the site.

    Inventory scripts and plugins may need systems that are lost with the site. So the kit has their current output.
    """
    found = Inventory([], [])
    for number, source in enumerate(sources, 1):
        top = f"inventory/{number}"
        files = _of_source(source, top)
        found.files.extend(files)
        found.sources.append(top if os.path.isdir(source) else files[0].path)
    for file in _variables_beside(Path(playbooks)) if playbooks else ():
        found.files.append(read(file, f"{OF_PLAYBOOK}/{file.relative_to(playbooks)}", not _is_hidden(file.name)))
        if OF_PLAYBOOK not in found.sources:
            found.sources.append(OF_PLAYBOOK)
    return found


def _of_source(source: str, top: str) -> list[SiteFile]:
    """Return the files of a directory, or a file with the variables beside it, or a list of hosts."""
    path = Path(source)
    if not path.exists():
        return [SiteFile(f"{top}/hosts.yml", source, _exported(source))]
    root = path if path.is_dir() else path.parent
    files = list(files_below(path)) if path.is_dir() else [path, *_variables_beside(root)]
    if sum(file.stat().st_size for file in files) > LARGEST:
        raise Refusal(
            "INVENTORY_TOO_LARGE",
            f"{source} is larger than {LARGEST >> 20} MiB, which is too large for an inventory",
            "pass only the inventory file or directory to -i",
        )
    found = []
    for file in files:
        relative = file.relative_to(root)
        is_source = file == path or (file.parent == root and not _IGNORED.fullmatch(file.name))
        if is_source and _is_dynamic(file):
            found.append(SiteFile(f"{top}/{relative}.yml", str(file), _exported(str(file))))
        else:
            found.append(read(file, f"{top}/{relative}", file == path or _has_hosts_or_variables(relative)))
    return found


def _has_hosts_or_variables(relative: Path) -> bool:
    """Return whether a file in an inventory directory belongs to the inventory, judging by its name."""
    if any(map(_is_hidden, relative.parts)):
        return False
    return relative.parts[0] in VARIABLES or bool(_INVENTORY_NAME.fullmatch(relative.name))


def _is_hidden(name: str) -> bool:
    return name.startswith(".")


def _variables_beside(root: Path) -> list[Path]:
    """Return the files in ``group_vars`` and ``host_vars``."""
    found = [root / name for name in VARIABLES]
    return [file for path in found if path.is_dir() for file in files_below(path)]


def _is_dynamic(file: Path) -> bool:
    """Return whether an inventory source queries other systems for its hosts. The plugin ``constructed`` does not."""
    if os.access(file, os.X_OK):
        return True
    plugin = re.search(rb"^plugin:\s*['\"]?([\w.]+)", file.read_bytes(), re.MULTILINE)
    return plugin is not None and plugin[1].rsplit(b".", 1)[-1] != b"constructed"


def _exported(source: str) -> bytes:
    """Return the current hosts and groups of an inventory source as YAML. Its vaults stay encrypted."""
    import yaml
    from ansible.inventory.manager import InventoryManager
    from ansible.parsing.dataloader import DataLoader
    from ansible.parsing.yaml.dumper import AnsibleDumper

    load_plugins()
    found = InventoryManager(loader=DataLoader(), sources=[source])
    groups = {}
    for name, group in sorted(found.groups.items()):
        hosts = {host.name: _own(host.vars) for host in sorted(group.hosts, key=lambda host: str(host.name))}
        children: dict[str, Any] = {
            child.name: {} for child in sorted(group.child_groups, key=lambda child: str(child.name))
        }
        groups[name] = {"hosts": hosts, "vars": _own(group.vars), "children": children}
    if not found.hosts:
        raise Refusal(
            "INVENTORY_EMPTY",
            f"the inventory {source} currently has no hosts",
            "check the output of ansible-inventory --list",
        )
    return yaml.dump(groups, Dumper=AnsibleDumper, allow_unicode=True, width=1 << 20).encode()


@functools.cache
def load_plugins() -> None:
    """Let Ansible find inventory plugins, also those of collections."""
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader()


def _own(variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the variables without those that Ansible adds."""
    return {str(name): value for name, value in variables.items() if name not in ("inventory_file", "inventory_dir")}
