#!/bin/sh
# Starts Payara Micro. It takes the arguments of java, and does the same:
#
#   start-micro.sh [JAVA_OPTION...] -jar JAR ARGUMENT...
#
# If prepare-micro.sh has prepared JAR, the server starts from there, in much less time. Its files go into
# payara-micro.root in the working directory, or into payara-micro.tmp if JAR is not prepared. Both are created
# anew at each start. The process is kept small, unless an option or the environment says otherwise.
set -eu

# A core dump would contain the master secret.
# shellcheck disable=SC3045 # Every shell on Linux has -c.
ulimit -c 0

# Tools that rotate logs send SIGHUP, on which Java would stop. An ignored signal stays ignored after exec.
trap '' HUP

case ${1:-} in -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" && exit ;; esac

java=${JAVA_HOME:+$JAVA_HOME/bin/}java
case $("$java" -fullversion 2>&1) in
  *'version "1'[.0-9]* | *'version "2'[0-4]*)
    echo "start-micro.sh: Nova KMS needs Java 25 or newer, but $java is older; set JAVA_HOME" >&2
    exit 1
    ;;
esac
quiet="-Xlog:cds=off -Xlog:cds+dynamic=off"
# Makes each object's header 4 bytes smaller. An archive of classes fits only one size of headers.
headers=-XX:+UseCompactObjectHeaders

# Succeeds if a node runs in the working directory. Otherwise it locks the directory, and Java inherits the lock.
# A machine may lack flock or file locks, so processes are also recognized by their arguments.
directory_is_in_use() {
  if [ -r . ] && command -v flock > /dev/null; then
    exec 9< .
    # Any other status than 1 means that the file system has no locks.
    flock -n 9 2> /dev/null || [ $? != 1 ] || return 0
  fi
  for process in /proc/[0-9]*; do
    # shellcheck disable=SC3013 # Every shell on Linux has -ef.
    if [ "$process/cwd" -ef . ] && tr '\0' '\n' 2> /dev/null < "$process/cmdline" | grep -qxF \
      -e "$PWD/payara-micro.root" -e -Dcom.sun.management.config.file=payara-micro.operator/jmx.properties; then
      return 0
    fi
  done
  return 1
}

if directory_is_in_use; then
  echo "start-micro.sh: a node is already running in $PWD; stop it, or start this node in another directory" >&2
  exit 1
fi

# The options that Java reads from the environment.
inherited="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"

# Succeeds if Java, with the arguments after $1, is known to find no address for the host name $1.
has_no_address() (
  name=$1
  shift
  hosts=
  set -f
  # shellcheck disable=SC2086 # Several options.
  for option in $inherited "$@"; do
    case $option in
      -Djdk.net.hosts.file=*) hosts=${option#*=} ;;
      # A file of options may name a hosts file.
      @* | -XX:VMOptionsFile=*) return 1 ;;
    esac
  done
  if [ -n "$hosts" ]; then
    ! grep -qsiF -e "$name" "$hosts"
  else
    # Each database misses some names that Java finds. The status 2 means "not found".
    getent ahosts "$name" > /dev/null 2>&1 || getent hosts "$name" > /dev/null 2>&1
    [ $? = 2 ]
  fi
)

# Payara Micro would fail, and exit with 0. A hosts file for Java is no remedy here, because it replaces DNS.
host=$(uname -n)
if has_no_address "$host" "$@"; then
  echo "start-micro.sh: this machine's host name '$host' does not resolve, and Payara Micro can't start without it;" \
    "add the line '127.0.1.1 $host' to /etc/hosts" >&2
  exit 1
fi

# In the C locale, Java cannot open a file whose name is not ASCII.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in C | POSIX) export LC_ALL=C.UTF-8 ;; esac
# Java reports a full disk only as the system's text, which must therefore be English.
export LANGUAGE=C

# Whether Java starts with these options.
runs_with() {
  "$java" -XX:ErrorFile=/dev/null "$@" -version > /dev/null 2>&1
}

# Succeeds if the prepared server $1 was moved or copied. Its options would load the classes of the original.
was_moved() {
  original=$(sed -n 's/^"-Dfish\.payara\.micro\.UnpackDir=\(.*\)"$/\1/p' "$1/java.options" 2> /dev/null |
    sed 's/\\\(.\)/\1/g')
  # shellcheck disable=SC3013 # Every shell on Linux and macOS has -ef.
  [ -n "$original" ] && [ ! "$original" -ef "$1" ]
}

# Keeps Payara from losing the application, and ends a server that has none. A prepared server has its own copy,
# and so has the runnable jar, whose copy of this script is not a file.
extension=
[ ! -f "$0" ] || extension=$(cd "$(dirname "$0")" && pwd)/nova-kms-payara.jar

