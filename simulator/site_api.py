# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The DSM API of a simulated cluster, and the trust in its certificate."""

from __future__ import annotations

import ssl
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from site_constants import API_CA, TLS
from site_files import TOP
from site_world import Cluster


def unverified(code: int, message: str) -> ssl.SSLCertVerificationError:
    """Return the error of a TLS handshake with this code and message of OpenSSL."""
    error = ssl.SSLCertVerificationError("certificate verify failed")
    error.verify_code, error.verify_message = code, message
    return error


def trusted(authority: str | None) -> bool:
    """Whether ``authority``, a path or PEM text, is the CA of the API's certificate."""
    certificate = (authority or "").strip()
    if certificate.startswith(str(TOP)):
        certificate = Path(certificate).read_text("ascii").strip()
    return certificate == API_CA or (certificate.startswith("-----BEGIN") and certificate in TLS.read_text("ascii"))


def api(cluster: Cluster, method: str, path: str, body: dict[str, Any], headers: Mapping[str, str]) -> tuple[int, Any]:
    """Return the status and body of the DSM API. Encryption does not change texts, and the ID of a key is its name."""
    what = path.rsplit("/", 1)[-1]
    if not cluster.opens or cluster.starting:
        cluster.starting = max(0, cluster.starting - 1)
        return 503, {}
    if what.startswith("health") or what == "terminate":
        return 204, {}
    if what == "version":
        return 200, {"version": cluster.release, "server_mode": cluster.server_mode}
    if what == "auth":
        known = cluster.has_apps and headers["Authorization"] == f"Basic {cluster.api_key}"
        return (200, {"access_token": "t"}) if known else (401, {})
    if what.startswith("app?"):
        return 200, {}
    if method == "PATCH":
        cluster.keys[what].update(body)
        return 200, {}
    if what.startswith("keys?with_metadata=true"):
        return 200, {"metadata": {"total_count": len(cluster.keys)}, "items": []}
    if what.startswith("keys?custom_metadata."):
        field, _, value = what.partition(".")[2].partition("=")
        return 200, [key for key in cluster.keys.values() if key.get("custom_metadata", {}).get(field) == value]
    key = body.get("key", body)
    name = key.get("name") or key["kid"]
    if what == "keys":
        cluster.keys[name] = {"kid": name}
    if name not in cluster.keys:
        return 404, {}
    text = body.get("plain", body.get("cipher", body.get("data")))
    used = {
        "encrypt": {"cipher": text, "iv": "aXY=", "tag": "dGFn"},
        "decrypt": {"plain": text},
        "mac": {"mac": text},
        "macverify": {"result": text == body.get("mac")},
        "sign": {"signature": text},
        "verify": {"result": text == body.get("signature")},
    }
    return 200, used.get(what, cluster.keys[name])
