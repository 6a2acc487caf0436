# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The directory of a site for practice, with the programs and the environment of its shell.

Nothing here imports the collection, because Ansible has to load that itself.
"""

from __future__ import annotations

import hashlib
import os
import shlex
import shutil
import sys
from pathlib import Path

SIMULATOR = Path(__file__).resolve().parents[1]
CHECKOUT = SIMULATOR.parent
#: The environment variable with the directory of the site
VARIABLE = "DSM_PRACTICE_SITE"
#: Program of the shell -> the module of this package that plays it
PROGRAMS = {
    "site": "site_command",
    **dict.fromkeys(("ansible", "ansible-inventory", "ansible-playbook"), "ansible_commands"),
    **dict.fromkeys(("ansible-console", "ansible-galaxy", "ansible-pull", "ansible-rulebook"), "other_commands"),
    **dict.fromkeys(
        ("crontab", "molecule", "passwd", "pipx", "scp", "sftp", "ssh", "sudo", "useradd"), "other_commands"
    ),
}
#: Settings of the user that would lead to real hosts, secrets or files
FOREIGN = ("ANSIBLE_", "MOLECULE_", "PYTHONPATH", "SSH_AUTH_SOCK", "XDG_")
SHELL_SETTINGS = r"""
PS1='[SIMULATED] \W \$ '
unset PROMPT_COMMAND
complete -W 'show start pager check solve wait key off on break repair do point reset' site
"""
#: The manual installs molecule in a new virtual environment. Its Ansible would hide the simulated one on the PATH.
PYTHON = """\
#!/bin/sh
if [ "$*" = '-m venv .venv' ] && [ . -ef {top} ]; then
    mkdir -p .venv/bin
    echo '# The practice shell keeps its own virtual environment.' > .venv/bin/activate
    echo 'The practice shell already has its own virtual environment, so packages will be installed there.' >&2
    exit
