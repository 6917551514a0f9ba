#!/usr/bin/env bash
# Runs the sample with PostgreSQL and a development node until Ctrl-C (docs/guide/jakarta-ee.md).
set -euo pipefail
sample=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$sample/../../.." && pwd)
usage='usage: [SHOP_PORT=8080] [SHOP_SERVER=PATH] [SHOP_WAR=FILE] run.sh wildfly|payara'
case "$*" in
  wildfly | payara) kind=$1 ;;
  -h | --help) echo "$usage"; exit ;;
  *) echo "$usage" >&2; exit 2 ;;
esac
port=${SHOP_PORT:-8080}
server=${SHOP_SERVER:-}
war=${SHOP_WAR:-$sample/target/shop.war}
url=http://127.0.0.1:$port/shop
work=$sample/target/$kind
PATH=$root/target/bin:${JAVA_HOME:+$JAVA_HOME/bin:}$PATH$(printf ':%s' /usr/lib/postgresql/*/bin)
java_options=(-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
database=

fail() {
  echo "run.sh: $*" >&2
  exit 1
}

check() {
  for program in java mvn curl openssl pg_ctl psql; do
    command -v "$program" >/dev/null ||
      fail "$program is not on the PATH; install a JDK, Maven, curl, OpenSSL and PostgreSQL"
  done
  if ! [[ $port =~ ^[1-9][0-9]{0,4}$ ]] || ((port > 65531)); then
    fail "SHOP_PORT must be a number from 1 to 65531, not '$port'"
  fi
  for used in $(seq "$port" $((port + 4))); do
    if (: <"/dev/tcp/127.0.0.1/$used") 2>/dev/null; then
      fail "port $used is in use; set SHOP_PORT to the first of five free ports"
    fi
  done
  [ -z "$server" ] || [ -e "$server" ] || fail "SHOP_SERVER names $server, which does not exist"
  if [ -f "$work/pid" ] && kill -0 "$(cat "$work/pid")" 2>/dev/null; then
    fail "the sample already runs on $kind, as the process in $work/pid; stop that first"
  fi
}

build() {
  local maven=(mvn --batch-mode --quiet -Dmaven.test.skip=true) version
  if [ ! -x "$root/target/bin/nova-kms" ]; then
    echo "Building the nova-kms command"
    "${maven[@]}" --file "$root" -P '!tests' -Dsolidity.skip=true package
  fi
  if [ -z "${SHOP_WAR:-}" ]; then
    echo "Building the client and the sample"
    "${maven[@]}" --file "$root/clients/java" install
    "${maven[@]}" --file "$sample" package
  fi
  if [ "$kind" = payara ]; then
    server=${server:-$root/target/server/payara-micro.jar}
  elif [ -z "$server" ]; then
    version=$(sed -n 's|.*<wildfly.version>\(.*\)</.*|\1|p' "$root/pom.xml")
    echo "Fetching WildFly $version"
    "${maven[@]}" --file "$sample" org.apache.maven.plugins:maven-dependency-plugin:3.8.1:unpack \
      "-Dartifact=org.wildfly:wildfly-dist:$version:zip"
    server=$sample/target/dependency/wildfly-$version
  fi
}

# PostgreSQL refuses to run as root.
control_database() (
  local command=(pg_ctl --silent --pgdata data "$@")
  cd "$database"
  if [ "$(id -u)" = 0 ]; then
    chown nobody .
    command=(setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups "${command[@]}")
  fi
  "${command[@]}"
)

# The app logs in over TCP with its password. psql uses a socket in a private directory.
start_database() {
  database=$(mktemp -d /tmp/nova-kms-sample.XXXXXX)
  export PGHOST=$database PGPORT=$((port + 1)) PGUSER=postgres PGDATABASE=shop
  export SHOP_JDBC_URL=jdbc:postgresql://127.0.0.1:$PGPORT/shop
  control_database init -o '--no-sync --no-locale -E UTF8 -U postgres --auth-local=trust --auth-host=scram-sha-256'
  control_database start --log log -o "-F -h 127.0.0.1 -k $database"
  psql -Xq -v ON_ERROR_STOP=1 postgres <<<"CREATE USER shop PASSWORD '$password'; CREATE DATABASE shop OWNER shop"
  psql -Xq -v ON_ERROR_STOP=1 --username shop --file "$sample/schema.sql"
}

# Runs the node only to get the settings for its clients.
prepare_node() {
  "${node[@]}" -- bash --posix -c 'export -p' 2>"$work/node.log" |
    grep -E '^export (NOVA_KMS_|PG)' >"$work/env" || fail "the node failed; see $work/node.log"
  printf 'export SHOP=%q PATH=%q\n' "$url" "$PATH" >>"$work/env"
  # shellcheck source=/dev/null
  . "$work/env"
}

run_wildfly() {
  mkdir -p "$work/server/deployments"
  cp -R "$server/standalone/configuration" "$work/server"
  cp "$war" "$work/server/deployments/shop.war"
  export JBOSS_HOME=$server JBOSS_BASE_DIR=$work/server LAUNCH_JBOSS_IN_BACKGROUND=true
  JAVA_OPTS="${java_options[*]}" exec sh "$server/bin/standalone.sh" \
    "-Djboss.http.port=$port" -Djboss.https.port=0 -Djboss.management.http.port=0
}

run_payara() {
  local listener=configs.config.server-config.network-config.network-listeners.network-listener.http-listener
  echo "set $listener.address=127.0.0.1" >"$work/preboot"
  exec java "${java_options[@]}" "-Djava.io.tmpdir=$work" -jar "$server" --prebootcommandfile "$work/preboot" \
    --port "$port" --nohazelcast --disablephonehome --deploy "$war" --contextroot shop
}

# await SECONDS COMMAND...: repeats the command until it succeeds, while the last process runs.
await() {
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    if ((SECONDS > deadline)) || ! kill -0 $! 2>/dev/null; then
      fail "the start failed; see the logs in $work"
    fi
    sleep 1
  done
}

answers() {
  local status
  status=$(curl --silent --noproxy '*' --max-time 120 --output /dev/null --write-out '%{http_code}' "$url/customers")
  [ "$status" = "$1" ] && echo "  GET $url/customers: $status"
}

stop() {
  for job in $(jobs -p); do
    kill "$job" 2>/dev/null || true
  done
  if [ -n "$database" ]; then
    control_database stop --mode immediate || true
  fi
  wait
  rm -rf "$database" "$work/pid"
}

# Settings of another database or cluster must not redirect the commands.
unset "${!PG@}" "${!NOVA_KMS_@}"
check
build
rm -rf "$work"
mkdir -p "$work"
echo $$ >"$work/pid"
trap stop EXIT
trap 'exit 130' INT TERM
password=$(openssl rand -hex 16)
node=(nova-kms dev --port $((port + 2)) --data "$work/node")

echo "Starting PostgreSQL"
start_database
prepare_node
echo "Starting $kind while the node is stopped"
"run_$kind" >"$work/server.log" 2>&1 &
await 600 grep -sqE 'WFLYSRV002[56]|Payara Micro .* ready in' "$work/server.log"
await 10 answers 503
echo "Starting the node, and storing the database's password in it"
"${node[@]}" >"$work/node.log" 2>&1 &
await 300 grep -q 'Stop it with Ctrl-C' "$work/node.log"
printf %s "$password" | nova-kms secret set db.password --app 2 >/dev/null
await 180 answers 200
printf 'Ready. Ctrl-C stops everything. In another shell, begin with:\n  . %q\n' "$work/env"
wait
