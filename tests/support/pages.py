# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generates the files that are derived from source tables or other files. `make pages` runs this script."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import changelog
import code_table
import playbook_table
import role_variables

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import appliance_guesses, variables
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.variables import DerivedDefault, SameAs
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.appliance.appliance_report import (
    format_inline_yaml,
)

ROOT = Path(__file__).resolve().parents[2]
#: Everything after this line in a page is generated.
MARK = "<!-- `make pages` writes the rest. -->\n"


def generated() -> dict[Path, str]:
    """Return the text that each generated file should have."""
    return {
        ROOT / "docs/reference/variables.md": _after_mark("docs/reference/variables.md", _variable_tables()),
        ROOT / "docs/reference/appliance.md": _after_mark("docs/reference/appliance.md", _guess_tables()),
        code_table.PAGE: code_table.page(),
        playbook_table.PAGE: playbook_table.write_page(),
        ROOT / "roles/recovery_kit/files/disaster-runbook.md": (ROOT / "docs/disaster-runbook.md").read_text("utf-8"),
        ROOT / "changelogs/changelog.yaml": changelog.as_yaml((ROOT / "CHANGELOG.md").read_text("utf-8")),
        **{path: _complete_specification(path) for path in sorted(ROOT.glob("roles/*/meta/argument_specs.yml"))},
    }


def _complete_specification(specification: Path) -> str:
    """Return a role's argument specification with its variables and the example from its README."""
    (example,) = re.findall(r"(?s)```yaml\n(.*?)```", (specification.parents[1] / "README.md").read_text("utf-8"))
    key = "    examples: |  # `make pages` copies this from the README.\n"
    text = role_variables.add_variables(specification.parents[1], specification.read_text("utf-8"))
    text = re.sub(re.escape(key) + r"(?:(?: {6}.*)?\n)+", "", text)
    options = text.index("\n    options:", text.index("\n  main:\n")) + 1
    return text[:options] + key + textwrap.indent(example, " " * 6) + text[options:]


def _after_mark(page: str, lines: list[str]) -> str:
    written = (ROOT / page).read_text("utf-8").partition(MARK)[0]
    return written + MARK + "\n".join(lines) + "\n"


def _variable_tables() -> list[str]:
    lines = []
    for subject, rows in variables.SUBJECTS.items():
        lines += ["", f"## {subject}", "", *_describe_command_only(rows)]
        lines += ["| Variable | Type | Default | Meaning |", "|---|---|---|---|"]
        for variable in rows:
            article = f" See [the vendor's article]({variables.ARTICLES}{variable.article})."
            meaning = variable.meaning + (article if variable.article else "")
            default = _with_unit(variable.default) if variable.type == variables.DURATION else variable.default
            lines.append(f"| `{variable.name}` | {variable.type} | {_documented(default)} | {meaning} |")
    return lines


def _describe_command_only(rows: Sequence[variables.Variable]) -> list[str]:
    """Return the paragraph that says which variables of a table have no effect in the inventory, if it has any."""
    if not any(variable.is_command_only for variable in rows):
        return []
    others = ", ".join(f"`{variable.name}`" for variable in rows if not variable.is_command_only)
    link = "[ignored in the inventory](recovery.md#choices-left-in-the-inventory)"
    return [f"These variables are {link}, except for the following: {others}.", ""]


def _with_unit(seconds: Any) -> Any:
    """Format a number of seconds as a duration such as ``2h``. Return any other default unchanged."""
    if not isinstance(seconds, int) or not seconds:
        return seconds
    unit, length = next(pair for pair in (("h", 3600), ("m", 60), ("s", 1)) if seconds % pair[1] == 0)
    return f"{seconds // length}{unit}"


def _documented(default: Any) -> str:
    """Return a default as the page shows it."""
    if default is None:
        return ""
    if isinstance(default, DerivedDefault):
        return default.text
    if isinstance(default, SameAs):
        return f"`{default.path}`"
    if isinstance(default, list):
        return ", ".join(_documented(item) for item in default)
    return f"`{str(default).lower()}`" if isinstance(default, bool) else f"`{default}`"


def _guess_tables() -> list[str]:
    lines = ["", "| key | default | meaning |", "|---|---|---|"]
    for key in appliance_guesses.KEYS.values():
        default = format_inline_yaml(list(key.default) if isinstance(key.default, tuple) else key.default)
        lines.append(f"| `{key.name}` | `{default}` | {key.setting} |")
    lines += ["", "## Other assumptions", "", "| name | assumption | setting |", "|---|---|---|"]
    others = [guess for guess in appliance_guesses.GUESSES if not guess.kind]
    return lines + [f"| `{guess.name}` | {guess.assumes} | {guess.setting or 'none'} |" for guess in others]


if __name__ == "__main__":
    for path, text in generated().items():
        path.write_text(text, "utf-8")
