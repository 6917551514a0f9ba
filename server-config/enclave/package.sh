#!/bin/sh
# Builds the WAR of the enclave image. Maven checks each plugin, library and pom against
# checksums.sha256 before it uses the file, and refuses a file that is not listed.
#
#   package.sh [record]
#
# record  writes that list from the files that the build uses; pin.sh passes it
set -eu

case ${1:-check} in
  check) record=false ;;
  record) record=true ;;
  *)
    echo "usage: package.sh [record]" >&2
    exit 2
    ;;
esac
cd "$(dirname "$0")/../.."

# Other versions download other files, and old ones would ignore the options below.
versions=$(mvn --batch-mode --version)
if ! echo "$versions" | grep -Eq 'Apache Maven 3\.10\.' ||
  ! echo "$versions" | grep -q 'Java version: 25'; then
  echo "package.sh: the image needs Maven 3.10 on Java 25, but found:" >&2
  echo "$versions" >&2
  echo "Run 'server-config/enclave/pin.sh images' again, or pass a BUILD_IMAGE with those versions." >&2
  exit 1
fi

checksums=$PWD/server-config/enclave
if $record; then
  checksums=$(mktemp -d)
  trap 'rm -rf "$checksums"' EXIT
fi

source=aether.trustedChecksumsSource.summaryFile
check=aether.artifactResolver.postProcessor.trustedChecksums
mvn --batch-mode --no-transfer-progress -P '!tests' -Dmaven.test.skip=true -Dsolidity.skip=true \
  -D$source=true -D$source.originAware=false "-D$source.basedir=$checksums" \
  -D$check=true -D$check.checksumAlgorithms=SHA-256 -D$check.failIfMissing=true \
  -D$check.record=$record package

if $record; then
  LC_ALL=C sort -k 2 "$checksums/checksums.sha256" > server-config/enclave/checksums.sha256
fi
