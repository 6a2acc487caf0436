# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the site's own task files, and the collections they use, to a recovery kit."""

from __future__ import annotations

import io
import json
import os
import re
import zipfile
from pathlib import Path
from typing import Any, Iterator, Mapping, Sequence

from kit_contents import Kit
from kit_files import SiteFile, files_below, read

#: What ``plugins/plugin_utils/_redirect/task_files.py`` reads. Ansible does not take a hidden file for an inventory.
COPIES = "site/.task-files.json"
#: The directory with an archive of each collection. ``recover.sh`` unpacks them for one run.
COLLECTIONS = "site/.collections"
#: What Ansible runs of a collection
_PARTS = ("meta", "plugins", "roles")
_MANIFESTS = ("MANIFEST.json", "galaxy.yml")
_NOT_OF_ROLES = ("tests", "molecule", "docs")
_LICENCE = re.compile(r"(?i)copying.*|notice.*|.*licen[cs]e.*|reuse\.toml")


def add(kit: Kit, needs: Mapping[str, Any], sources: Sequence[str]) -> None:
    """Add the task files and the collections. ``sources``: the inventories on the controller."""
    for path, full_paths in needs["files"].items():
        kit.add(_with_relative_includes(read(Path(path), f"files{path}"), full_paths))
    if needs["names"]:
        kit.add(SiteFile(COPIES, "the names of the task files", _copies(needs["names"], sources)))
    for name, directory in needs["collections"].items():
        _add_collection(kit, name, Path(directory))


def _with_relative_includes(file: SiteFile, full_paths: Sequence[str]) -> SiteFile:
    """Return a task file whose absolute includes are rewritten to point to the kit's copies."""
    data = file.data
    for path in full_paths:
        relative = os.path.relpath(path, os.path.dirname(file.origin)).encode()
        whole = rb"(?<![\w./~-])" + re.escape(path.encode()) + rb"(?![\w./-])"
        data = relative.join(re.split(whole, data))
    return file._replace(data=data)


def _copies(paths: Mapping[str, str], sources: Sequence[str]) -> bytes:
    """Return the table that leads from what a variable gives in a recovery to the copy of that file.

    That is the same name as on the controller, or, after ``{{ inventory_dir }}``, a place beside the kit's inventory.
    """
    places: dict[str, set[str]] = {}
    for number, source in enumerate(sources, 1):
        root = source if os.path.isdir(source) else os.path.dirname(source)
        for name in filter(os.path.isabs, paths) if root else ():
            place = os.path.normpath(f"inventory/{number}/{os.path.relpath(name, root)}")
            places.setdefault(place, set()).add(f"files{paths[name]}")
    table = {
        "by_name": {name: f"files{path}" for name, path in paths.items()},
        # No file is better than the wrong one.
        "by_place": {place: min(copies) for place, copies in places.items() if len(copies) == 1},
    }
    return json.dumps(table, indent=1, sort_keys=True).encode()


def _add_collection(kit: Kit, name: str, root: Path) -> None:
    """Add a collection as one encrypted archive, as the site's own may have secrets. Licences stay readable."""
    licences = [file for file in _licences(root) if not kit.passwords.are_in(file.read_bytes())]
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for file in sorted({*_files_to_run(root), *licences}):
            inside = f"ansible_collections/{name.replace('.', '/')}/{file.relative_to(root)}"
            part = read(file, f"{COLLECTIONS}/{inside}", is_needed=not file.name.startswith("."))
            if kit.passwords.are_in(part.data):
                kit.add(part)  # which leaves it out, or refuses the kit
            else:
                archive.writestr(zipfile.ZipInfo(inside), part.data, zipfile.ZIP_DEFLATED)
    kit.add(SiteFile(f"{COLLECTIONS}/{name}.zip", f"the collection {name}", buffer.getvalue()))
    for file in licences:
        kit.files[f"licenses/{name}/{file.relative_to(root)}"] = file.read_bytes()


def _files_to_run(root: Path) -> Iterator[Path]:
    yield from (root / name for name in _MANIFESTS if (root / name).is_file())
    for file in (file for part in _PARTS if (root / part).is_dir() for file in files_below(root / part)):
        parts = file.relative_to(root).parts
        if not (parts[0] == "roles" and len(parts) > 3 and parts[2] in _NOT_OF_ROLES):
            yield file


def _licences(root: Path) -> Iterator[Path]:
    for path in sorted(root.iterdir()):
        if _LICENCE.fullmatch(path.name) and not path.name.startswith("."):
            yield from files_below(path) if path.is_dir() else [path]
