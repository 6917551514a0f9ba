#!/bin/sh
# Builds the images of docs/guide/kubernetes.md from the files that a release archive has.
#
#   images.sh VERSION
set -eu

base=localhost/nova-kms-kubernetes-java:25
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The base takes minutes to make, and is kept for the next run.
if ! podman image exists "$base-jre"; then
  debootstrap --variant=minbase --include=openjdk-25-jdk-headless,ca-certificates trixie "$work/system"
  tar -C "$work/system" --exclude='*.deb' -c . | podman import - "$base-jdk"
  chroot "$work/system" dpkg --purge openjdk-25-jdk-headless
  tar -C "$work/system" --exclude='*.deb' -c . | podman import - "$base-jre"
fi

mkdir -p "$work/archive/server"
cp -RL server-config target/bin target/lib target/nova-kms.war "$work/archive"
cp target/server/payara-micro.jar "$work/archive/server"
cd "$work/archive"

build() {
  buildah bud --isolation=chroot --format=docker --pull=never --build-arg "JAVA_IMAGE=$base" --build-arg FILES=. \
    -f "server-config/docker/Dockerfile.$1" -t "registry.example.com/kms/$2" .
}

build payara-micro "nova-kms:$1-payara-micro"
build command "nova-kms-command:$1"
podman tag "registry.example.com/kms/nova-kms-command:$1" registry.example.com/shop
