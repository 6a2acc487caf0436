# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A plugin for mypy: ``.get()`` on a TypedDict has to name one of its keys.

mypy itself accepts any key there, so a misspelt one would always yield the default.
"""

from __future__ import annotations

from collections.abc import Callable

from mypy.errorcodes import TYPEDDICT_ITEM
from mypy.plugin import MethodContext, Plugin
from mypy.plugins.common import try_getting_str_literals
from mypy.plugins.default import typed_dict_get_callback
from mypy.types import Type, TypedDictType


def check_key(call: MethodContext) -> Type:
    """Report an unknown key. This hook replaces the one of mypy, so it returns the type that that one infers."""
    if isinstance(call.type, TypedDictType) and call.args and call.args[0]:
        for key in try_getting_str_literals(call.args[0][0], call.arg_types[0][0]) or ():
            if key not in call.type.items:
                name = call.type.fallback.type.name
                call.api.fail(f'TypedDict "{name}" has no key "{key}"', call.context, code=TYPEDDICT_ITEM)
    return typed_dict_get_callback(call)


class KnownKeysPlugin(Plugin):
    def get_method_hook(self, fullname: str) -> Callable[[MethodContext], Type] | None:
        return check_key if fullname == "typing.Mapping.get" else None


def plugin(version: str) -> type[Plugin]:
    """Entry point, under the name that mypy calls."""
    return KnownKeysPlugin
