# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a recovery kit's HTML pages: the documentation and a start page for this site."""

from __future__ import annotations

import html
import posixpath
import re
import shlex
from typing import Any, Mapping, Sequence

STYLE = """
body { font: 16px/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 60rem; padding: 0 1rem; color: #1c1c1c; }
table { border-collapse: collapse; margin: 1rem 0; }
td, th { border: 1px solid #bbb; padding: .3rem .6rem; text-align: left; }
pre { background: #f3f3f3; padding: .7rem; overflow-x: auto; } code { background: #f3f3f3; }
@media print { body { margin: 0; max-width: none; font: 10pt/1.25 sans-serif; } pre { white-space: pre-wrap; }
  h1, h2, p, pre, table { margin: .4em 0; } h2 { font-size: 13pt; } pre { padding: .3em; font-size: 9pt; }
  h1 { font-size: 16pt; } td, th { padding: .15rem .6rem; } }
""".strip()
#: The start of playbook commands in the documentation. The kit has ``./recover.sh`` instead.
COMMAND = re.compile(r"ansible-playbook -i inventory kmsops\.fortanix_dsm\.")
#: The name of the DR node in the documentation.
EXAMPLE_NODE = "oor-dsm1"
_LINK = re.compile(r"\[([^\]]+)\]\(([^)\s]+)\)")


def page(title: str, body: str) -> str:
    """Return a complete HTML page without external files."""
    return (
        f'<!DOCTYPE html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n<title>{html.escape(title)}</title>\n'
        f"<style>\n{STYLE}\n</style>\n</head>\n<body>\n{body}\n</body>\n</html>\n"
    )


def documentation(text: str, node: str, source: str) -> str:
    """Convert a page of ``docs/`` to HTML, with the commands of the kit.

    :param node: the DR node of this site, if it has one
    :param source: the path from the page to the folder of its Markdown file, in the collection
    """
    text = COMMAND.sub("./recover.sh ", re.sub(r"<!--.*?-->", "", text, flags=re.DOTALL))
    if node:
        text = text.replace(f"`{EXAMPLE_NODE}` with your DR node and ", "").replace(EXAMPLE_NODE, node)
    title = re.search(r"^# (.*)$", text, re.MULTILINE)
    return page(title[1] if title else "", rendered(text, source))


def without_links(text: str) -> str:
    """Return the Markdown with each link replaced by its text."""
    return _LINK.sub(r"\1", text)


def rendered(text: str, source: str = "") -> str:
    """Convert Markdown to HTML. It supports only the syntax that the documentation uses."""
    lines = text.strip().split("\n")
    out = []
    at = 0
    while at < len(lines):
        line = lines[at]
        end = at + 1
        if line.startswith("```"):
            while end < len(lines) and not lines[end].startswith("```"):
                end += 1
            out.append(f"<pre>{html.escape(chr(10).join(lines[at + 1 : end]), quote=False)}</pre>")
            end += 1
        elif line.startswith("#"):
            marks, _space, words = line.partition(" ")
            anchor = re.sub(r"[^\w -]", "", words.lower()).replace(" ", "-")
            out.append(f'<h{len(marks)} id="{anchor}">{_inline(words, source)}</h{len(marks)}>')
        elif line.startswith("|"):
            while end < len(lines) and lines[end].startswith("|"):
                end += 1
            out.append(_table(lines[at:end], source))
        elif _ITEM.match(line):
            while end < len(lines) and (_ITEM.match(lines[end]) or lines[end].startswith("  ")):
                end += 1
            out.append(_list(lines[at:end], source))
        elif line.strip():
            while end < len(lines) and lines[end].strip() and not re.match(r"```|#|\|", lines[end]):
                end += 1
            out.append(f"<p>{_inline(' '.join(lines[at:end]), source)}</p>")
        at = end
    return "\n".join(out)


_ITEM = re.compile(r"(-|\d+\.) +")


def _list(lines: Sequence[str], source: str) -> str:
    kind = "ul" if lines[0].startswith("-") else "ol"
    items: list[str] = []
    for line in lines:
        if _ITEM.match(line):
            items.append(_ITEM.sub("", line, count=1))
        else:
            items[-1] += f" {line.strip()}"
    return f"<{kind}>" + "".join(f"<li>{_inline(item, source)}</li>" for item in items) + f"</{kind}>"


