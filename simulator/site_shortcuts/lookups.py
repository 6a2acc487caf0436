# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Does once in a run what Ansible does for every task: finding plugins, and reading files of the collection."""

from __future__ import annotations

import functools
import inspect
import sys
import traceback
from collections.abc import Callable, Iterator
from types import SimpleNamespace
from typing import Any

from ansible._internal._templating._jinja_plugins import JinjaPluginIntercept
from ansible.module_utils._internal import _stack
from ansible.module_utils._internal._datatag import _AnsibleTaggedStr
from ansible.parsing.dataloader import DataLoader
from ansible.playbook.block import Block
from ansible.plugins.loader import connection_loader

_plain_find = JinjaPluginIntercept.__getitem__
_plain_list = connection_loader.all
_plain_load = DataLoader.load_from_file
_found: dict[tuple[str, str], Callable[..., Any]] = {}


def find_filter_or_test(plugins: JinjaPluginIntercept, name: str) -> Callable[..., Any]:
    key = (plugins._plugin_loader.type, name)
    if key not in _found:
        _found[key] = _plain_find(plugins, name)
    return _found[key]


@functools.cache
def list_connections(*given: Any, **options: Any) -> list[Any]:
    return list(_plain_list(*given, **options))


def load_file(loader: DataLoader, file_name: str, *given: Any, **options: Any) -> Any:
    """Keep the ``vars_files`` of the collection. Any other may be changed by a task."""
    if "/fortanix_dsm/playbooks/" in file_name and options.get("cache") == "vaulted":
        options["cache"] = "all"
    return _plain_load(loader, file_name, *given, **options)


def list_frames() -> Iterator[inspect.FrameInfo]:
    """Replaces ``inspect.stack``, which reads the source of every frame whenever a task is skipped."""
    for frame, line in traceback.walk_stack(sys._getframe(1)):
        yield inspect.FrameInfo(frame, frame.f_code.co_filename, line, frame.f_code.co_name, None, None)


def install() -> None:
    """Let this process remember what it has looked up."""
    JinjaPluginIntercept.__getitem__ = find_filter_or_test
    connection_loader.all = list_connections
    DataLoader.load_from_file = load_file
    _stack._inspect = SimpleNamespace(stack=list_frames)
    Block.fattributes = Block._fattributes()
    # Each include copies its file. Texts and their tags cannot be changed, so they need no copy.
    _AnsibleTaggedStr.__deepcopy__ = lambda text, _memo: text
