#!/bin/sh
# Starts a node inside an AWS Nitro enclave, where the host name has no address, no name can be looked up,
# and /tmp does not execute. It takes the settings from its environment (docs/guide/enclave.md).
#
#   start.sh JAR WAR [JAVA_OPTION...]
#
# JAR  payara-micro.jar; best prepared by prepare-micro.sh, and then only the directory has to be there
# WAR  nova-kms.war
#
# It writes to the working directory only: the server's files, and the native libraries, which are loaded
# from there.
set -eu

[ $# -ge 2 ] || {
  echo "usage: start.sh JAR WAR [JAVA_OPTION...]" >&2
  exit 2
}
jar=$1
war=$2
shift 2
payara=$(cd "$(dirname "$0")/../payara" && pwd)
work=$(pwd)

# Payara ends where the machine's own name has no address. Java asks this file in place of the system then.
name=$(uname -n)
if ! getent hosts "$name" > /dev/null; then
  { cat /etc/hosts; echo "127.0.0.1 $name"; } > "$work/hosts"
  set -- "-Djdk.net.hosts.file=$work/hosts" "$@"
fi
mkdir -p "$work/tmp"

# Without its optimizing compiler Java starts sooner, and takes more of the processors for each request later.
case $(printf %s "${JAVA_QUICK_START:-}" | tr -d '[:space:]' | tr '[:upper:]' '[:lower:]') in
  true) set -- -XX:TieredStopAtLevel=1 "$@" ;;
  false | '') ;;
  *)
    echo "start.sh: JAVA_QUICK_START must be true or false, not '$JAVA_QUICK_START'" >&2
    exit 1
    ;;
esac

# The enclave's ingress, or a front, connects to this port of 127.0.0.1.
HTTP_PORT=${HTTP_PORT:-8000}
export HTTP_PORT
# Nobody in here is an operator, and all that comes in has the address of this machine.
JMX_PORT=0
export JMX_PORT
# The settings are part of the image, so a node that refuses them ends the enclave, with status 78.
set -- -Dkms.exit.on.invalid.settings=true "$@"
exec sh "$payara/start-micro.sh" "-Xmx${JAVA_MAX_HEAP:-1g}" -XX:+ExitOnOutOfMemoryError "-Djava.io.tmpdir=$work/tmp" "$@" \
  -jar "$jar" \
  --prebootcommandfile "$payara/micro-preboot.asadmin" \
  --postbootcommandfile "$payara/micro-postboot.asadmin" \
  --logproperties "$payara/micro-logging.properties" \
  --nohazelcast --disablephonehome \
  --contextroot / --deploy "$war"
