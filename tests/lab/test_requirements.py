# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine that does not meet the requirements gets all errors at once, with remedies."""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Callable
from pathlib import Path

import pytest

CHECKOUT = Path(__file__).resolve().parents[2]
Machine = Callable[..., "subprocess.CompletedProcess[str]"]
#: All commands of the real machine that the scripts find on a bare one
BASIC_COMMANDS = ("bash", "dirname", "tail")


@pytest.fixture
def machine(tmp_path: Path) -> Machine:
    """Returns a function that runs a script of the checkout with fake commands, and few others if it is bare."""

    def run(script: str, *arguments: str, bare: bool = False, **answers: str) -> subprocess.CompletedProcess[str]:
        commands = tmp_path / "commands"
        commands.mkdir(exist_ok=True)
        if not bare:
            answers = {"dpkg_query": "exit 1", **answers}
        for name, body in answers.items():
            command = commands / name.replace("_", "-")
            command.write_text(f"#!/bin/sh\n{body}\n", encoding="ascii")
            command.chmod(0o755)
        for name in BASIC_COMMANDS if bare else ():
            (commands / name).symlink_to(str(shutil.which(name)))
        return subprocess.run(
            [str(CHECKOUT / script), *arguments],
            capture_output=True,
            text=True,
            env={
                "PATH": str(commands) if bare else f"{commands}:{os.environ['PATH']}",
                "HOME": str(tmp_path),
                "MAKE": str(commands / "make"),
                "KMSOPS_LAB_STATE": str(tmp_path / "lab"),
            },
            check=False,
        )

    return run


def test_a_machine_that_cannot_carry_the_lab_hears_every_reason_at_once(machine: Machine) -> None:
    done = machine(
        "requirements/machine", "rehearsal",
        uname="echo Linux aarch64", id="echo 1000", df="printf 'Avail\\n300\\n'",
    )  # fmt: skip
    assert done.returncode == 1
    assert "this is Linux aarch64" in done.stderr
    assert "needs root" in done.stderr and "sudo make rehearsal" in done.stderr
    assert "300 MiB free; this needs 8 GiB" in done.stderr
    assert done.stderr.count("What to do:") == 3


def test_macos_is_told_that_the_lab_needs_linux_and_not_to_try_sudo(machine: Machine) -> None:
    done = machine(
        "requirements/machine", "rehearsal", bare=True,
        uname="echo Darwin arm64", id="echo 501", df="echo 'df: unrecognized option' >&2; exit 64",
    )  # fmt: skip
    assert done.returncode == 1
    assert "this is Darwin arm64" in done.stderr
    assert "make demo" in done.stderr
    assert done.stderr.count("What to do:") == 1
    assert "df:" not in done.stderr


def test_a_linux_without_dpkg_is_told_that_the_lab_needs_debian(machine: Machine) -> None:
    done = machine(
        "requirements/machine", "test-system", bare=True,
        uname="echo Linux x86_64", id="echo 0", df="printf 'Avail\\n99999\\n'", unshare="exit 0",
    )  # fmt: skip
    assert done.returncode == 1
    assert "this system has no dpkg" in done.stderr
    assert done.stderr.count("What to do:") == 1


def test_a_root_who_may_not_make_namespaces_is_told_where_he_is(machine: Machine) -> None:
    done = machine(
        "requirements/machine", "test-system",
        uname="echo Linux x86_64", id="echo 0", df="printf 'Avail\\n99999\\n'", unshare="exit 1",
    )  # fmt: skip
    assert done.returncode == 1
    assert "is it inside a container?" in done.stderr
    assert done.stderr.count("What to do:") == 1


def test_the_tests_do_not_begin_while_a_lab_is_on_the_machine(machine: Machine, tmp_path: Path) -> None:
    (tmp_path / "lab").mkdir()
    (tmp_path / "lab" / "state.json").touch()
    done = machine(
        "requirements/machine", "test-system",
        uname="echo Linux x86_64", id="echo 0", df="printf 'Avail\\n99999\\n'", unshare="exit 0",
    )  # fmt: skip
    assert done.returncode == 1
    assert "What to do: make lab-down, then make test-system." in done.stderr


