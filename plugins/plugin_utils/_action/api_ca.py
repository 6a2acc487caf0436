# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Hands the CA file ``dsm_api_ca``, which is on the controller, to modules that run on other hosts."""

from __future__ import annotations

import typing as t

from ...module_utils._base.filesystem import text_encoding
from ...module_utils._base.parsers import pem


def build_ca_options(arguments: t.Mapping[str, t.Any], host: str, path: str, by_default: bool) -> dict[str, t.Any]:
    """Return the options that replace ``ca_path`` with the contents of the file, or none if it is not needed.

    :param path: the file on the controller
    :param by_default: whether the module gets the file even if its task names no CA
    """
    named = arguments.get("ca_path")
    is_named_elsewhere = bool(named) and named == path and host != "localhost"
    is_default = by_default and not named and not arguments.get("ca_pem")
    if not is_named_elsewhere and not is_default:
        return {}
    try:
        with open(path, "rb") as handle:
            data = handle.read()
    except OSError:
        return {}
    try:
        return {"ca_path": None, "ca_pem": pem.normalise_certificates(data)}
    except ValueError:
        # The module reports what is wrong with the file. For an empty one, it needs a line end to notice it.
        return {"ca_path": None, "ca_pem": text_encoding.decode_text(data) or "\n"}