# Goes once through all arguments, and puts each to the end of them.
left=$#
jar=
root=
before=
properties=
while [ "$left" -gt 0 ]; do
  left=$((left - 1))
  argument=$1
  shift
  [ "$before" != --systemproperties ] || properties=$argument
  before=$argument
  if [ -n "$jar" ] || [ "$argument" != -jar ] || [ "$left" = 0 ]; then
    set -- "$@" "$argument"
    continue
  fi
  jar=$1
  shift
  left=$((left - 1))
  home=${jar%.jar}
  if [ ! -f "$home/classes.jsa" ]; then
    set -- "$@" -jar "$jar"
    continue
  fi
  # Otherwise an update of the server would silently have no effect.
  if [ -r "$jar" ] && [ "$(wc -c < "$jar")" != "$(cat "$home/jar.size" 2> /dev/null)" ]; then
    echo "start-micro.sh: $home was not prepared from this $jar, and is not used: run prepare-micro.sh again" >&2
    set -- "$@" -jar "$jar"
    continue
  fi
  if [ -r "$jar" ] && [ -r "$extension" ] && [ ! -f "$home/nova-kms-payara.jar" ]; then
    echo "start-micro.sh: $home was prepared without nova-kms-payara.jar, and is not used: run prepare-micro.sh again" >&2
    set -- "$@" -jar "$jar"
    continue
  fi
  if was_moved "$home"; then
    echo "start-micro.sh: $home was prepared in $original: run prepare-micro.sh again" >&2
    if [ -r "$jar" ]; then
      set -- "$@" -jar "$jar"
      continue
    fi
  fi
  root=$PWD/payara-micro.root
  rm -rf "$root"
  mkdir "$root"
  cp -R "$home/config" "$home/docroot" "$home/lib" "$root"
  # Java ignores an archive of another Java or another server, but crashes on a damaged one.
  archive=-XX:SharedArchiveFile=$home/classes.jsa
  classes=$home/launch-micro.jar:$home/nova-kms-payara.jar
  # shellcheck disable=SC2086 # Two options.
  if runs_with $quiet "$headers" "$archive" -cp "$classes"; then
    set -- "$@" $quiet "$archive"
  else
    echo "start-micro.sh: $home/classes.jsa is damaged, and not used: run prepare-micro.sh again" >&2
  fi
  set -- "$@" "@$home/java.options" --rootdir "$root"
done

# Without its key store the server would start, and no client could connect.
case " $*${HTTPS_PORT:+ -Dkms.https.port=}" in
  *" -Dkms.https.port="*)
    key_store=
    [ ! -r "$properties" ] || key_store=$(sed -n 's/^javax\.net\.ssl\.keyStore=//p' "$properties")
    for file in "$properties" "$key_store"; do
      [ -z "$file" ] || [ -r "$file" ] || {
        echo "start-micro.sh: the user $(id -u) can't read $file, and TLS needs it" >&2
        exit 1
      }
    done
    ;;
esac

# A server that is not prepared runs from files that it unpacks into Java's temporary directory. In the system's,
# a cleaner would delete them, and a killed node would leave them behind.
unpacked=$PWD/payara-micro.tmp
case " $* $inherited" in
  *-Djava.io.tmpdir=*) ;;
  *)
    if rm -rf "$unpacked" && [ -n "$jar" ] && [ -z "$root" ] && mkdir -m 700 "$unpacked" 2> /dev/null; then
      set -- "-Djava.io.tmpdir=$unpacked" "$@"
      # Payara deletes a root of its own choice as soon as a signal arrives, while the node still needs its classes.
      case " $* " in *" --root"[dD]"ir "*) ;; *) set -- "$@" --rootdir "$unpacked" ;; esac
    fi
    ;;
esac

if [ -n "$jar" ] && [ -z "$root" ] && [ -n "$extension" ]; then
  # Java would take an equals sign for the end of the path.
  if [ -r "$extension" ] && [ "${extension#*=}" = "$extension" ]; then
    set -- "-javaagent:$extension" "$@"
  else
    echo "start-micro.sh: Payara may run without the node, because $extension is missing or has = in its path;" \
      "copy all of server-config from a release, or from a clone after mvn package" >&2
  fi
fi

