# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The vendor's command line client works with the stand-in, so the stand-in speaks the vendor's API.

The client has its own requirements, so ``make tool-tests`` installs it in ``build/sdkms-cli``.
"""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest
from dsm_api import Site, make_certificates

PROGRAM = Path(__file__).resolve().parents[2] / "build" / "sdkms-cli" / "bin" / "sdkms-cli"


@pytest.mark.skipif(not PROGRAM.exists(), reason="sdkms-cli is not installed")
def test_the_vendors_client_reads_without_quorum_and_writes_with_it(tmp_path: Path) -> None:
    make_certificates(tmp_path, strict=True)
    site = Site(tmp_path).open().with_app()
    environ = {**os.environ, "SDKMS_CLI_TOKEN_FILE": str(tmp_path / "token"), "FORTANIX_API_KEY": site.api_key}
    server = ["--api-endpoint", f"https://127.0.0.1:{site.port}", "--ssl-ca-cert", site.ca_path]

    def client(*words: str) -> subprocess.CompletedProcess[str]:
        argv = [str(PROGRAM), *server, *words]
        return subprocess.run(argv, capture_output=True, text=True, check=False, env=environ, cwd=tmp_path)

    def done(*words: str) -> str:
        found = client(*words)
        assert found.returncode == 0, found.stdout + found.stderr
        return found.stdout.strip()

    try:
        done("app-login")
        kid = done("create-key", "--obj-type", "AES", "--key-size", "256", "--name", "first")
        site.store.quorum = site.store.all = False
        (tmp_path / "plain").write_bytes(b"attack at dawn")
        cipher = ("--kid", kid, "--alg", "AES", "--mode", "CBC", "--iv", "00" * 16)
        done("encrypt", *cipher, "--in", "plain", "--out", "sealed")
        done("decrypt", *cipher, "--in", "sealed", "--out", "opened")
        assert (tmp_path / "opened").read_bytes() == b"attack at dawn" != (tmp_path / "sealed").read_bytes()
        refused = client("create-key", "--obj-type", "AES", "--key-size", "256", "--name", "second")
        assert refused.returncode != 0 and "Unavailable" in refused.stdout + refused.stderr
    finally:
        site.close()
