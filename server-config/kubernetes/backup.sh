#!/bin/sh
# Runs the backup job now, and copies the backups and the custody file from its volume to DIR.
#
# Usage: backup.sh [--copy-only] DIR
#
# --copy-only makes no new backup, and needs no node. The script deletes nothing in DIR, and keeps a
# file that it replaces as NAME.former-TIME. NAMESPACE defaults to nova-kms, and WAIT_SECONDS, which
# limits each wait, to 600.
set -eu
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

copy_only=
[ "${1:-}" != --copy-only ] || { copy_only=yes && shift; }
case $#,${1:-} in 1,-h | 1,--help) usage 0 ;; 1,[!-]*) ;; *) usage 2 >&2 ;; esac
directory=$1
now=$(date -u +%Y%m%d%H%M%S)
reader=nova-kms-copy-$now

make_backup() {
  job=nova-kms-backup-$now
  kube create job "$job" --from=cronjob/nova-kms-backup >&2
  outcome=$(await "job/$job" '.status.conditions[?(@.status=="True")].type' 'Complete|Failed')
  kube logs "job/$job" >&2 || :
  case $outcome in *Failed*) fail "job/$job failed. To copy the earlier backups, use --copy-only" ;; esac
}

# Starts a pod with the job's image, user and volumes, which ends by itself after two hours. The
# CronJob must not own it, or it would count as a successful backup.
start_reader() {
  template=$(kube create job "$reader" --from=cronjob/nova-kms-backup --dry-run=client -o json)
  printf '%s\n' "$template" | kube patch --local -f - -o json --type=json --patch '[
    {"op": "add", "path": "/metadata/ownerReferences", "value": []},
    {"op": "add", "path": "/spec/ttlSecondsAfterFinished", "value": 0},
    {"op": "add", "path": "/spec/template/spec/terminationGracePeriodSeconds", "value": 1},
    {"op": "add", "path": "/spec/template/spec/containers/0/command", "value": ["sleep", "7200"]}
  ]' | kube create -f - >/dev/null
  await "job/$reader" .status.ready 1 >/dev/null
}

in_reader() {
  kubectl --namespace "$namespace" exec "job/$reader" --container backup -- "$@" </dev/null
}

# Succeeds if the file $1 has the checksum and size $2.
matches() {
  [ -f "$1" ] && [ "$(cksum <"$1")" = "$2" ]
}

# Copies the file $1, which has the checksum and size $2. A broken connection can shorten it silently.
copy() {
  case $1 in .* | *[!A-Za-z0-9._-]*) echo "Skipped a file whose name the job does not use." >&2 && return ;; esac
  ! matches "$directory/$1" "$2" || return 0
  in_reader cat "/backups/$1" >"$part"
  matches "$part" "$2" || fail "$1 did not arrive whole. Run this again with --copy-only"
  [ ! -e "$directory/$1" ] || cp -p "$directory/$1" "$directory/$1.former-$now"
  mv "$part" "$directory/$1"
  echo "Copied $directory/$1."
}

umask 077
mkdir -p "$directory"
part=$(mktemp "$directory/.copy.XXXXXX")
trap 'rm -f "$part"; kube delete job "$reader" --ignore-not-found --wait=false >/dev/null' EXIT
trap 'exit 1' HUP INT TERM

[ -n "$copy_only" ] || make_backup
start_reader
files=$(in_reader find /backups -maxdepth 1 -type f ! -name '.*' ! -name '*.part' -exec cksum {} +)
[ -n "$files" ] || fail 'the volume holds no backup'
while read -r sum size file; do
  copy "${file#/backups/}" "$sum $size"
done <<END
$files
END
echo "$directory has every backup of the volume."
