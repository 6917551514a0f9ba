#!/bin/sh
# Prepares Payara Micro for start-micro.sh, which then starts a node with two thirds of the CPU time:
# unpacks the server once instead of at each start, and keeps an archive of the classes that Java loads
# while a node starts.
#
#   prepare-micro.sh JAR WAR
#   prepare-micro.sh --unpack-only JAR    # for the devnet; start-micro.sh does not use the result
#
# JAR  payara-micro.jar. What is prepared goes beside it, into a directory of its name without .jar
# WAR  nova-kms.war
#
# Stop the node first. It takes about a minute: the application is deployed once, with no node to reach
# and no port open to others. Do it again after an update of the server, the WAR or Java: what is out of
# date does no harm, but costs time at each start.
set -eu
case ${1:-} in -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" && exit ;; esac

fail() {
  echo "prepare-micro.sh: $*" >&2
  exit 1
}

# The absolute path of a file.
absolute() {
  printf '%s/%s' "$(cd "$(dirname "$1")" && pwd)" "$(basename "$1")"
}

# Prints $1 as one argument of a Java argument file.
quoted() {
  printf '"%s"\n' "$(printf %s "$1" | sed 's/[\\"]/\\&/g')"
}

# Prints the absolute path $1 as a URI, with every byte but the slashes percent-encoded.
file_uri() {
  printf file:
  printf %s "$1" | od -An -v -tx1 | tr -d '\n' | sed 's/  */%/g; s/%$//; s|%2f|/|g'
}

[ $# = 2 ] || fail "usage: prepare-micro.sh JAR WAR"
war=
if [ "$1" = --unpack-only ]; then
  shift
else
  [ -r "$2" ] || fail "there is no $2"
  war=$(absolute "$2")
fi
[ -r "$1" ] || fail "there is no $1"
jar=$(absolute "$1")
here=$(cd "$(dirname "$0")" && pwd)
home=${jar%.jar}
[ "$home" != "$jar" ] || fail "$jar has to end in .jar"
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
case $("$java" -fullversion 2>&1) in
  *'version "1'[.0-9]* | *'version "2'[0-4]*) fail "Nova KMS needs Java 25 or newer, but $java is older; set JAVA_HOME" ;;
esac
# In the C locale, Java cannot open a file whose name is not ASCII.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in C | POSIX) export LC_ALL=C.UTF-8 ;; esac

# It begins with java.options, and is complete when classes.jsa is there: what an interrupted
# preparation left is made anew.
[ ! -e "$home" ] || [ -f "$home/java.options" ] || fail "$home exists, but this script did not create it; move it away"
rm -rf "$home"
mkdir "$home"
extension=$here/nova-kms-payara.jar
{
  cat "$here/micro-java.options"
  echo --enable-native-access=ALL-UNNAMED
  quoted "-Dfish.payara.micro.BootJar=$(file_uri "$home/launch-micro.jar")"
  quoted "-Dfish.payara.micro.UnpackDir=$home"
  echo -cp
  quoted "$home/launch-micro.jar:$home/nova-kms-payara.jar"
  echo fish.payara.micro.impl.PayaraMicroImpl
} > "$home/java.options"
if [ -r "$extension" ]; then
  cp "$extension" "$home"
else
  echo "prepare-micro.sh: Payara may run without the node, because $extension is missing;" \
    "copy all of server-config from a release, or from a clone after mvn package" >&2
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$java" -XX:-UseBASE64Intrinsics -jar "$jar" --rootdir "$home" --outputlauncher > "$work/log" 2>&1 || {
  cat "$work/log" >&2
  fail "the server could not be unpacked"
}

# Payara warns at each start without these, which its own launcher would set.
sed -n 's/^jakarta\.security\.jacc\./-D&/p' "$home/config/payara-boot.properties" |
  cat - "$home/java.options" > "$work/java.options"
cat "$work/java.options" > "$home/java.options"

