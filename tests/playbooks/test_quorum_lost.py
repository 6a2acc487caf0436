# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rulebook ``quorum_lost``, run by ``ansible-rulebook``, with the reports of the real watcher.

``ansible-rulebook`` has requirements of its own: ``make playbooks SLOW=1`` installs it in ``build/ansible-rulebook``.
"""

from __future__ import annotations

import re
import signal
import socket
import subprocess
import sys
import threading
from pathlib import Path

import pytest
import yaml
from dsm_api import Site as Api
from playbook_site import ROOT, Site
from watcher import Watcher

PROGRAM = ROOT / "build" / "ansible-rulebook" / "bin" / "ansible-rulebook"
MOST_SECONDS = 600.0
#: Runs ``ansible-playbook`` on the simulated site, and records the variables of each run.
PLAYBOOK = """#!/bin/sh
{ echo ---; cat ../env/extravars; } >>'%(top)s/started'
cd '%(top)s' && exec '%(python)s' '%(simulator)s/site_playbook.py' "$@"
"""


@pytest.mark.slow(reason="it guards no data, and needs ansible-rulebook and Java")
@pytest.mark.skipif(not PROGRAM.exists(), reason="make playbooks SLOW=1 installs ansible-rulebook")
def test_each_loss_of_quorum_starts_cluster_status_once(tmp_path: Path) -> None:
    # ansible-rulebook copies the inventory to a directory outside of the site, so it has to be one file.
    site = Site(tmp_path)
    site.groups.update(dsm_dr_nodes=[], dsm_spare_nodes=[])
    for name in ("dc1-n1", "dc2-n1"):
        site.world.hosts[name].alive = False
    site.prepare()
    command = tmp_path / "bin" / "ansible-playbook"
    command.parent.mkdir()
    command.write_text(PLAYBOOK % {"top": site.top, "python": sys.executable, "simulator": ROOT / "simulator"})
    command.chmod(0o755)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    (tmp_path / "eda.yml").write_text(yaml.safe_dump({"eda_port": port, "eda_token": "0123456789"}))
    environment = site.environment()
    environment["PATH"] = f"{command.parent}:{Path(sys.executable).parent}:{environment['PATH']}"
    argv = [str(PROGRAM), "--rulebook", "kmsops.fortanix_dsm.quorum_lost", "--inventory", site.inventory]
    rulebook = subprocess.Popen(
        [*argv, "--vars", "eda.yml"],
        cwd=tmp_path,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    api = Api(tmp_path).open()
    limit = threading.Timer(MOST_SECONDS, rulebook.kill)
    limit.start()
    try:
        manual = (ROOT / "docs/options/quorum.md").read_text(encoding="utf-8")
        (documented,) = re.findall(r"^dsm_watch_notify_argv: (\[curl, .+\])$", manual, re.MULTILINE)
        documented = documented.replace("203.0.113.5:5000", f"127.0.0.1:{port}")
        refused = Watcher(api, tmp_path, notify_argv=yaml.safe_load(documented))
        watch = Watcher(api, tmp_path, notify_argv=yaml.safe_load(documented.replace("TOKEN", "0123456789")))
        watch()
        # The first report waits until the rulebook listens.
        while watch().returncode:
            assert rulebook.poll() is None, rulebook.communicate()[0]
        assert "still healthy" in watch(heartbeat=1e-9).stdout
        for quorum in (False, True, False):
            api.store.quorum = quorum
            watch()
            assert "previously" in watch().stdout
            assert "DSM is still" in watch(heartbeat=1e-9).stdout
        assert "401" in refused(heartbeat=1e-9).stderr
        output = ""
        assert rulebook.stdout is not None
        while output.count("PLAY RECAP") < 2 and (line := rulebook.stdout.readline()):
            output += line
    finally:
        rulebook.send_signal(signal.SIGINT)
        rulebook.communicate()
        limit.cancel()
        api.close()
    started = [run["ansible_eda"]["event"]["payload"] for run in yaml.safe_load_all((tmp_path / "started").read_text())]
    assert [(report["kind"], report["previous"], report["state"]) for report in started] == [
        ("changed", "full", "read_only")
    ] * 2, output
    results = output.split("show the result]")[1:]
    assert ["Error: 2 of 3 production nodes are down" in result for result in results] == [True, True], output