def _table(lines: Sequence[str], source: str) -> str:
    rows = [re.split(r"(?<!\\)\|", line.strip().strip("|")) for line in lines]
    cells = [[_inline(cell.strip().replace("\\|", "|"), source) for cell in row] for row in rows]
    head = "".join(f"<th>{cell}</th>" for cell in cells[0])
    body = "".join("<tr>" + "".join(f"<td>{cell}</td>" for cell in row) + "</tr>" for row in cells[2:])
    return f"<table><tr>{head}</tr>{body}</table>"


def _inline(text: str, source: str) -> str:
    """Convert code, links and emphasis. Text in code is not interpreted."""
    codes: list[str] = []

    def aside(found: re.Match[str]) -> str:
        codes.append(f"<code>{found[1]}</code>")
        return f"\0{len(codes) - 1}\0"

    text = re.sub(r"`([^`]+)`", aside, html.escape(text, quote=False))
    text = re.sub(r"\*\*(.+?)\*\*", r"<strong>\1</strong>", text)
    text = re.sub(r"(?<![\w*])\*([^*]+)\*(?![\w*])", r"<em>\1</em>", text)
    text = _LINK.sub(lambda found: f'<a href="{html.escape(_target(found[2], source))}">{found[1]}</a>', text)
    return re.sub("\0(\\d+)\0", lambda found: codes[int(found[1])], text)


def _target(link: str, source: str) -> str:
    """Map a documentation link to its HTML page, and any other relative link to the file in the collection."""
    if re.match(r"\w+:|#", link):
        return link
    path, mark, anchor = link.partition("#")
    in_collection = posixpath.normpath(f"{source}/{path}")
    if "/docs/" in in_collection and path.endswith(".md"):
        return f"{path[:-3]}.html{mark}{anchor}"
    return in_collection + mark + anchor


# -- this site --------------------------------------------------------------------------------------------------------


def commands(node: str) -> list[tuple[str, str]]:
    """Return the commands for a recovery in their order, with descriptions."""
    node = node or "DR_NODE"
    recover = f"./recover.sh fail_over -e dsm_confirm={shlex.quote(node)}"
    return [
        ("./recover.sh check_setup", "reports what is missing on this host and the other hosts; changes nothing"),
        (
            "./recover.sh cluster_status",
            "shows what is still operational, the cause of any failure and what to do next; changes nothing",
        ),
        ("./recover.sh report_readiness", "shows which backup a failover would restore; changes nothing"),
        (
            "./recover.sh ship_backups",
            "fetches any backups left on the delivery host. If that host is lost, this command fails; continue anyway",
        ),
        (f"{recover} --check", "shows the plan; changes nothing"),
        (
            f"{recover} -e dsm_backup_id=before:LAST-GOOD-TIME",
            "only if data was deleted or corrupted: restores an earlier backup in isolation while production runs",
        ),
        (
            f"{recover} -e dsm_open_service=true -e \"dsm_accepted_by='YOUR-NAME'\" -e dsm_disaster_at=OUTAGE-TIME",
            (
                f"once the old production cluster is powered off: restores on {node} and redirects clients. Write the "
                "time in UTC, as YYYY-MM-DDTHH:MM:SSZ. If you chose an earlier backup, repeat its dsm_backup_id "
                "instead of the time. Rerun to resume"
            ),
        ),
        ("./recover.sh expand_cluster", "adds nodes until there are three. Until then, losing one node loses data"),
    ]


