#!/bin/sh
# Runs a command without core dumps, and raises the limit on open files for it and for the parent process.
#
# In an enclave, that parent is Capsule's runtime. It starts with 1,024 open files and uses two for each
# connection. If none is left when the node connects to the Capsule API, that API ends for good.
set -eu

# Without the privilege to raise the hard limit, which is 4,096 in an enclave, this raises only the soft one.
raise_open_files() {
  prlimit --pid "$1" --nofile=1048576 2> /dev/null ||
    { hard=$(prlimit --pid "$1" --nofile --output=HARD --noheadings --raw) && prlimit --pid "$1" --nofile="$hard"; } ||
    echo "limits.sh: can't raise the limit on open files of process $1, so the front must limit" \
      "its connections: see docs/guide/enclave.md" >&2
}

# The first process of an ordinary container has no parent.
[ "$PPID" = 0 ] || raise_open_files "$PPID"
raise_open_files $$

# A core dump would contain the master secret.
# shellcheck disable=SC3045 # Every shell on Linux has -c.
ulimit -c 0
exec "$@"
