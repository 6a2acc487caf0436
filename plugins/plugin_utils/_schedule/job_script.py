# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Generates the shell script that cron uses to run a site's playbooks.

The script sets the environment and the recipients, because a setting in a crontab would apply to all jobs below it.
"""

from __future__ import annotations

import re
import shlex
import textwrap
import typing as t
from pathlib import Path

from .job_command import JobCommand
from .job_proxies import PROXY_FILE, list_loader_words

_TEMPLATE = Path(__file__).with_name("job_script.sh.in")
_COMMAND = re.compile(r'(?ms)^ +cd (.*?) "\$@"$')


class Mailer(t.NamedTuple):
    """The ``sendmail`` program and the mail recipients."""

    program: str
    recipients: t.Sequence[str]

    @property
    def argv(self) -> list[str]:
        """The command that sends a mail read from standard input."""
        return [self.program, "-oi", *self.recipients]

    @property
    def headers(self) -> str:
        """All headers except the subject. The mail agent adds the sender and the date."""
        lines = (
            textwrap.fill(f"To: {', '.join(self.recipients)}", 900, subsequent_indent=" ", break_on_hyphens=False),
            "Auto-Submitted: auto-generated",
            "MIME-Version: 1.0",
            "Content-Type: text/plain; charset=UTF-8",
            "Content-Transfer-Encoding: 8bit",
        )
        return "\n".join(lines)


def list_command_words(script: str) -> list[str]:
    """Return the words of an existing script's Ansible command: its directory, environment and program."""
    found = _COMMAND.search(script)
    try:
        return shlex.split(found[1]) if found else []
    except ValueError:
        return []


def format_job_script(site: str, folder: Path, command: JobCommand, mailer: Mailer) -> str:
    """Return the text of the job script.

    :param folder: the directory for the proxy settings, and for each job's lock file and latest output
    """
    settings = [f"{name}={value}" for name, value in sorted(command.environment.items())]
    loader = list_loader_words(str(folder / PROXY_FILE)) if command.proxies else []
    values = {
        "command": " \\\n        ".join(map(shlex.quote, [*settings, *loader, command.program])),
        "directory": shlex.quote(command.directory),
        "folder": shlex.quote(str(folder)),
        "headers": shlex.quote(mailer.headers),
        "path": shlex.quote(command.environment["PATH"]),
        "sendmail": shlex.join(mailer.argv),
        "site": shlex.quote(site),
    }
    return re.sub(r"@([a-z]+)@", lambda name: values[name[1]], _TEMPLATE.read_text("utf-8"))
