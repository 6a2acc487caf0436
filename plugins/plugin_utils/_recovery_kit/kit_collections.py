# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the installed collections that task files use, so that a recovery kit can include them."""

from __future__ import annotations

import functools
import importlib
import json
import re
import typing as t
from pathlib import Path

import ansible
import yaml

_ANSIBLE = Path(ansible.__path__[0])
_BUILTIN = ("ansible.builtin", "ansible.legacy")
#: Each kit has these.
_ALWAYS = (*_BUILTIN, "kmsops.fortanix_dsm")
#: Matches possible plugin and role names. Most matches are variables, whose "collection" is not installed.
_FULL_NAME = re.compile(r"(?<![\w.])(?:with_)?([a-z]\w*\.[a-z]\w*(?:\.\w+)+)")
_SHORT_NAME = re.compile(r"""(?:\|\s*|\b(?:lookup|query|q)\(\s*["']|^with_)(\w+)(?![\w.])""")
_KINDS = ("modules", "action", "lookup", "filter", "test", "connection")
_DOCUMENTATION = re.compile(r"""^DOCUMENTATION = r?("{3}|'{3})(.*?)\1""", re.MULTILINE | re.DOTALL)
_PACKAGE = re.compile(r"^[A-Za-z][\w.-]*", re.MULTILINE)


def list_used_plugins(modules: t.Iterable[str], texts: t.Sequence[str]) -> list[str]:
    """Return the fully qualified names of these modules, the plugins used in the texts, and their redirect targets."""
    short = [name for text in texts for name in _SHORT_NAME.findall(text)]
    found = [name if "." in name else f"ansible.builtin.{name}" for name in (*modules, *short)]
    found += [
        name
        for text in texts
        for name in _FULL_NAME.findall(text)
        if find_collection_directory(parse_collection_name(name))
    ]
    for name in found:
        found += [target for target in _list_plugin_redirects(name) if target not in found]
    return [name for name in dict.fromkeys(found) if parse_collection_name(name) not in _ALWAYS]


def parse_collection_name(plugin: str) -> str:
    return ".".join(plugin.split(".")[:2])


def is_outside_collections(module: str) -> bool:
    """Return whether a module is outside any collection, for example in a ``library`` directory."""
    name = module.removeprefix("ansible.legacy.")
    is_builtin = (_ANSIBLE / "modules" / f"{name}.py").is_file()
    return "." not in name and not is_builtin and not _list_plugin_redirects(f"ansible.builtin.{name}")


def locate_needed_collections(collections: t.Iterable[str]) -> dict[str, str]:
    """Return the directories of these collections and all their dependencies.

    A collection that is not installed maps to an empty string.
    """
    wanted = list(dict.fromkeys(collections))
    for collection in wanted:
        wanted += [other for other in _read_dependencies(collection) if other not in wanted]
    return {collection: find_collection_directory(collection) for collection in wanted if collection not in _ALWAYS}


def find_collection_directory(collection: str) -> str:
    """Return the directory from which this run loads a collection, or an empty string."""
    if collection in _BUILTIN or not re.fullmatch(r"\w+\.\w+", collection):
        return ""
    try:
        package = importlib.import_module(f"ansible_collections.{collection}")
    except ImportError:
        return ""
    return str(next(iter(package.__path__), ""))


def list_required_libraries(plugin: str) -> list[str]:
    """Return the requirements that a plugin and its collection declare."""
    directory = find_collection_directory(parse_collection_name(plugin))
    if not directory:
        return []
    found = _PACKAGE.findall(_read_text(Path(directory, "requirements.txt")))
    for kind in _KINDS:
        source = Path(directory, "plugins", kind, *plugin.split(".")[2:]).with_suffix(".py")
        if documentation := _DOCUMENTATION.search(_read_text(source)):
            listed = _parse_yaml_mapping(documentation[2]).get("requirements") or []
            found += [str(one) for one in (listed if isinstance(listed, list) else [listed])]
    return [one for one in dict.fromkeys(found) if not re.match(r"(?i)python\s*[>=3]", one)]


def _read_dependencies(collection: str) -> list[str]:
    """Return a collection's dependencies, from ``MANIFEST.json`` if it is installed or ``galaxy.yml`` in a checkout."""
    directory = find_collection_directory(collection)
    if not directory or collection in _ALWAYS:
        return []
    manifest = _read_text(Path(directory, "MANIFEST.json"))
    about = (
        json.loads(manifest)["collection_info"]
        if manifest
        else _parse_yaml_mapping(_read_text(Path(directory, "galaxy.yml")))
    )
    return list(about.get("dependencies") or ())


def _list_plugin_redirects(plugin: str) -> list[str]:
    """Return the redirect targets of a plugin name, such as ``community.general.nsupdate`` for ``nsupdate``."""
    collection = parse_collection_name(plugin)
    if collection in _BUILTIN:
        routing = _read_plugin_routing(_ANSIBLE / "config" / "ansible_builtin_runtime.yml")
    elif directory := find_collection_directory(collection):
        routing = _read_plugin_routing(Path(directory, "meta", "runtime.yml"))
    else:
        return []
    name = plugin.removeprefix(f"{collection}.")
    if collection in _BUILTIN and _is_part_of_ansible(name):
        return []
    routes = [(routing.get(kind) or {}).get(name) or {} for kind in _KINDS]
    return [str(route["redirect"]) for route in routes if route.get("redirect")]


def _is_part_of_ansible(name: str) -> bool:
    """Return whether a plugin is part of ansible-core.

    A plugin of another type with the same name may have moved to a collection.
    """
    places = ("modules", "plugins/lookup", "plugins/filter")
    return any((_ANSIBLE / place / f"{name}{suffix}").is_file() for place in places for suffix in (".py", ".yml"))


@functools.cache
def _read_plugin_routing(runtime: Path) -> t.Mapping[str, t.Any]:
    return _parse_yaml_mapping(_read_text(runtime)).get("plugin_routing") or {}


def _parse_yaml_mapping(text: str) -> t.Mapping[str, t.Any]:
    try:
        loaded = yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    except yaml.YAMLError:
        return {}
    return loaded if isinstance(loaded, dict) else {}


def _read_text(file: Path) -> str:
    return file.read_text("utf-8", "replace") if file.is_file() else ""
