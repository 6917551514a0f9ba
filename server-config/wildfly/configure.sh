#!/bin/sh
# Configures WildFly for Nova KMS. A second run changes nothing, and one with other values changes
# those only; restore.sh takes it all back.
#
#   configure.sh WILDFLY ENV_FILE [CONFIG]
#
# WILDFLY   the directory of the unpacked server, the one with bin/jboss-cli.sh
# ENV_FILE  the values; see server.env
# CONFIG    a file of standalone/configuration; standalone.xml where it isn't given
#
# The server must not be running. The commands are applied to a copy, which takes the place of the
# configuration when all of them have succeeded.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
. "$here/server.sh"
# In a checkout without symbolic links, values.sh contains only the path of its target.
values=$here/values.sh
grep -qs '^check_env_file()' "$values" || values=$here/../payara/values.sh
[ -r "$values" ] || fail "copy server-config/payara/values.sh into $here, in place of the link values.sh"
. "$values"
open_server "${1:-}" "${3:-}"
env_file=${2:?"usage: configure.sh WILDFLY ENV_FILE [CONFIG]"}

check_env_file
# The first releases had no HTTP_PORT.
fill_in HTTPS_ADDRESS HTTPS_PORT HTTP_PORT=0 MANAGEMENT_PORT TLS_KEYSTORE TLS_ALIAS JAVA_MAX_HEAP AUDIT_LOG
check_key_store
fill="s|@CONFIG@|$config|g; $fill"
is_stopped || fail "stop the server first: bin/jboss-cli.sh --connect :shutdown"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
{
  filled server.cli
  [ "$(value HTTP_PORT 0)" = 0 ] || filled front.cli
  echo stop-embedded-server
} > "$work/server.cli"
without_block "$wildfly/bin/standalone.conf" > "$work/standalone.conf"
filled standalone.conf >> "$work/standalone.conf"

# A server of its own, with the configuration, and with what is deployed in it.
mkdir -p "$work/standalone/data"
cp -Rp "$configuration" "$work/standalone"
[ ! -d "$wildfly/standalone/data/content" ] ||
  cp -Rp "$wildfly/standalone/data/content" "$work/standalone/data"
"$wildfly/bin/jboss-cli.sh" -Djboss.server.base.dir="$work/standalone" --file="$work/server.cli" \
  > "$work/output" 2>&1 || {
  cat "$work/output" >&2
  fail "jboss-cli refused a command, see above; nothing was changed"
}

# As it was before the first run, to the byte.
if [ ! -d "$original" ]; then
  rm -rf "$original.part"
  mkdir "$original.part"
  cp -p "$configuration/$config" "$configuration/logging.properties" "$wildfly/bin/standalone.conf" \
    "$original.part"
  mv "$original.part" "$original"
fi
replace "$work/standalone/configuration/$config" "$configuration/$config"
replace "$work/standalone.conf" "$wildfly/bin/standalone.conf"
echo "configured: $config of $wildfly"
