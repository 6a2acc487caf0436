#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: report_page
short_description: Write a report as an HTML page
version_added: 0.2.0
description:
  - Writes a self-contained HTML file that can be sent, printed and signed on paper. The page does not use scripts or
    other files, and makes no network requests.
  - The page is rendered on the controller and written on the host where the module runs.
options:
  document:
    description: The report.
    type: dict
  src:
    description: JSON file that contains the report, on the host where the module runs.
    type: path
  log:
    description:
      - Information about the event log to show on the page, in the format of
        RV(kmsops.fortanix_dsm.evidence#module:log).
      - C(signed_by) specifies the key that will sign the page afterwards. If it is omitted, the page states that it is
        unsigned.
    type: dict
    default: {}
  path:
    description: HTML file to write, with mode 0600. Its directory must exist.
    type: path
    required: true
  rendered:
    description: The page as rendered on the controller. The action plugin sets this option and ignores any value that
      you specify.
    type: dict
    version_added: 0.8.0
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
attributes:
  diff_mode:
    details: Checksums are shown instead of the page.
seealso:
  - module: kmsops.fortanix_dsm.evidence
"""

EXAMPLES = r"""
- name: Write a rehearsal report, which is signed later in the play
  kmsops.fortanix_dsm.report_page:
    src: /srv/dsm-store/5d41402abc4b2a76/drills/drill-20261124T100912Z.json
    path: /srv/reports/drill-20261124T100912Z.html
    log:
      signed_by: dsm-evidence
"""

RETURN = r"""
page:
  description: The absolute path of the page.
  returned: success
  type: str
  version_added: 0.2.0
sha256:
  description: SHA-256 of the page.
  returned: success
  type: str
checksums:
  description: Name and SHA-256 of the page, for O(kmsops.fortanix_dsm.evidence#module:checksums).
  returned: success
  type: dict
"""

import hashlib
import json
import os
import typing as t

from ..module_utils._base.errors import Refused
from ..module_utils._base.filesystem import disk
from ..module_utils._base.filesystem.atomic_write import write_atomic
from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._base.parsers import json_documents
from ..module_utils._store.ledger.report_names import read_report_name

KINDS = ("readiness", "drill")


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    return {
        "document": {"type": "dict"},
        "src": {"type": "path"},
        "log": {"type": "dict", "default": {}},
        "path": {"type": "path", "required": True},
        # A dictionary, because those are kept out of the system log
        "rendered": {"type": "dict"},
    }


def write_report_page(context: ModuleContext) -> ModuleOutcome:
    """Write the page if its content has changed. If it is not rendered yet, return the report to the action plugin."""
    path = context.params["path"]
    document = context.params["document"] if context.params["src"] is None else _read_report(context.params["src"])
    if document.get("kind") not in KINDS:
        raise Refused(
            f"The document is not a report: its kind is {document.get('kind')!r}.",
            "NOT_A_REPORT",
            f"Pass a document of kind {' or '.join(KINDS)}, as produced by the modules drill and report_readiness.",
        )
    if context.params["rendered"] is None:
        return ModuleOutcome(False, report_json=json.dumps([document, context.params["log"]]))
    data = context.params["rendered"]["html"].encode("utf-8")
    after = hashlib.sha256(data).hexdigest()
    try:
        before = hashlib.sha256(disk.read_bytes(path)).hexdigest()
    except FileNotFoundError:
        before = ""
    if before != after and not context.check_mode:
        try:
            write_atomic(path, data, mode=0o600)
        except OSError as error:
            raise Refused(
                f"Cannot write the page {path}: {error.strerror}. Any existing page is unchanged.",
                "PAGE_NOT_WRITTEN",
                "Create its directory, or choose a location that has free space and is writable by this user.",
            ) from None
    checksums = {read_report_name(data, path): after}
    return ModuleOutcome(
        before != after,
        before={"sha256": before},
        after={"sha256": after},
        sha256=after,
        checksums=checksums,
        page=os.path.abspath(path),
    )


def _read_report(path: str) -> dict[str, t.Any]:
    try:
        return json_documents.parse_json_object(disk.read_bytes(path), path)
    except FileNotFoundError:
        why = f"{path} does not exist"
    except json_documents.InvalidDocumentError as error:
        why = str(error)
    raise Refused(f"The report cannot be read: {why}.", "NOT_A_REPORT", "Correct the src option.")


def main() -> None:
    """Entry point."""
    run_module(
        argument_spec(),
        write_report_page,
        mutually_exclusive=[("document", "src")],
        required_one_of=[("document", "src")],
    )


if __name__ == "__main__":
    main()
