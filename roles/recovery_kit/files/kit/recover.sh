#!/bin/sh
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Runs a playbook from this recovery kit: ./recover.sh PLAYBOOK [OPTION ...]. Without arguments, it prints help.
set -eu

kit=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
here=$(pwd)
cd "$kit"
if ! changed=$(sha256sum --check --quiet SHA256SUMS 2>&1); then
  echo "recover.sh: this kit is incomplete or has been modified, so nothing was run:" >&2
  echo "$changed" | head -n 10 >&2
  echo "Fix: verify the archive against its .sha256 file, then unpack it again into an empty directory." >&2
  exit 1
fi
cd "$here"
interpreters=$(sed -n 's/^ "interpreters": "\(.*\)",$/\1/p' "$kit/kit.json")
for python in $interpreters; do
  if command -v "$python" >/dev/null 2>&1 && "$python" -BE "$kit/recover.py" --fits >/dev/null 2>&1; then
    exec "$python" -BE "$kit/recover.py" "$@"
  fi
done
echo "recover.sh: this host has no Python that is compatible with the kit. The kit requires:" >&2
sed -n 's/^ "fits": "\(.*\)",$/  \1/p' "$kit/kit.json" >&2
echo "Fix: install a compatible Python (Debian: apt install python3), or use another host." >&2
exit 1
