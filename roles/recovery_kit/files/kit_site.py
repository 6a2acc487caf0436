# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the variables with which a recovery kit overrides the inventory, and collects the files they refer to."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any, Iterator, Mapping, Sequence

from kit_contents import ENCRYPTED, LEFT_OUT
from kit_files import SiteFile, files_below, read

#: Templates for paths in this site's variables: the unpacked kit, and the directory with files decrypted for one run.
KIT, OPENED = "{{ lookup('ansible.builtin.env', 'DSM_KIT') }}", "{{ lookup('ansible.builtin.env', 'DSM_KIT_OPENED') }}"
#: A path inside of a template stays, because templates cannot be nested.
_TEMPLATE = r"(?s:\{\{.*?\}\}|\{%.*?%\})"


def with_named_files(inventory: Sequence[SiteFile], named: Sequence[str]) -> list[SiteFile]:
    """Return the files of the inventory, and the files and directories that variables name."""
    found = [file._replace(is_needed=file.is_needed or file.origin in named) for file in inventory]
    origins = {file.origin for file in inventory}
    for path in (Path(name) for name in named if name not in origins):
        files = files_below(path) if path.is_dir() else [path]
        found += [read(file, f"files{file}", is_needed=file == path) for file in files]
    return found


def places(named: Sequence[str], files: Sequence[SiteFile], states: Mapping[str, str]) -> dict[str, str]:
    """Map each file and directory that variables refer to onto its runtime path. Omits files that were left out."""
    paths = {file.origin: file.path for file in files}
    found = {}
    for name in named:
        path = paths.get(name, f"files{Path(name)}")
        inside = {state for other, state in states.items() if other == path or other.startswith(f"{path}/")}
        if states.get(path) != LEFT_OUT:
            found[name] = f"{OPENED if ENCRYPTED in inside else KIT}/{path}"
    return found


def variable_files(site: Mapping[str, Any], places: Mapping[str, str]) -> Iterator[SiteFile]:
    """Yield the global and per-host variable files that point to the kit's copies of files."""
    if site["for_all"]:
        yield SiteFile("site/group_vars/all.json", "the variables of all hosts", _json(site["for_all"]))
    written = {text: name for text, name in site["written"].items() if name in places}
    for host in site["hosts"]:
        variables = {key: moved(value, written, places) for key, value in host["variables"].items()}
        if "store" in host["used_as"]:
            variables.setdefault("dsm_store_wheelhouse", f"{KIT}/wheels")
        if variables:
            yield SiteFile(f"site/host_vars/{host['name']}.json", f"the variables of {host['name']}", _json(variables))


def _json(variables: Mapping[str, Any]) -> bytes:
    return json.dumps(variables, indent=1, sort_keys=True, ensure_ascii=False).encode() + b"\n"


def moved(value: Any, written: Mapping[str, str], places: Mapping[str, str]) -> Any:
    """Replace file paths in a value with the paths of the kit's copies.

    :param written: maps each path as written in a variable to its file
    """
    if isinstance(value, dict):
        return {key: moved(item, written, places) for key, item in value.items()}
    if isinstance(value, list):
        return [moved(item, written, places) for item in value]
    if isinstance(value, str) and written:
        known = "|".join(re.escape(text) for text in sorted(written, key=len, reverse=True))
        path = rf"(?<![\w./~-])(?<!\}}\}})({known})(?![\w/.-]|\{{\{{)"
        return re.sub(f"{_TEMPLATE}|{path}", lambda found: places[written[found[1]]] if found[1] else found[0], value)
    return value


def program_notes(programs: Sequence[Mapping[str, Any]], missing: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return notes about site programs that are not in the kit, or are ``missing`` from their host."""
    absent: dict[str, list[str]] = {}
    for program in programs:
        if not program["is_packed"]:
            absent.setdefault(program["host"], []).append(program["name"])
    notes = []
    for host, names in absent.items():
        listed = ", ".join(f"'{name}'" for name in dict.fromkeys(names))
        noun = "program" if len(set(names)) == 1 else "programs"
        if host == "localhost":
            notes.append(f"the kit does not include the {noun} {listed}, which you must install where the kit will run")
        else:
            notes.append(f"the kit runs the {noun} {listed} on {host}; keep a copy elsewhere, in case {host} is lost")
    for program in missing:
        notes.append(
            f"{program['name']} was not found on {program['host']}; install it, or correct {program['variable']}"
        )
    return notes
