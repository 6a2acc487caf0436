# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compiles each Python file once, and parses the routing of each collection once.

The loader of collections keeps no bytecode, and a run on the site must not write any beside the sources.
"""

from __future__ import annotations

import _imp
from importlib.machinery import SourceFileLoader
from types import CodeType
from typing import Any

from ansible.utils.collection_loader import _collection_finder

from .cache import SHARED

_plain_routing = _collection_finder._meta_yml_to_dict


def compile_module(source: str | bytes, filename: str, *_name: str | None, **_unused: Any) -> CodeType:
    """Return the code of a module. Each site has the collection under another path, which is not part of the key."""
    code: CodeType = SHARED.fetch(("python", source), lambda: compile(source, filename, "exec", dont_inherit=True))
    _imp._fix_co_filename(code, str(filename))
    return code


def parse_routing(content: bytes | str, name: object) -> Any:
    """Return the content of a ``runtime.yml``. That of Ansible itself has some ten thousand lines."""
    return SHARED.fetch(("routing", content), lambda: _plain_routing(content, name))


def install() -> None:
    """Let this process use the cache."""
    _collection_finder.compile = compile_module
    SourceFileLoader.source_to_code = staticmethod(compile_module)
    _collection_finder._meta_yml_to_dict = parse_routing
