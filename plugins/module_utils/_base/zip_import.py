# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lets Python compile each of a module's files once instead of twice.

Ansible sends the files in a ZIP archive, and ``zipimport`` compiles a file just to determine its name.
"""

from __future__ import annotations

import os
import sys
import zipimport


class SourceImporter(zipimport.zipimporter):
    """Imports from an archive that contains only source files, so that each file's name is known in advance."""

    def get_filename(self, fullname: str) -> str:
        path = os.path.join(self.archive, self.prefix, fullname.rpartition(".")[2])
        return os.path.join(path, "__init__.py") if self.is_package(fullname) else f"{path}.py"


def install_source_importer() -> None:
    """Use :class:`SourceImporter` for the archive that contains this file. Has no effect on the controller."""
    loader = getattr(__spec__, "loader", None)
    if not isinstance(loader, zipimport.zipimporter):
        return
    inside_archive = loader.archive + os.sep

    def build_importer(path: str) -> SourceImporter:
        if not path.startswith(inside_archive):
            raise ImportError(f"{path} is left to the other importers")
        return SourceImporter(path)

    sys.path_hooks.insert(0, build_importer)
    for path in list(sys.path_importer_cache):
        if path.startswith(inside_archive):
            del sys.path_importer_cache[path]
