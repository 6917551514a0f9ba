#!/bin/sh
# Prepares WildFly, when configure.sh has set it up, so that a node starts with less CPU time: keeps an
# archive of the classes that Java loads meanwhile.
#
#   prepare.sh WILDFLY WAR [CONFIG]
#
# WILDFLY  the directory of the unpacked server, the one with bin/jboss-cli.sh
# WAR      nova-kms.war
# CONFIG   a file of standalone/configuration; standalone.xml where it isn't given
#
# The server must not be running. It takes about a minute: the application is deployed once, in a copy
# of the configuration, with no node to reach and no port open to others. Do it again after an update of
# the server, the WAR or Java: what is out of date does no harm, but costs time at each start.
set -eu
case ${1:-} in -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" && exit ;; esac

here=$(cd "$(dirname "$0")" && pwd)
. "$here/server.sh"
open_server "${1:-}" "${3:-}"
[ -r "${2:-}" ] || fail "there is no WAR '${2:-}'"
war=$(cd "$(dirname "$2")" && pwd)/$(basename "$2")
grep -q '^# Nova KMS: begin\.' "$wildfly/bin/standalone.conf" || fail "run configure.sh first"
is_stopped || fail "stop the server first: bin/jboss-cli.sh --connect :shutdown"

rm -f "$archive"
work=$(mktemp -d)
trap 'rm -rf "$work" "$archive.part"' EXIT
mkdir "$work/standalone"
cp -R "$configuration" "$work/standalone"
TLS_KEYSTORE_PASSWORD=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
export TLS_KEYSTORE_PASSWORD
"${JAVA_HOME:+$JAVA_HOME/bin/}keytool" -genkeypair -keystore "$work/tls.p12" -storetype PKCS12 \
  -storepass:env TLS_KEYSTORE_PASSWORD -alias prepare -keyalg EC -dname CN=prepare > "$work/output" 2>&1 || {
  cat "$work/output" >&2
  fail "keytool made no key store"
}
cat > "$work/prepare.cli" << END
embed-server --server-config=$config --std-out=discard
/subsystem=elytron/key-store=nova-kms:write-attribute(name=path, value="$work/tls.p12")
/subsystem=elytron/key-store=nova-kms:write-attribute(name=alias-filter, value=prepare)
if (outcome == success) of /subsystem=logging/size-rotating-file-handler=NOVA-KMS-AUDIT:read-resource
  /subsystem=logging/size-rotating-file-handler=NOVA-KMS-AUDIT:write-attribute(name=file, value={path="$work/audit.log"})
end-if
$(bind_commands public 127.0.0.1)
/socket-binding-group=standard-sockets/socket-binding=https:write-attribute(name=port, value=0)
/socket-binding-group=standard-sockets/socket-binding=management-http:write-attribute(name=port, value=0)
deploy --force "$war"
stop-embedded-server
END
JAVA_OPTS="${JAVA_OPTS:-} -XX:-UseBASE64Intrinsics" \
  "$wildfly/bin/jboss-cli.sh" -Djboss.server.base.dir="$work/standalone" --file="$work/prepare.cli" \
  > "$work/output" 2>&1 || {
  cat "$work/output" >&2
  fail "jboss-cli refused a command, see above"
}

# The trial must not run as the real node.
without_node < "$wildfly/bin/standalone.conf" > "$work/standalone.conf"
env -i "RUN_CONF=$work/standalone.conf" "PATH=$PATH" "HOME=${HOME:-/}" "TMPDIR=${TMPDIR:-/tmp}" ${JAVA_HOME:+"JAVA_HOME=$JAVA_HOME"} \
  "TLS_KEYSTORE_PASSWORD=$TLS_KEYSTORE_PASSWORD" LAUNCH_JBOSS_IN_BACKGROUND=true \
  NOVA_APP_REGISTRY_ADDRESS=0x0000000000000000000000000000000000000001 \
  KMS_REGISTRY_ADDRESS=0x0000000000000000000000000000000000000002 \
  KMS_APP_ID=1 KMS_DATA_DIR=none NODE_URL=http://127.0.0.1:9 CAPSULE_API_URL=http://127.0.0.1:9 \
  KMS_PEER_ATTESTATION=observe \
  PREPEND_JAVA_OPTS="-XX:ArchiveClassesAtExit=\"$archive.part\" -XX:TieredStopAtLevel=1" \
  "$wildfly/bin/standalone.sh" -Djboss.server.base.dir="$work/standalone" --server-config="$config" \
  > "$work/output" 2>&1 &
server=$!
until grep -q 'WFLYSRV002[56]' "$work/output"; do
  kill -0 "$server" 2> /dev/null || break
  sleep 1
done
kill "$server" 2> /dev/null || true
wait "$server" || true
grep WFLYSRV0010 "$work/output" | grep -qF "\"$(basename "$war")\"" && [ -s "$archive.part" ] || {
  cat "$work/output" >&2
  fail "the application did not start, or Java left no archive of classes, see above"
}
# The server's user may be another one than who prepares it.
chmod a+r "$archive.part"
mv "$archive.part" "$archive"
echo "prepared: $archive"
