#!/bin/sh
# Updates the pinned inputs of the enclave image. Run it in a clone, review the changes, and commit them.
#
#   pin.sh [images | jars]
#
# images  writes the current digests of the two images below into the Dockerfile; needs Docker
# jars    writes the checksums of Payara Micro and of the WAR's libraries; needs Maven on JDK 25
#
# Without an argument, it does both.
set -eu

base_image=docker.io/library/debian:trixie-slim
build_image=docker.io/library/maven:3.9-eclipse-temurin-25
cd "$(dirname "$0")/../.."

# set_argument FILE NAME VALUE
set_argument() {
  text=$(sed "s|^ARG $2=.*|ARG $2=$3|" "$1")
  printf '%s\n' "$text" > "$1"
}

# pin_image NAME IMAGE
pin_image() {
  # Without json, buildx prints a table for every format that starts with .Manifest.
  digest=$(docker buildx imagetools inspect --format '{{json .Manifest.Digest}}' "$2" | tr -d '"')
  echo "$digest" | grep -qx 'sha256:[0-9a-f]\{64\}' || {
    echo "pin.sh: Docker gave no digest for $2" >&2
    exit 1
  }
  set_argument server-config/enclave/Dockerfile "$1" "$2@$digest"
}

pin_images() {
  pin_image BASE_IMAGE $base_image
  pin_image BUILD_IMAGE $build_image
}

pin_jars() {
  mvn --batch-mode --version | grep -q 'Java version: 25' || {
    echo "pin.sh: the image is built on Java 25; set JAVA_HOME to a JDK 25" >&2
    exit 1
  }
  mvn --batch-mode --quiet -Dmaven.test.skip=true -Dsolidity.skip=true -Dspotless.check.skip=true package
  server=$(sha256sum < target/server/payara-micro.jar)
  for file in enclave/Dockerfile docker/Dockerfile.payara-micro; do
    set_argument "server-config/$file" PAYARA_MICRO_SHA256 "${server%% *}"
  done
  # The WAR's own copies have an added index. Those in target/lib are the published files.
  sums=$(unzip -Z1 target/nova-kms.war 'WEB-INF/lib/*.jar' | sed 's|.*/||' | LC_ALL=C sort | (cd target/lib && xargs sha256sum))
  printf '%s\n' "$sums" > server-config/enclave/libraries.sha256
}

case ${1:-both} in
  images) pin_images ;;
  jars) pin_jars ;;
  both)
    pin_images
    pin_jars
    ;;
  *)
    echo "usage: pin.sh [images | jars]" >&2
    exit 2
    ;;
esac
