# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Edits a site's crontab block and finds the jobs that users have added around it. No side effects."""

from __future__ import annotations

import itertools
import posixpath
import re
import shlex
import typing as t

from ...module_utils._base.errors import Refused

COLLECTION = "kmsops.fortanix_dsm"
_BEGIN, _END = f"# BEGIN {COLLECTION}.schedule_jobs ", f"# END {COLLECTION}.schedule_jobs "
_BLOCK = re.compile(rf"(?ms)^{_BEGIN}(?P<site>\S+)[ \t\r]*\n.*?^{_END}(?P=site)[ \t\r]*(\n|\Z)")
_SETTING = re.compile(r"""\s*(\w+)\s*=\s*["']?(.*?)["']?\s*""")
_JOB = re.compile(r"\s*(?P<times>@\w+|[\d*]\S*(?:\s+\S+){4})\s+(?P<command>.*)")
_PLAYBOOK = re.compile(r"kmsops[./]fortanix_dsm(?:\.|/playbooks/)(\w+)")
_JOB_SCRIPT = re.compile(r".*/\.kmsops/jobs/[\w.-]+/run")
#: The words after which the shell expects a program, or a file to read
_BEFORE_PROGRAM = (";", "&&", "|", "(", "exec", ".", "source")
_ASSIGNMENT = re.compile(r"\w+=")
#: An absolute path in which the shell has nothing left to expand
_LITERAL_PATH = re.compile(r"/[^$`*?\[{]*")
_GROUP_VARIABLE = re.compile(r"\b(dsm_\w+_group|dsm_cluster_id)\W+([\w.-]+)")


class JobTarget(t.NamedTuple):
    """The parts of a command that identify its target cluster."""

    #: absolute paths; none if it leaves them to an ``ansible.cfg``
    inventories: frozenset[str]
    #: where it finds that file
    config: str
    #: its limit, its files of variables, its variables that name groups, and check mode
    choices: frozenset[str]


class CronJob(t.NamedTuple):
    """A crontab line that runs one of the collection's playbooks."""

    #: the job's name, which is usually that of its playbook
    name: str
    times: str
    target: JobTarget
    #: whether the line adds a run to the regular schedule, and so cannot replace it
    is_extra: bool
    #: the absolute paths of the programs that lead to the playbook
    programs: tuple[str, ...]
    has_carriage_return: bool


def format_cron_line(times: str, argv: t.Sequence[str]) -> str:
    """Format a crontab line.

    ``%`` is escaped because cron ends a command there, even inside quotes. Cron implementations handle double
    backslashes differently, so each backslash is followed by empty quotes.
    """
    command = shlex.join(argv).replace("\\", "\\''").replace("%", "\\%")
    return f"{times} {command}"


def format_block(site: str, lines: t.Iterable[str]) -> str:
    """Return a site's lines, enclosed in its BEGIN and END markers."""
    return "".join(f"{line}\n" for line in (f"{_BEGIN}{site}", *lines, f"{_END}{site}"))


def read_blocks(crontab: str) -> dict[str, str]:
    """Return the blocks in a crontab, keyed by site."""
    return {block["site"]: block[0] for block in _BLOCK.finditer(crontab)}


def list_block_lines(block: str) -> list[str]:
    """Return the lines between the markers of a block."""
    return block.removesuffix("\n").split("\n")[1:-1]


def replace_blocks(crontab: str, site: str, block: str, former_sites: t.Sequence[str]) -> str:
    """Return the crontab with this block in place of the blocks of ``former_sites``.

    A new block is placed at the top, so that no ``SHELL`` or ``CRON_TZ`` setting affects it.
    """
    blocks = read_blocks(crontab)
    for key in (site, *former_sites):
        if any(crontab.count(f"{mark}{key}") != (key in blocks) for mark in (_BEGIN, _END)):
            raise Refused(
                f"the BEGIN and END markers of {key} in the crontab do not form one pair",
                "CRONTAB_UNUSABLE",
                "delete these markers and their jobs with crontab -e",
            )
    if not former_sites:
        return block + crontab
    first, *others = former_sites
    for key in others:
        crontab = crontab.replace(blocks[key], "")
    return crontab.replace(blocks[first], block)