def test_a_good_machine_hears_nothing(machine: Machine) -> None:
    done = machine(
        "requirements/machine", "rehearsal",
        uname="echo Linux x86_64", id="echo 0", df="printf 'Avail\\n99999\\n'", unshare="exit 0",
    )  # fmt: skip
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


def test_packages_that_are_there_are_not_asked_for(machine: Machine) -> None:
    done = machine("requirements/system", "git", "podman", dpkg_query="printf installed", apt_get="exit 9")
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


def test_without_dpkg_and_flock_the_commands_of_the_packages_are_enough(machine: Machine) -> None:
    makefile = (CHECKOUT / "Makefile").read_text("utf-8")
    packages = " ".join(re.findall(r"(?m)^FOR_\w+ := (.*)", makefile)).split()
    names = ["ssh", "ssh_keygen", "sftp", "sshd", "openssl", "gpg", "ip", "ps", "pgrep", "java"]
    names += ["chromium", "curl", "promtool", "git", "shellcheck", "gcc", "rclone"]
    names += ["haproxy", "iptables", "keepalived", "lz4", "named", "nft", "zstd"]
    done = machine("requirements/system", *packages, bare=True, **dict.fromkeys(names, "exit 0"))
    assert "gnupg" in packages
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


def test_without_dpkg_only_what_is_missing_is_named_with_its_commands(machine: Machine) -> None:
    done = machine("requirements/system", "git", "gnupg", "openssh-client", "podman", bare=True, git="", ssh="")
    assert done.returncode == 1
    assert re.findall(r"(?m)^  - (.*)", done.stderr) == [
        "gnupg (commands: gpg)",
        "openssh-client (commands: ssh ssh-keygen sftp)",
        "podman",
    ]


def test_a_command_from_another_source_is_not_installed_again(machine: Machine) -> None:
    done = machine("requirements/system", "rclone", rclone="exit 0", apt_get="exit 9")
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


@pytest.mark.skipif(not shutil.which("apt-get"), reason="packages are only installed with apt-get")
def test_packages_are_asked_for_by_one_at_a_time() -> None:
    script = CHECKOUT / "requirements" / "system"
    with open(script, encoding="utf-8") as stream:
        fcntl.flock(stream, fcntl.LOCK_EX)
        with pytest.raises(subprocess.TimeoutExpired):
            subprocess.run([str(script), "bash"], check=False, timeout=0.5)


def test_missing_packages_are_named_to_who_may_not_install_them(machine: Machine) -> None:
    answers = 'case "$*" in *podman) printf installed;; *) exit 1;; esac'
    done = machine(
        "requirements/system", "podman", "runc", "maven", dpkg_query=answers, apt_get="exit 9", id="echo 1000"
    )
    assert done.returncode == 1
    assert "Missing Debian packages: runc maven\n" in done.stderr
    assert "as root: apt-get install --no-install-recommends runc maven" in done.stderr


def test_the_tests_end_with_the_counts_and_the_time_of_each_part(machine: Machine) -> None:
    make = """case $1 in
        one) echo '3 passed, 9 deselected in 0.5s'; echo '2 passed, 1 skipped in 61.0s (0:01:01)';;
        two) echo '1 failed, 4 passed in 0.5s'; exit 4;;
    esac"""
    done = machine("tests/run", "one", "two", "three", make=make)
    assert done.returncode == 1
    assert [" ".join(re.sub(r"\d+:\d\d", "TIME", line).split()) for line in done.stdout.splitlines()[-5:]] == [
        "one passed TIME 5 passed, 1 skipped",
        "two FAILED TIME 1 failed, 4 passed",
        "three passed TIME",
        "all FAILED TIME 9 passed, 1 skipped, 1 failed",
        "To repeat these: make -k two",
    ]


