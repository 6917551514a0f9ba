#!/bin/sh
# Updates the pinned inputs of the enclave. Run it in a clone, review the changes, and commit them.
#
#   pin.sh [images] [capsule] [jars]
#
# images   writes the current digests of the two images below into the Dockerfile; needs Docker
# capsule  writes the checksum of the installed capsule-cli, and the current digests of the images from
#          which it takes the runtime and the kernel, into capsule.env; needs Docker
# jars     writes the checksums of all files that Maven downloads; needs Maven 3.10 on JDK 25
#
# Without an argument, it does all three.
set -eu

base_image=debian:trixie-slim
build_image=maven:3.10-eclipse-temurin-25
cd "$(dirname "$0")/../.."
enclave='server-config/enclave'

fail() {
  echo "pin.sh: $1" >&2
  exit 1
}

# set_value FILE NAME VALUE
set_value() {
  text=$(sed "s|^$2=.*|$2=$3|" "$1")
  printf '%s\n' "$text" > "$1"
}

# Prints the image $1 with its current digest.
with_digest() {
  # Without json, buildx prints a table for every format that starts with .Manifest.
  digest=$(docker buildx imagetools inspect --format '{{json .Manifest.Digest}}' "$1" | tr -d '"')
  echo "$digest" | grep -qx 'sha256:[0-9a-f]\{64\}' || fail "Docker gave no digest for $1"
  echo "$1@$digest"
}

pin_images() {
  base=$(with_digest $base_image)
  build=$(with_digest $build_image)
  set_value $enclave/Dockerfile 'ARG BASE_IMAGE' "$base"
  set_value $enclave/Dockerfile 'ARG BUILD_IMAGE' "$build"
}

# Prints the image that the output of capsule-cli build names as the source $1, with its current digest.
capsule_source() {
  name=$(echo "$trial" | sed -n "/\"$1\": {/,/}/s/.*\"Name\": \"\([^\"]*\)\".*/\1/p")
  [ -n "$name" ] || fail "capsule-cli build did not name its source $1; use capsule-cli 1.8.1"
  with_digest "$name"
}

pin_capsule() {
  cli=$(command -v capsule-cli) || fail "capsule-cli is not on the PATH; install it"
  # The names of its images are compiled into capsule-cli, and only a build prints them.
  manifest=$(mktemp)
  trap 'rm -f "$manifest"' EXIT
  printf 'version: v1\nname: trial\ntarget: nova-kms-trial:latest\nsources:\n  app: %s\n' $base_image > "$manifest"
  trial=$(capsule-cli build -f "$manifest")
  docker rmi nova-kms-trial:latest > /dev/null
  runtime=$(capsule_source CapsuleRuntime)
  kernel=$(capsule_source NitroCLI)
  checksum=$(sha256sum < "$cli")
  set_value $enclave/capsule.env CAPSULE_CLI_VERSION "$(capsule-cli --version | cut -d ' ' -f 2)"
  set_value $enclave/capsule.env CAPSULE_CLI_SHA256 "${checksum%% *}"
  set_value $enclave/capsule.env CAPSULE_RUNTIME_IMAGE "$runtime"
  set_value $enclave/capsule.env NITRO_CLI_IMAGE "$kernel"
}

pin_jars() {
  sh $enclave/package.sh record
  server=$(sha256sum < target/server/payara-micro.jar)
  for file in $enclave/Dockerfile server-config/docker/Dockerfile.payara-micro; do
    set_value "$file" 'ARG PAYARA_MICRO_SHA256' "${server%% *}"
  done
}

[ $# -gt 0 ] || set -- images capsule jars
for part; do
  case $part in
    images | capsule | jars) ;;
    *)
      echo "usage: pin.sh [images] [capsule] [jars]" >&2
      exit 2
      ;;
  esac
done
for part; do
  "pin_$part"
done
