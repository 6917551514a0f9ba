#!/bin/sh
# Makes the image NAME-jre from NAME-jdk, which has Debian's JDK. Like Temurin's JRE, and unlike Debian's,
# it has no compiler, jar, jcmd or attach API. The modules are those of OpenJDK's boot and platform loaders.
#
#   jre.sh NAME
set -eu

container=$(buildah from --pull=never "$1-jdk")
trap 'buildah rm "$container"' EXIT
buildah run --isolation=chroot "$container" sh -eu << 'END'
jdk=$(dirname "$(dirname "$(readlink -f /usr/bin/java)")")
jlink --output /jre --exclude-files='**.debuginfo' --generate-cds-archive \
  --add-modules java.se,java.smartcardio,jdk.accessibility,jdk.charsets,jdk.crypto.cryptoki,jdk.dynalink \
  --add-modules jdk.httpserver,jdk.jfr,jdk.localedata,jdk.management.agent,jdk.management.jfr,jdk.naming.dns \
  --add-modules jdk.naming.rmi,jdk.net,jdk.nio.mapmode,jdk.sctp,jdk.security.auth,jdk.security.jgss \
  --add-modules jdk.unsupported,jdk.xml.dom,jdk.zipfs
cp "$jdk/lib/security/cacerts" /jre/lib/security
rm -r "$jdk"
mv /jre "$jdk"
END
buildah commit "$container" "$1-jre"
