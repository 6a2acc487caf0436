# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compiles each template and condition once. Ansible compiles them anew for every use."""

from __future__ import annotations

import re
from collections.abc import Callable
from types import CodeType
from typing import Any
from unittest import mock

import jinja2
from ansible._internal._templating._jinja_bits import AnsibleEnvironment, _TemplateCompileContext
from ansible._internal._templating._jinja_common import _TemplateConfig
from jinja2.environment import TemplateExpression

from .cache import SHARED

_plain_template = AnsibleEnvironment.from_string
_plain_expression = AnsibleEnvironment.compile_expression
#: How the Python source of a template names a filter or a test
_PLUGIN = re.compile(r"= environment\.(filters|tests)\['([^']+)'\]")
_SETTINGS = (jinja2.__version__, _TemplateConfig.allow_embedded_templates, repr(_TemplateConfig.jinja_extensions))
_of_this_run: dict[tuple[str, str, bool], CodeType] = {}


def _describe_plugin(environment: AnsibleEnvironment, kind: str, name: str) -> str:
    """Return all that the code of a template takes from a filter or test: whether it exists, and how it is called."""
    plugin = getattr(environment, kind).get(name)
    return "missing" if plugin is None else str(getattr(plugin, "jinja_pass_arg", None))


def _fetch_code(environment: AnsibleEnvironment, key: object, compile_plainly: Callable[[], object]) -> CodeType:
    """Return the stored code, which is another one once a filter or test that it uses has changed."""

    def generate_python() -> str:
        with mock.patch.object(environment, "_compile", wraps=environment._compile) as compiler:
            compile_plainly()
        return str(compiler.call_args.args[0])

    plugins = SHARED.fetch(("plugins", _SETTINGS, key), lambda: _PLUGIN.findall(generate_python()))
    descriptions = [_describe_plugin(environment, kind, name) for kind, name in plugins]
    return SHARED.fetch(
        ("jinja", _SETTINGS, key, descriptions), lambda: compile(generate_python(), "<template>", "exec")
    )


def _load_template(environment: AnsibleEnvironment, source: str, plain: Callable[..., object]) -> jinja2.Template:
    context = _TemplateCompileContext.current(optional=True)
    untagged = str.__str__(source)
    key = (plain.__name__, untagged, bool(context and context.escape_backslashes))
    if key not in _of_this_run:
        _of_this_run[key] = _fetch_code(environment, key, lambda: plain(environment, source))
    return environment.template_class.from_code(environment, _of_this_run[key], environment.make_globals(None))


def compile_template(environment: AnsibleEnvironment, source: Any, *more: Any, **options: Any) -> jinja2.Template:
    """Replaces ``from_string``. An overlay has its own syntax, so its templates are not kept."""
    if more or options or environment.overlayed or not isinstance(source, str):
        return _plain_template(environment, source, *more, **options)
    return _load_template(environment, source, _plain_template)


def compile_expression(environment: AnsibleEnvironment, source: str, undefined_to_none: bool = True) -> Any:
    """Replaces ``compile_expression``."""
    return TemplateExpression(_load_template(environment, source, _plain_expression), undefined_to_none)


def install() -> None:
    """Let this process use the cache."""
    AnsibleEnvironment.from_string = compile_template
    AnsibleEnvironment.compile_expression = compile_expression