def test_the_nightly_run_goes_on_after_a_failure_and_repeats_only_what_is_left(
    machine: Machine, tmp_path: Path
) -> None:
    def nightly(make: str, git: str = '[ "$1" = status ] || echo abc123') -> subprocess.CompletedProcess[str]:
        results = f"--results={tmp_path / 'results.json'}"
        return machine("tests/run", results, "one", "two", "three", make=f'echo "making $1"; {make}', git=git)

    first = nightly('[ "$1" != two ]')
    assert first.returncode == 1
    assert re.findall(r"^(\w+) +(passed|FAILED)", first.stdout, re.M) == [
        ("one", "passed"),
        ("two", "FAILED"),
        ("three", "passed"),
        ("all", "FAILED"),
    ]
    second = nightly("true")
    assert (second.returncode, re.findall(r"making (\w+)", second.stdout)) == (0, ["two"])
    assert "3 of 3 parts have passed on commit abc123" in second.stdout
    assert nightly("true", git='[ "$1" = status ] || echo def456').stdout.count("making") == 3
    nightly("true", git="echo changed")
    assert nightly("true", git="echo changed").stdout.count("making") == 3


def test_parts_named_in_one_argument_are_made_together(machine: Machine, tmp_path: Path) -> None:
    """Neither end of a pipe opens without the other."""
    os.mkfifo(tmp_path / "pipe")
    make = 'if [ "$1" = one ]; then timeout 60 cat ~/pipe; else echo met | timeout 60 tee ~/pipe; fi'
    done = machine("tests/run", "one two", make=make)
    assert done.returncode == 0 and done.stdout.count("met\n") == 2
    assert re.fullmatch(r"all +passed +\d+:\d\d", done.stdout.splitlines()[-1])


def publish(index: Path, name: str, version: str, *metadata: str) -> str:
    """Write an empty wheel to a directory, and return the line that locks it."""
    wheel = index / f"{name}-{version}-py3-none-any.whl"
    files = {
        "METADATA": ["Metadata-Version: 2.1", f"Name: {name}", f"Version: {version}", *metadata],
        "WHEEL": ["Wheel-Version: 1.0", "Root-Is-Purelib: true", "Tag: py3-none-any"],
        "RECORD": [],
    }
    with zipfile.ZipFile(wheel, "w") as archive:
        for file, lines in files.items():
            archive.writestr(f"{name}-{version}.dist-info/{file}", "\n".join(lines))
    return f"{name}=={version} --hash=sha256:{hashlib.sha256(wheel.read_bytes()).hexdigest()}\n"


def make_venv(index: Path, lock: str) -> subprocess.CompletedProcess[str]:
    (index / "lock.txt").write_text(lock, encoding="ascii")
    return subprocess.run(
        [CHECKOUT / "requirements" / "make-venv", sys.executable, index / "venv", index / "lock.txt"],
        capture_output=True,
        text=True,
        env={**os.environ, "PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(index)},
        check=False,
    )


def test_a_lock_installs_after_a_new_release_of_a_dependency_with_extras(tmp_path: Path) -> None:
    lock = publish(tmp_path, "tool", "1", "Requires-Dist: driver[binary]")
    lock += publish(tmp_path, "driver", "1", "Provides-Extra: binary")
    publish(tmp_path, "driver", "2", "Provides-Extra: binary")
    done = make_venv(tmp_path, lock)
    assert done.returncode == 0, done.stderr
    assert [path.name for path in tmp_path.glob("venv/lib/*/site-packages/driver-*")] == ["driver-1.dist-info"]


def test_a_python_that_was_asked_for_is_not_replaced_by_another(machine: Machine, tmp_path: Path) -> None:
    done = machine("requirements/make-venv", "/nowhere/python3", str(tmp_path / "venv"), "lock.txt")
    assert done.returncode == 1 and "found: none" in done.stderr
    assert not (tmp_path / "venv").exists()


def test_a_lock_that_lacks_a_dependency_is_refused(tmp_path: Path) -> None:
    done = make_venv(tmp_path, publish(tmp_path, "tool", "1", "Requires-Dist: driver"))
    assert done.returncode == 1
    assert "requires driver" in done.stderr and "make lock" in done.stderr
