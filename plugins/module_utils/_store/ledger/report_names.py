# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines the name under which a signed statement lists a report. No side effects."""

from __future__ import annotations

import posixpath
import re

#: The tag in which a page records whether it is signed and its name in the statement. The file may be renamed.
_REPORT = re.compile(rb'<meta name="(?:un)?signed-report" content="([^"]+)">')


def read_report_name(content: bytes, path: str) -> str:
    """Return the name embedded in a report page, or the file name for any other file."""
    found = _REPORT.search(content)
    return found[1].decode("utf-8", "replace") if found else posixpath.basename(path)
