#!/bin/sh
# Configures WildFly for Nova KMS. A second run changes nothing, and one with other values changes
# those only; restore.sh takes it all back.
#
#   configure.sh WILDFLY NODE_DIR [CONFIG]
#   configure.sh WILDFLY ENV_FILE [CONFIG]
#
# WILDFLY   the directory of the unpacked server, the one with bin/jboss-cli.sh
# NODE_DIR  a node's directory, from nova-kms init. The server then needs nothing in its environment
# ENV_FILE  the server's values for a node without such a directory; see server.env
# CONFIG    a file of standalone/configuration; standalone.xml where it isn't given
#
# The server must not be running. The commands are applied to a copy, which takes the place of the
# configuration when all of them have succeeded.
set -eu
case ${1:-} in -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" && exit ;; esac

here=$(cd "$(dirname "$0")" && pwd)
. "$here/server.sh"
# In a checkout without symbolic links, values.sh contains only the path of its target.
values=$here/values.sh
grep -qs '^check_env_file()' "$values" || values=$here/../payara/values.sh
[ -r "$values" ] || fail "copy server-config/payara/values.sh into $here, in place of the link values.sh"
. "$values"
. "$here/report.sh"
. "$here/own.sh"
open_server "${1:-}" "${3:-}"
open_values "${2:?"usage: configure.sh WILDFLY NODE_DIR|ENV_FILE [CONFIG]"}"

# The first releases had no HTTP_PORT.
fill_in HTTPS_ADDRESS HTTPS_PORT HTTP_PORT=0 MANAGEMENT_PORT TLS_KEYSTORE TLS_ALIAS JAVA_MAX_HEAP AUDIT_LOG \
  ${node_dir:+NODE_DIR}
[ -n "$node_dir" ] || fill_in_audit_size
check_java
check_heap
check_key_store
fill="s|@CHOSEN_HEAP@|$(chosen JAVA_MAX_HEAP)|g; s|@CONFIG@|$config|g; $fill"
is_stopped || fail "stop the server first: bin/jboss-cli.sh --connect :shutdown"
check_port HTTPS_PORT ''
check_port MANAGEMENT_PORT ''
management_port=$(value MANAGEMENT_PORT)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
xml_settings "$configuration/$config" > "$work/before"
choose_address
{
  filled server.cli
  bind_commands management 127.0.0.1
  [ -z "$new_address" ] || bind_commands public "$new_address"
  if [ -n "$node_dir" ]; then filled node.cli; else filled audit.cli; fi
  [ "$(value HTTP_PORT 0)" = 0 ] || filled front.cli
  echo stop-embedded-server
} > "$work/server.cli"
without_block "$wildfly/bin/standalone.conf" > "$work/standalone.conf"
sed -n '/^kms_[a-z_]*() ($/,/^)$/p' "$values" > "$work/functions"
if [ -z "$node_dir" ]; then
  filled standalone.conf | without_node
elif [ -n "$(node_setting AUDIT_LOG)" ]; then
  filled standalone.conf | grep -v AUDIT_LOG
else
  filled standalone.conf
fi | sed -e "/@FUNCTIONS@/r $work/functions" -e '/@FUNCTIONS@/d' >> "$work/standalone.conf"

# A server of its own, with the configuration, and with what is deployed in it.
mkdir -p "$work/standalone/data"
cp -Rp "$configuration" "$work/standalone"
[ ! -d "$wildfly/standalone/data/content" ] ||
  cp -Rp "$wildfly/standalone/data/content" "$work/standalone/data"
JAVA_OPTS="${JAVA_OPTS:-} -XX:-UseBASE64Intrinsics" \
  "$wildfly/bin/jboss-cli.sh" -Djboss.server.base.dir="$work/standalone" --file="$work/server.cli" \
  > "$work/output" 2>&1 || {
  cat "$work/output" >&2
  ! grep -q WFLYCTL0367 "$work/output" ||
    fail "another part of $config needs a service that the node's server must not have; the output above names both." \
      "Remove that part, or use a stock standalone.xml. Nothing was changed"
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
# Otherwise "jboss-cli.sh --connect" would deploy to whichever server of this machine has port 9990.
client=$wildfly/bin/jboss-cli.xml
if [ -f "$client" ] && { [ -n "$node_dir" ] || [ -f "$original/jboss-cli.xml" ]; }; then
  [ -f "$original/jboss-cli.xml" ] || cp -p "$client" "$original"
  sed "/<default-controller>/,/<\/default-controller>/s|<port>[^<]*<|<port>$management_port<|" "$client" > "$work/client"
  port=$(sed -n '/<default-controller>/,/<\/default-controller>/s|.*<port>\([^<]*\)<.*|\1|p' "$client")
  cmp -s "$work/client" "$client" || echo "changed: bin/jboss-cli.xml port: $port -> $management_port"
  replace "$work/client" "$client"
fi
# "nova-kms node --dir NODE_DIR" follows this file to the server.
[ -z "$node_dir" ] || (printf '%s\n' "$wildfly" > "$node_dir/server.home") 2> /dev/null ||
  echo "configure.sh: $node_dir is not writable, so give nova-kms node the option --dir '$wildfly'" >&2

report_own_settings
echo "configured: $config of $wildfly"
[ -z "$node_dir" ] || echo "node: $node_dir"
report_address
echo "HTTPS port: $(value HTTPS_PORT)"
echo "console: http://127.0.0.1:$management_port"
turned_off | sed 's/^/turned off: /'
[ "$config" = standalone.xml ] || echo "start it with: standalone.sh -c $config"
restore="'$here/restore.sh' '$wildfly'${3:+ $config}"
echo "to undo: $restore"
other_applications | report_others "$restore"
