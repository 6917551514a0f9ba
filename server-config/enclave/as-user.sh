#!/bin/sh
# Runs a command as the unprivileged user 10001, and gives that user the working directory and the
# journal. The image does not use USER for this, because not every version of Capsule honours it, and
# a journal that an earlier image wrote belongs to root. Capsule's mount admits only root, so a
# node with a journal on it stays root.
set -eu

[ "$(id -u)" = 0 ] || exec "$@"
user=10001

become_user() {
  exec setpriv --reuid=$user --regid=$user --clear-groups --no-new-privs --inh-caps=-all "$@"
}

# The build accepts only an absolute path, or the word none.
if printenv KMS_DATA_DIR | grep -q '^/'; then
  mkdir -p "$KMS_DATA_DIR"
  # shellcheck disable=SC2016 # The inner shell expands its own argument.
  if ! chown -R $user:$user "$KMS_DATA_DIR" ||
    ! (become_user sh -c 'probe=$(mktemp -p "$1") && rm "$probe"' sh "$KMS_DATA_DIR"); then
    echo "as-user.sh: only root can write to $KMS_DATA_DIR, so the node runs as root to keep its journal." \
      "This is expected on Capsule's mount, which always belongs to root. Only a node with" \
      "KMS_DATA_DIR=none runs unprivileged there: see docs/guide/enclave.md" >&2
    exec "$@"
  fi
fi
chown $user:$user .
become_user "$@"