# Options of the operator come later, and win. The heap begins small, since what it once took it keeps.
set -- -Xms109m -XX:NewSize=45m "$@"
# Avoids CVE-2026-114938 in the Base64 decoder (docs/reference/advisories.md).
set -- -XX:-UseBASE64Intrinsics "$@"
# The cryptographic libraries are native. Java warns about them unless they are allowed.
set -- --enable-native-access=ALL-UNNAMED "$@"
# The server would stay up without a node that can't start, and log that it is ready.
set -- -Dkms.exit.on.failed.start=true "$@"
# Java would translate the level in each log line, which collectors read.
set -- -Duser.language=en "$@"
# Without a port the server can't start; at 0 the node does not listen.
set -- "-Dkms.https.port=${HTTPS_PORT:-0}" "$@"
# The server's services start one after the other: side by side they may trip over each other, and end it.
set -- -Dorg.glassfish.startupThreadPolicy=USE_NO_THREADS "$@"
directives=$(dirname "$0")/micro-compiler.directives
[ ! -r "$directives" ] || set -- -XX:+UnlockDiagnosticVMOptions "-XX:CompilerDirectivesFile=$directives" "$@"
# Once a minute, Java returns the memory that its compiler took while the node started.
set -- -XX:TrimNativeHeapInterval=60000 "$@"
# On a small machine, Java would choose the serial collector, whose pauses grow with the store. This option makes G1
# the default. Unlike -XX:+UseG1GC, it yields to a collector that a file of options names.
prefer_g1=-XX:+AlwaysActAsServerClassMachine
case " $* $inherited " in
  *-XX:+Use*GC*) ;;
  *)
    if runs_with "$prefer_g1"; then set -- "$prefer_g1" "$@"; fi
    set -- -XX:MaxGCPauseMillis=100 "$@"
    # G1 keeps the heap so small that live objects fill 60% of it. That is above the threshold which it would
    # choose for marking the old generation, so it would mark without a break for as long as requests arrive.
    # A later Java may reject this name of the option (JDK-8227106).
    threshold=-XX:InitiatingHeapOccupancyPercent=70
    if runs_with "$threshold"; then set -- -XX:-G1UseAdaptiveIHOP "$threshold" "$@"; fi
    ;;
esac
# This comes last, because the pattern above could take it for the beginning of a collector's option.
set -- "$headers" "$@"
# Whether something listens at the port $1. Only Linux tells.
is_taken() {
  awk -v "port=$(printf ':%04X' "$1" 2> /dev/null)" \
    '$4 == "0A" && substr($2, length($2) - 4) == port { found = 1 } END { exit !found }' \
    /proc/net/tcp /proc/net/tcp6 2> /dev/null
}

# The server ends where another one has the port of its probes.
health=${HEALTH_PORT:-8081}
case $health in *[!0-9]*) echo "start-micro.sh: HEALTH_PORT must be a number, not '$health'" >&2; exit 1 ;; esac
! is_taken "$health" ||
  echo "start-micro.sh: something listens at port $health already; another node on this machine needs another HEALTH_PORT" >&2

# Writes what Java needs for JMX at the port $1 of 127.0.0.1, with a password that is new at each start.
write_jmx() (
  umask 077
  mkdir "$operator" &&
    password=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n') &&
    echo "operator $password" > "$operator/password" &&
    echo "operator readwrite" > "$operator/access" &&
    # Java would put a hash in the password's place.
    cat > "$operator/jmx.properties" << END
com.sun.management.jmxremote.port=$1
com.sun.management.jmxremote.rmi.port=$1
com.sun.management.jmxremote.host=127.0.0.1
com.sun.management.jmxremote.ssl=false
com.sun.management.jmxremote.authenticate=true
com.sun.management.jmxremote.password.file=$operator/password
com.sun.management.jmxremote.password.toHashes=false
com.sun.management.jmxremote.access.file=$operator/access
END
)

# JMX for operators, who find the password with the rights of the server's user: tools/node-control.sh. Not where it
# is set up otherwise, and the node starts without it, too.
operator=payara-micro.operator
rm -rf "$operator"
jmx=${JMX_PORT:-$((health + 605))}
case " $* $inherited" in
  *" -Dcom.sun.management."*) jmx=0 ;;
esac
if [ "$jmx" -gt 65535 ] || is_taken "$jmx"; then
  echo "start-micro.sh: port $jmx is not free, so tools/node-control.sh can't reach this node; it needs another JMX_PORT" >&2
elif [ "$jmx" != 0 ]; then
  if write_jmx "$jmx" 2> /dev/null; then
    set -- "-Dcom.sun.management.config.file=$operator/jmx.properties" -Djava.rmi.server.hostname=127.0.0.1 "$@"
  else
    echo "start-micro.sh: nothing can be written into $PWD, so tools/node-control.sh can't reach this node" >&2
  fi
fi
# Java's JMX agent formats its port with the locale's digits, and fails if they are not ASCII, as in ar_EG.
case " $* $inherited" in
  *" -Dcom.sun.management."*) set -- -Duser.extensions.format=u-nu-latn "$@" ;;
esac
MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
export MALLOC_ARENA_MAX
exec "$java" "$@"
