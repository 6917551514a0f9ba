# shellcheck shell=bash
# What a reader of the guide does by hand: waiting, looking things up, and stopping a node.

# Repeats a command until it succeeds, for at most ten minutes.
eventually() {
  local deadline=$((SECONDS + 600))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "gave up on: $*"; return 1; }
    sleep 1
  done
}

# Succeeds if node number $1 is closed for the reason $2.
shows() { curl -s -m 30 --cacert ca/ca.pem "https://localhost:944$1/status" | grep -q "\"reason\" *: *\"$2\""; }

fires() { curl -s -m 30 http://127.0.0.1:9090/api/v1/alerts | grep -o "\"alertname\":\"$1\".*\"state\":\"firing\""; }

wallet_of() { grep -o '0x[0-9a-fA-F]\{40\}' "$1/identity.json" | head -n 1; }

start_node() { nova-kms server "node-$1" --heap 384m >> "node-$1.log" 2>&1 & }

# Stops the job of this shell that runs node number $1.
stop_node() {
  local job
  for job in $(jobs -pr); do
    if tr '\0' ' ' < "/proc/$job/cmdline" | grep -q " server node-$1 "; then
      kill "$job"
      wait "$job" || :
      return
    fi
  done
  echo "node $1 does not run"
  return 1
}