# What each start would read in vain: a thousand types of files, of which the application has these,
# and certificates of public authorities, encrypted with a password that everybody knows.
awk '
  /<mime-mapping>/ { mapping = ""; inside = 1 }
  !inside { print; next }
  { mapping = mapping $0 "\n" }
  /<\/mime-mapping>/ { inside = 0; if (mapping ~ /<extension>(css|html|js|svg)</) printf "%s", mapping }
' "$home/config/default-web.xml" > "$work/default-web.xml"
mv "$work/default-web.xml" "$home/config"
"${JAVA_HOME:+$JAVA_HOME/bin/}keytool" -importkeystore -noprompt \
  -srckeystore "$home/config/cacerts.p12" -srcstorepass changeit \
  -destkeystore "$work/cacerts.p12" -deststoretype PKCS12 -deststorepass changeit \
  -J-Dkeystore.pkcs12.macAlgorithm=NONE -J-Dkeystore.pkcs12.certProtectionAlgorithm=NONE > "$work/log" 2>&1 || {
  cat "$work/log" >&2
  fail "the server's certificates could not be unpacked"
}
mv "$work/cacerts.p12" "$home/config"
[ -n "$war" ] || exit 0

# The archive extends one of Java's own classes, which a Java from jlink lacks for compact headers.
set -- -XX:-UseBASE64Intrinsics -XX:+UseCompactObjectHeaders
if ! "$java" "$@" -Xshare:on -version > /dev/null 2>&1; then
  set -- "$@" "-XX:SharedArchiveFile=$home/java.jsa"
  "$java" "$@" -Xmx512m -Xshare:dump > "$work/log" 2>&1 || {
    cat "$work/log" >&2
    fail "Java could not archive its own classes, see above"
  }
fi

# Nothing listens on port 9, the discard port.
mkdir "$work/root"
cp -R "$home/config" "$home/docroot" "$home/lib" "$work/root"
# The server ends where the machine's own name has no address, as in some builds of images; it looks up no other.
echo "127.0.0.1 localhost $(uname -n)" > "$work/hosts"
cat > "$work/preboot.asadmin" << END
set configs.config.server-config.network-config.network-listeners.network-listener.http-listener.enabled=false
set configs.config.server-config.network-config.network-listeners.network-listener.https-listener.address=127.0.0.1
END
(
  cd "$work"
  env -i "PATH=$PATH" "HOME=${HOME:-/}" "TMPDIR=${TMPDIR:-/tmp}" \
    "LC_ALL=${LC_ALL:-${LC_CTYPE:-$LANG}}" \
    NOVA_APP_REGISTRY_ADDRESS=0x0000000000000000000000000000000000000001 \
    KMS_REGISTRY_ADDRESS=0x0000000000000000000000000000000000000002 \
    KMS_APP_ID=1 KMS_DATA_DIR=none NODE_URL=http://127.0.0.1:9 CAPSULE_API_URL=http://127.0.0.1:9 \
    KMS_PEER_ATTESTATION=observe \
    "$java" -Xms384m -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "$@" \
    -Dorg.glassfish.startupThreadPolicy=USE_NO_THREADS "-Djdk.net.hosts.file=$work/hosts" \
    "-XX:ArchiveClassesAtExit=$home/classes.part" -Xlog:cds=off -Xlog:cds+dynamic=off \
    "@$home/java.options" --rootdir "$work/root" --prebootcommandfile "$work/preboot.asadmin" \
    --nohazelcast --disablephonehome --sslport 28443 --autobindssl \
    --contextroot / --deploy "$war" --warmup > "$work/log" 2>&1 &&
    # It ends well without the application, too.
    grep -q 'was successfully deployed' "$work/log"
) || {
  cat "$work/log" >&2
  fail "the application did not start, see above"
}
[ -s "$home/classes.part" ] || fail "Java left no archive of classes: is there enough disk space in $home?"
# start-micro.sh notices by it that the jar has been replaced.
wc -c < "$jar" > "$home/jar.size"
# The server's user may be another one than who prepares it.
chmod -R a+rX "$home"
mv "$home/classes.part" "$home/classes.jsa"
echo "prepared: $home"