fi
exec {python} "$@"
"""
SIMULATION_FILE, LOCK_FILE = "simulation.yml", "opens-only-in-make-practice.yml"
SIMULATION = f"""\
# These hosts are simulated. Outside of `make practice`, Ansible has no such connection, and cannot read
# {LOCK_FILE}. So this inventory reaches nothing there, not even from the controller.
ansible_connection: only_in_make_practice
"""
#: It is no secret: it only keeps Ansible from reading the inventory by mistake.
LOCK_PASSWORD = "lock-of-the-simulated-inventory"


class Refusal(Exception):
    """What was asked cannot be done on the simulated site. The message says what to do instead."""

    EXIT_CODE = 2


class Workspace:
    """The paths of a site. What the simulation keeps for itself is in ``.practice``."""

    def __init__(self, top: Path) -> None:
        self.top = top
        self.own = top / ".practice"
        self.programs = self.own / "bin"
        self.shell_settings = self.own / "bashrc"
        self.lock_password = self.own / "lock-password"
        #: the summary of the last playbook, as data
        self.last_run = self.own / "last-run"
        #: the site as it is now
        self.state = self.own / "site"
        #: the digest of the code that has built it, and the paths that its programs have
        self._version = self.own / "version"

    @classmethod
    def of_shell(cls) -> Workspace:
        """Return the workspace of the shell in which this program runs."""
        return cls(Path(os.environ[VARIABLE]))

    def has_site(self) -> bool:
        return self.state.exists()

    def furnish(self) -> None:
        """Create any missing files, and discard a site that was built by another code version."""
        # Modules refuse files that others can write.
        os.umask(0o022)
        try:
            if not self.own.is_dir() and self.top.exists() and any(self.top.iterdir()):
                raise Refusal(
                    f"{self.top} contains other files, which the site might delete. Specify a new or empty directory."
                )
            for directory in (self.programs, self.top / "tmp"):
                directory.mkdir(parents=True, exist_ok=True)
        except OSError as error:
            raise Refusal(f"Cannot create a site in {self.top}: {error.strerror}. Specify another directory.") from None
        current = f"{_digest_code()} {self.top} {CHECKOUT} {sys.executable}"
        if not self._version.exists() or self._version.read_text() != current:
            self._install()
            self._version.write_text(current)

    def list_situation_folders(self) -> list[Path]:
        """Return where situations are kept: for all sites of the checkout, or here if that is read-only."""
        digest = self._version.read_text().split()[0]
        return [place / "situations" / digest for place in (CHECKOUT / "build" / "site-cache", self.own)]

    def environment(self) -> dict[str, str]:
        """Return the environment of the shell: that of the user, with a home and an Ansible of its own."""
        kept = {name: value for name, value in os.environ.items() if not name.startswith(FOREIGN)}
        # The manual installs molecule with pip, whose settings may be in the user's home.
        for settings in (Path.home() / ".config/pip/pip.conf", Path.home() / ".pip/pip.conf"):
            if os.path.isfile(settings):
                kept.setdefault("PIP_CONFIG_FILE", str(settings))
        search = [str(self.programs), str(Path(sys.executable).parent), os.environ.get("PATH", os.defpath)]
        return {
            **kept,
            VARIABLE: str(self.top),
            "ANSIBLE_COLLECTIONS_PATH": str(self.top),
            "ANSIBLE_HOME": str(self.top / ".ansible"),
            "ANSIBLE_INVENTORY": str(self.top / "inventory"),
            "ANSIBLE_VAULT_PASSWORD_FILE": str(self.top / "vault-password"),
            "HOME": str(self.top),
            "LC_ALL": "C.UTF-8",
            "PATH": os.pathsep.join(search),
            "PWD": str(self.top),
            "PYTHONDONTWRITEBYTECODE": "1",
            # ansible-core imports this algorithm from cryptography, which would warn at the start of every run.
            "PYTHONWARNINGS": "ignore:DSA is deprecated",
            "TMPDIR": str(self.top / "tmp"),
        }

    def lock_inventory(self, inventory: Path) -> None:
        """Make an inventory directory unusable outside the practice shell."""
        variables = inventory / "group_vars" / "all"
        if (variables / SIMULATION_FILE).exists() and (variables / LOCK_FILE).exists():
            return
        from ansible.parsing.vault import VaultLib, VaultSecret

        variables.mkdir(parents=True, exist_ok=True)
        (variables / SIMULATION_FILE).write_text(SIMULATION)
        locked = VaultLib().encrypt("site_is_simulated: true\n", VaultSecret(LOCK_PASSWORD.encode()))
        (variables / LOCK_FILE).write_bytes(locked)

    def _install(self) -> None:
        self.state.unlink(missing_ok=True)
        self.shell_settings.write_text(SHELL_SETTINGS)
        self.lock_password.write_text(LOCK_PASSWORD)
        for name, module in PROGRAMS.items():
            self._write_program(name, module)
        self._write_script("python3", PYTHON.format(top=shlex.quote(str(self.top)), python=shlex.quote(sys.executable)))
        # The second one is where the manual copies files from.
        for collections in (self.top, self.top / ".ansible" / "collections"):
            link = collections / "ansible_collections" / "kmsops" / "fortanix_dsm"
            link.parent.mkdir(parents=True, exist_ok=True)
            link.unlink(missing_ok=True)
            link.symlink_to(CHECKOUT)
        # The manual works in ~/dsm.
        if not os.path.lexists(self.top / "dsm"):
            (self.top / "dsm").symlink_to(".")
        scenario = self.top / "molecule" / "default"
        if not scenario.exists():
            shutil.copytree(CHECKOUT / "extensions" / "molecule" / "default", scenario)

    def _write_program(self, name: str, module: str) -> None:
        code = (
            f"import sys; sys.path[0] = {str(SIMULATOR)!r}; del sys.argv[0]; from practice.{module} import main; main()"
        )
        lines = [
            "#!/bin/sh",
            f"export {VARIABLE}={shlex.quote(str(self.top))} SITE_NAMES=manual",
            "umask 022",
            f'exec {shlex.join([sys.executable, "-B", "-c", code, name])} "$@"',
        ]
        self._write_script(name, "\n".join(lines) + "\n")

    def _write_script(self, name: str, text: str) -> None:
        (self.programs / name).write_text(text)
        (self.programs / name).chmod(0o755)


def _digest_code() -> str:
    """Return a digest of all the code that a saved site depends on."""
    digest = hashlib.sha256()
    for folder in ("simulator", "playbooks", "plugins", "roles"):
        for path in sorted((CHECKOUT / folder).rglob("*")):
            if path.suffix in (".py", ".yml"):
                digest.update(path.read_bytes())
    return digest.hexdigest()
