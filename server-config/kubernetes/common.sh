# shellcheck shell=sh
# Functions for register.sh and backup.sh.

namespace=${NAMESPACE:-nova-kms}
wait_seconds=${WAIT_SECONDS:-600}

fail() {
  echo "${0##*/}: $1" >&2
  exit 1
}

case $wait_seconds in '' | *[!0-9]*) fail 'WAIT_SECONDS must be a whole number' ;; esac

# Prints the comment at the top of the script, and exits with the status $1.
usage() {
  sed -n '2,/^set /s/^# \{0,1\}//p' "$0"
  exit "$1"
}

kube() {
  kubectl --namespace "$namespace" --request-timeout=30s "$@"
}

# Waits until the field $2 of the object $1 matches the regular expression $3, and prints the field.
await() {
  deadline=$(($(date +%s) + wait_seconds))
  until kube get "$1" --ignore-not-found -o "jsonpath={$2}" | grep -E "$3"; do
    [ "$(date +%s)" -lt "$deadline" ] ||
      fail "gave up on $1 after $wait_seconds seconds. See: kubectl -n $namespace describe $1"
    sleep 3
  done
}