def first_page(kit: Mapping[str, Any]) -> str:
    """Return the page to read first. ``kit`` is the content of ``kit.json``."""
    rows = [["host", "address", "user", "used as"], ["---"] * 4]
    rows += [
        [
            host["name"],
            host["address"],
            host["user"],
            ", ".join(host["used_as"]).replace("_", " ").replace("dr ", "DR "),
        ]
        for host in kit["hosts"]
    ]
    table = "\n".join("| " + " | ".join(str(cell).replace("|", "\\|") for cell in row) + " |" for row in rows)
    steps = "\n".join(f"| `{command}` | {description} |" for command, description in commands(kit["node"]))
    text = f"""# Recovery kit for {kit["name"]}

This kit lets you follow the [disaster runbook](runbook/disaster-runbook.html) without AWX, Git or DNS.
It requires {fits(kit)}, and an SSH client.
If the DSM nodes have Python 3.8, run the kit with Python 3.13 or older. If the backup store has Python 3.15,
run the kit with Python 3.14 or newer.

Run these commands from this directory as a normal user:

| Command | Purpose |
|---|---|
{steps}

Read the [runbook](runbook/disaster-runbook.html) before `fail_over`. Failover is an operator's decision.
Do not let a monitor trigger it.

## Logging in

{kit["login"]}

## Who can decrypt the secrets

{opening(kit)}

## Isolation and client redirection

{site_commands(kit)}

## Hosts

{table}

## Site files

The kit also contains the collection, its documentation, Ansible, licences and the SSH host keys.
"""
    body = rendered(text, "collections/ansible_collections/kmsops/fortanix_dsm")
    files = html.escape("\n".join(contents(kit["files"])))
    return page(f"Recovery kit for {kit['name']}", f"{body}\n<pre>{files}</pre>")


def contents(states: Mapping[str, str]) -> list[str]:
    """Return a line for each site file, stating whether it was encrypted, copied or left out."""
    return [f"{state:9}  {path}" for path, state in sorted(states.items())]


_STEPS = {
    "firewall": "uses the node's own firewall and requires nothing on this host",
    "by_hand": "tells the operator what to change and requires nothing on this host",
    "ready": "runs the collection's `{name}` tasks on this host",
    "own": "runs the tasks in `{name}` from the kit, on this host",
}


def site_commands(kit: Mapping[str, Any]) -> str:
    """Describe what isolates nodes and redirects clients, where it runs, and what to do if that host is lost."""
    items = [f"- `{step['variable']}` {_STEPS[step['kind']].format(name=step['name'])}." for step in kit["steps"]]
    items += [f"- `{program['variable']}` runs `{program['name']}` {_where(program)}." for program in kit["programs"]]
    items += [f"- **Warning:** {gap}." for gap in kit["gaps"]]
    paragraphs = ["\n".join(items) or "The inventory does not configure isolation or client redirection."]
    for host, options in if_lost(kit["runs_on"]).items():
        has_programs = any(program["host"] == host for program in kit["programs"])
        programs = "must have the same programs at the same paths, and " if has_programs else ""
        paragraphs.append(
            f"**If {host} is lost**, add `{options}` to each command, or replace `localhost` with another host. The "
            f"replacement host {programs}must be able to reach the DR node's API port."
        )
    return "\n\n".join(paragraphs)


def _where(program: Mapping[str, Any]) -> str:
    if program["is_packed"]:
        return "from the kit"
    host = "this host" if program["host"] == "localhost" else program["host"]
    return f"on {host}. The kit does not include this program"


def if_lost(runs_on: Mapping[str, Sequence[str]]) -> dict[str, str]:
    """Return the options that redirect each host's tasks to localhost.

    :param runs_on: the variables that refer to each host
    """
    return {host: " ".join(f"-e {name}=localhost" for name in variables) for host, variables in runs_on.items()}


def fits(kit: Mapping[str, Any]) -> str:
    """Describe the systems on which the wheels run."""
    pythons = kit["pythons"]
    machines = " or ".join(kit["machines"])
    versions = f"{', '.join(pythons[:-1])} or {pythons[-1]}" if len(pythons) > 1 else pythons[0]
    return f"Linux with glibc 2.34 or newer on {machines} and Python {versions}"


def opening(kit: Mapping[str, Any]) -> str:
    """Describe who has the passwords."""
    if not kit["vaults"]:
        return "The kit contains no secrets and does not require a password."
    names = " and ".join(f"`{name}`" for name in kit["vaults"])
    holders = "\n".join(f"- {holder}" for holder in kit["holders"]) or "- not recorded (`dsm_recovery_kit_holders`)"
    return f"`recover.sh` prompts for the Ansible vault password for {names}. Password holders:\n\n{holders}"
