# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats gauges as OpenMetrics text for a node exporter's textfile directory. No side effects.

Only gauges are used, because they are identical in the older Prometheus text format. Times are absolute, so an alert on
their age still fires if the file stops being updated.
"""

from __future__ import annotations

from typing import Mapping


def format_gauges(prefix: str, help_: Mapping[str, str], clusters: Mapping[str, Mapping[str, float]]) -> str:
    """Format gauges with their help text, in the order of ``help_``. Each cluster with a value gets one sample."""
    lines = []
    for name, text in help_.items():
        samples = {cluster: known[name] for cluster, known in clusters.items() if name in known}
        if samples:
            lines += [f"# HELP {prefix}{name} {text}", f"# TYPE {prefix}{name} gauge"]
        for cluster, value in samples.items():
            shown = str(int(value)) if value == int(value) else f"{value:.3f}"
            lines.append(f'{prefix}{name}{{cluster="{cluster}"}} {shown}')
    return "\n".join([*lines, "# EOF", ""])
