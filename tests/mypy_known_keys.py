# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A plugin for mypy: ``.get()`` on a TypedDict has to name one of its keys, and ``_replace`` a record's fields.

mypy itself accepts any key in ``.get()``, so a misspelt one would always yield the default. It checks ``_replace`` only
for named tuples, and not for the planner's ``FrozenRecord``.
"""

from __future__ import annotations

from collections.abc import Callable

from mypy.errorcodes import TYPEDDICT_ITEM
from mypy.nodes import ARG_NAMED_OPT
from mypy.plugin import MethodContext, MethodSigContext, Plugin
from mypy.plugins.common import try_getting_str_literals
from mypy.plugins.default import typed_dict_get_callback
from mypy.types import CallableType, FunctionLike, Instance, Type, TypedDictType


def check_key(call: MethodContext) -> Type:
    """Report an unknown key. This hook replaces the one of mypy, so it returns the type that that one infers."""
    if isinstance(call.type, TypedDictType) and call.args and call.args[0]:
        for key in try_getting_str_literals(call.args[0][0], call.arg_types[0][0]) or ():
            if key not in call.type.items:
                name = call.type.fallback.type.name
                call.api.fail(f'TypedDict "{name}" has no key "{key}"', call.context, code=TYPEDDICT_ITEM)
    return typed_dict_get_callback(call)


def list_fields(call: MethodSigContext) -> FunctionLike:
    """Give a record's ``_replace`` the arguments of its constructor, as optional keywords."""
    if not isinstance(call.type, Instance) or all(base.name != "FrozenRecord" for base in call.type.type.mro[1:]):
        return call.default_signature
    constructor = call.type.type.names["__init__"].type
    assert isinstance(constructor, CallableType)
    names, types = constructor.arg_names[1:], constructor.arg_types[1:]
    return call.default_signature.copy_modified(
        arg_names=names, arg_types=types, arg_kinds=[ARG_NAMED_OPT] * len(names)
    )


class KnownKeysPlugin(Plugin):
    def get_method_signature_hook(self, fullname: str) -> Callable[[MethodSigContext], FunctionLike] | None:
        return list_fields if fullname.endswith("._replace") else None

    def get_method_hook(self, fullname: str) -> Callable[[MethodContext], Type] | None:
        return check_key if fullname == "typing.Mapping.get" else None


def plugin(version: str) -> type[Plugin]:
    """Entry point, under the name that mypy calls."""
    return KnownKeysPlugin
