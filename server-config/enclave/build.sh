#!/bin/sh
# Turns the local image nova-kms:enclave into an enclave. It runs capsule-cli build with a pinned
# capsule-cli, runtime and kernel, and prints its output, which has the measurement.
#
#   build.sh [PINS]
#
# PINS  capsule.env beside this script by default, or the enclave-images.env of a release
#
# capsule-cli asks for its images by the tag "latest", and prefers a local image to a download. This
# script therefore moves those two local tags to the pinned images.
set -eu
case ${1:-} in -h | --help) sed -n '2,/^set /s/^# \{0,1\}//p' "$0" && exit ;; esac

[ $# -le 1 ] || {
  echo "usage: build.sh [PINS]" >&2
  exit 2
}
enclave=$(dirname "$0")
pins=${1:-$enclave/capsule.env}

fail() {
  echo "build.sh: $1" >&2
  exit 1
}

# Prints the value of $1 in the pins, which must match the pattern $2. The file is read, not run.
pinned() {
  tr -d '\r' < "$pins" | sed -n "s/^$1=//p" | grep -x -m 1 -e "$2" ||
    fail "$pins has no valid $1; run server-config/enclave/pin.sh capsule, or name a release's enclave-images.env"
}

# Gives the image $1, which is NAME:TAG@DIGEST, its tag, and prints its id.
use_image() {
  tagged=${1%@*}
  exact=${tagged%:*}@${1#*@}
  docker pull --quiet "$exact" > /dev/null && docker tag "$exact" "$tagged" &&
    docker image inspect --format '{{.Id}}' "$exact"
}

# Checks that the output names the id $2 for the source $1.
require_source() {
  echo "$output" | sed -n "/\"$1\": {/,/}/p" | grep -qF "${2#sha256:}" ||
    fail "capsule-cli did not use the expected image as $1, so do not use its result; check 'sources' in capsule.yaml"
}

# Prints the value of $1 in the image's settings.
setting() {
  printf '%s\n' "$settings" | sed -n "s/^$1=//p"
}

# Checks that the manifest has what the image's settings rely on. The Dockerfile's own check is
# repeated, because Docker hides the notes of a step that succeeds.
check_settings() {
  (
    set -f
    IFS='
'
    # shellcheck disable=SC2046 # Each line is one argument.
    env -i "PATH=$PATH" $(printf '%s\n' "$settings" | grep -E '^(NOVA|KMS|NODE|CHAIN)_') sh "$enclave/check-settings.sh"
  )
  if setting NODE_URL | grep -Eq '(127\.0\.0\.1|localhost):18545' &&
    ! sed -n '/^helios_rpc:/,/^[a-z]/p' "$enclave/capsule.yaml" | grep -q '^ *enabled: *true'; then
    fail "NODE_URL lists the light client, but helios_rpc in capsule.yaml is not enabled; list another provider, or enable it"
  fi
  mount=$(setting KMS_DATA_DIR | grep -o '^/mnt/[^/]*') || return 0
  tr -d "\"'\r" < "$enclave/capsule.yaml" | grep -Eq "^[ -]*mount_path: *$mount([/ ]|\$)" ||
    fail "capsule.yaml mounts nothing at $mount, so the journal would be in memory; add that mount, or correct KMS_DATA_DIR"
}

[ -f "$pins" ] || fail "$pins does not exist"
image='[a-z0-9][^ @]*:[^ @/]*@sha256:[0-9a-f]\{64\}'
version=$(pinned CAPSULE_CLI_VERSION '..*')
checksum=$(pinned CAPSULE_CLI_SHA256 '[0-9a-f]\{64\}')
runtime=$(pinned CAPSULE_RUNTIME_IMAGE "$image")
kernel=$(pinned NITRO_CLI_IMAGE "$image")

cli=$(command -v capsule-cli) || fail "capsule-cli is not on the PATH; install version $version"
[ "$(sha256sum < "$cli")" = "$checksum  -" ] ||
  fail "$cli is not the pinned program; install version $version, with the SHA-256 $checksum"

app_id=$(docker image inspect --format '{{.Id}}' nova-kms:enclave) ||
  fail "there is no image nova-kms:enclave; build it first, as docs/guide/enclave.md describes"
settings=$(docker image inspect --format '{{range .Config.Env}}{{println .}}{{end}}' "$app_id")
check_settings
runtime_id=$(use_image "$runtime")
kernel_id=$(use_image "$kernel")
# The manifest's mode is measured, and would otherwise depend on the umask of the checkout.
chmod 644 "$enclave/capsule.yaml"
output=$(capsule-cli build -f "$enclave/capsule.yaml")
require_source App "$app_id"
require_source CapsuleRuntime "$runtime_id"
require_source NitroCLI "$kernel_id"
printf '%s\n' "$output"
