# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh
#
# Usage: sh molecule/default/run.sh [ARGUMENTS OF MOLECULE], by default "test".
# A molecule that is missing, too old or misconfigured ends before the first step of the scenario. So the JUnit file of
# the last run is replaced here, before molecule starts.
set -eu
oldest=25.9
scenario=$(cd "$(dirname "$0")" && pwd)
cd "$scenario/../.."

sh "$scenario/forget.sh" rehearsal-junit.xml

refuse() {
    echo "This scenario needs molecule $oldest or newer, and $1. Nothing was rehearsed." >&2
    echo "Fix: In a separate virtual environment, run: python3 -m pip install 'molecule>=$oldest' pytest-testinfra" >&2
    exit 1
}

release=$(NO_COLOR=1 PY_COLORS=0 molecule --version | sed -n 's/^molecule \([0-9][0-9.]*\).*/\1/p')
[ -n "$release" ] || refuse "molecule is not on the PATH, or does not start"
older=$(printf '%s\n' "$oldest" "$release" | sort -t . -k 1,1n -k 2,2n | head -n 1)
[ "$older" = "$oldest" ] || refuse "this is $release"

# With borders, molecule wraps long lines, so the commands in the summary could not be pasted.
export MOLECULE_COMMAND_BORDERS="${MOLECULE_COMMAND_BORDERS:-false}"

[ $# -gt 0 ] || set -- test
exec molecule "$@"
