# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh
#
# Forgets the last run. Molecule skips the checks after a rehearsal that has failed, so the JUnit file says "failed" until
# they replace it. This is no task, because Ansible runs none if it cannot open a vault.
set -eu
junit_file=$1
ephemeral_directory=${2:-}

[ -z "$ephemeral_directory" ] || rm -f "$ephemeral_directory/rehearsal.json"
mkdir -p "$(dirname "$junit_file")"
cat >"$junit_file" <<'END'
<?xml version="1.0" encoding="utf-8"?>
<testsuites>
  <testsuite name="rehearsal" tests="1" failures="1" errors="0" skipped="0">
    <testcase classname="rehearsal" name="test_the_rehearsal_passed">
      <failure message="The rehearsal did not start, was refused, failed or was interrupted. The output of molecule says why." />
    </testcase>
  </testsuite>
</testsuites>
END
