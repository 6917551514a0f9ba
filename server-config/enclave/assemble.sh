#!/bin/sh
# Puts together what the Dockerfile beside this file adds to its base: a Java of what the server needs, the server,
# and the application.
#
#   assemble.sh DIRECTORY JAR WAR
#
# DIRECTORY  gets java and nova-kms
# JAR        payara-micro.jar
# WAR        nova-kms.war
#
# The same Java, certificates, JAR and WAR make the same bytes, with the same times, so that what an enclave measures
# can be made again. That is why there are no archives of classes, which shorten a start elsewhere: Java writes them in
# another way each time, unless its memory is always at the same addresses (setarch -R), which Docker forbids to builds.
set -eu

[ $# = 3 ] || {
  echo "usage: assemble.sh DIRECTORY JAR WAR" >&2
  exit 2
}
config=$(cd "$(dirname "$0")/.." && pwd)
jdk=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v jlink)")")")}
java=$1/java
node=$1/nova-kms
mkdir -p "$node/server-config/enclave"

"$jdk/bin/jlink" --output "$java" --strip-java-debug-attributes --no-header-files --no-man-pages \
  --add-modules java.se,jdk.charsets,jdk.crypto.ec,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported,jdk.xml.dom,jdk.zipfs
# Debian's modules contain 700 MiB of debug symbols, and an enclave keeps its whole image in memory.
find "$java" -name '*.debuginfo' -delete
"$jdk/bin/java" -XX:-UseBASE64Intrinsics "$config/enclave/AuthorityList.java" "$jdk/lib/security/cacerts" \
  "$java/lib/security/cacerts" "$node/ca-certificates.crt"

# Not the files with pins, so that the image is the same whether a digest is committed or passed as an argument.
for script in as-user.sh check-settings.sh inputs.sh limits.sh start.sh; do
  cp "$config/enclave/$script" "$node/server-config/enclave"
done
cp -R "$config/payara" "$node/server-config"
cp "$2" "$node/payara-micro.jar"
cp "$3" "$node/nova-kms.war"

chmod -R u=rwX,go=rX "$java" "$node"
# Any time will do that is always the same.
find "$java" "$node" -exec touch -h -d 2026-01-01T00:00:00Z {} +