def remove_blocks(crontab: str) -> str:
    """Return the lines outside all blocks."""
    return _BLOCK.sub("", crontab)


def is_extra_run(line: str) -> bool:
    """Return whether a job runs only after a reboot or takes its own backup."""
    return bool(re.search(r"(^|[\s#])@reboot\s|\bdsm_backup_now\b", line))


def list_jobs(text: str, home: str, script_directory: str) -> list[CronJob]:
    """Return the active jobs in these lines. A job starts in ``home``, but the job script changes the directory."""
    environment = {"HOME": home}
    jobs = []
    for line in text.split("\n"):
        if setting := _SETTING.fullmatch(line):
            environment[setting[1]] = setting[2]
        elif job := _JOB.fullmatch(line):
            words = [_expand_variables(word, environment) for word in split_command(job["command"])]
            uses_script = any(map(_JOB_SCRIPT.fullmatch, words))
            target = read_job_target(words, environment, script_directory if uses_script else environment["HOME"])
            times, command = " ".join(job["times"].split()), " ".join(words)
            is_extra = is_extra_run(f"{times} {command}")
            for position, word in enumerate(words):
                for playbook in _PLAYBOOK.findall(word):
                    programs = _list_programs(words[:position])
                    jobs.append(CronJob(playbook, times, target, is_extra, programs, line.endswith("\r")))
    return jobs


def read_job_target(words: t.Sequence[str], environment: t.Mapping[str, str], directory: str) -> JobTarget:
    """Return the target of a command that starts in this directory."""
    directory = posixpath.join(directory, *_list_values(words, "cd"))

    def locate(path: str) -> str:
        return posixpath.normpath(posixpath.join(directory, path))

    def read_setting(name: str) -> str:
        return [environment.get(name, ""), *_list_values(words, name)][-1]

    inventories = _list_values(words, "-i", "--inventory") or read_setting("ANSIBLE_INVENTORY").split(",")
    files = [locate(value[1:]) for value in _list_values(words, "-e", "--extra-vars") if value.startswith("@")]
    groups = map("=".join, _GROUP_VARIABLE.findall(" ".join(words)))
    return JobTarget(
        inventories=frozenset(locate(path) for path in inventories if path),
        config=locate(read_setting("ANSIBLE_CONFIG") or "ansible.cfg"),
        choices=frozenset(
            [*_list_values(words, "-l", "--limit"), *files, *groups, *{"-C", "--check"}.intersection(words)]
        ),
    )


def _list_values(words: t.Sequence[str], *options: str) -> list[str]:
    """Return the values of these options, given either as the next word or after ``=``."""
    separate = [value for option, value in itertools.pairwise(words) if option in options]
    joined = [value for option, _equals, value in (word.partition("=") for word in words) if option in options]
    return [value for value in (*separate, *joined) if value]


def _list_programs(words: t.Sequence[str]) -> tuple[str, ...]:
    """Return the absolute paths of the programs among these words. Lock files and logs need not exist."""
    words = [word for word in words if not _ASSIGNMENT.match(word)]
    programs = []
    for previous, word in zip([";", *words], words, strict=False):
        starts_ansible = word.endswith("/ansible-playbook") or _JOB_SCRIPT.fullmatch(word)
        if _LITERAL_PATH.fullmatch(word) and (starts_ansible or previous in _BEFORE_PROGRAM):
            programs.append(word)
    return tuple(programs)


def split_command(command: str) -> list[str]:
    """Split a crontab command into words."""
    lexer = shlex.shlex(command.replace("\\%", "%"), posix=True, punctuation_chars=True)
    lexer.whitespace_split = True
    try:
        words = list(lexer)
    except ValueError:
        return command.split()
    # The argument of sh -c or flock -c is a command again.
    nested = [split_command(word) if "ansible-playbook " in word else [word] for word in words]
    return [word for part in nested for word in part]


def _expand_variables(word: str, environment: t.Mapping[str, str]) -> str:
    word = re.sub(r"(^|[=@])~(?=/|$)", r"\1$HOME", word)
    return re.sub(r"\$\{?(\w+)\}?", lambda name: environment.get(name[1], name[0]), word)
