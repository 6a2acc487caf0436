# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""LEGACY: re-exports."""

from __future__ import annotations

from .._base.output.formatting import UNKNOWN as UNKNOWN
from .._base.output.formatting import Record as Record
from .._base.output.formatting import coerce_number as coerce_number
from .._base.output.formatting import coerce_record as coerce_record
from .._base.output.formatting import coerce_records as coerce_records
from .._base.output.formatting import coerce_text as coerce_text
from .._base.output.formatting import coerce_texts as coerce_texts
from .._base.output.formatting import format_count as format_count
from .._base.output.formatting import format_duration_range as format_duration_range
from .._base.output.formatting import format_seconds as format_seconds
from .._base.output.formatting import format_sentence as format_sentence
from .._base.output.formatting import format_size as format_size
from .._base.output.formatting import format_time as format_time
from .._base.output.formatting import parse_timestamp as parse_timestamp
