#!/bin/sh
# The process of a container with WildFly:
#
#   wildfly.sh WILDFLY STATE
#
# WILDFLY  the directory of the server, which may be read-only
# STATE    a directory that the server may write to
#
# The server runs on a copy of what the image has, so that every start is the first. The server's own
# script passes on to Java that the container has to end, and waits for that. The status is 0 only if
# a signal to this script stopped the server.
set -eu

# A core dump would contain the master secret.
# shellcheck disable=SC3045 # Every shell on Linux has -c.
ulimit -c 0

wildfly=$1
base=$2/standalone
rm -rf "$base"
cp -R "$wildfly/standalone" "$base"

# Without its key store the server would start, and no client could connect.
key_store=$(sed -n '/<key-store name="nova-kms"/,/<\/key-store>/s/.* path="\([^"]*\)".*/\1/p' \
  "$base/configuration/standalone.xml")
[ -z "$key_store" ] || [ -r "$key_store" ] || {
  echo "wildfly.sh: the user $(id -u) can't read $key_store, and TLS needs it" >&2
  exit 1
}

export LAUNCH_JBOSS_IN_BACKGROUND=true
export JBOSS_PIDFILE="${JBOSS_PIDFILE:-$base/java.pid}"
stopping=false
trap 'stopping=true; kill -TERM "$!" || true' TERM INT HUP
# A script in the background ignores SIGQUIT, which asks Java for a thread dump.
trap 'kill -QUIT "$(cat "$JBOSS_PIDFILE")" || true' QUIT

# If Bash runs this script, it also runs WildFly's, whose sh would drop variables such as mp.config.profile.
# shellcheck disable=SC3028 # Other shells leave BASH unset.
${BASH:+"$BASH" --posix} "$wildfly/bin/standalone.sh" -Djboss.server.base.dir="$base" \
  -Djboss.unsupported.fail-boot-on-runtime-failure=true \
  -bmanagement="${MANAGEMENT_ADDRESS:-127.0.0.1}" &
script=$!
while :; do
  status=0
  wait "$script" || status=$?
  # A trapped signal also ends the wait.
  kill -0 "$script" 2> /dev/null || break
done

# WildFly ends if a deployment or a listener fails at the start (WFLYSRV0056), and then logs its whole shutdown.
if ! $stopping && grep -qs WFLYSRV0056 "$base/log/server.log"; then
  echo "wildfly.sh: the node can't start, so the server has ended:" >&2
  awk '/^[0-9]+-[0-9]+-[0-9]+ / { shown = /WFLYCTL0013/ } shown && !/^\t/' "$base/log/server.log" >&2
  exit 1
fi

# standalone.sh exits with 0 if Java dies of a signal, so a supervisor would see no failure.
if [ "$status" = 0 ] && ! $stopping; then
  echo "wildfly.sh: Java ended although the container was not stopped" >&2
  exit 1
fi
exit "$status"
