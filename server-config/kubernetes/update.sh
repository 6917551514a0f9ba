#!/bin/sh
# Replaces the pods that do not run the StatefulSet's newest revision, one at a time. Run it after
# `kubectl apply`. It can be interrupted and run again.
#
# Usage: update.sh [NAMESPACE]
#
# WAIT_SECONDS (default 600) limits each wait. kubectl's current context selects the cluster.
set -eu

namespace=${1:-nova-kms}
wait_seconds=${WAIT_SECONDS:-600}
step_seconds=5

fail() {
  echo "update.sh: $1" >&2
  exit 1
}

case $namespace in -*) fail 'usage: update.sh [NAMESPACE]' ;; esac
case $wait_seconds in '' | *[!0-9]*) fail 'WAIT_SECONDS must be a whole number' ;; esac

kube() {
  kubectl --namespace "$namespace" --request-timeout=30s "$@"
}

# Reads the StatefulSet and its pods. Sets `outdated` to the next pod to replace, and `blocker` to
# the reason why that must wait. Either is empty if there is none.
look() {
  fields='{.metadata.generation},{.status.observedGeneration},{.spec.replicas}'
  fields="$fields,{.status.availableReplicas},{.status.updateRevision}"
  state=$(kube get statefulset nova-kms -o "jsonpath=$fields")
  IFS=, read -r generation observed replicas available revision <<END
$state
END
  fields='{.metadata.name},{.metadata.labels.controller-revision-hash}'
  fields="$fields,{.status.conditions[?(@.type==\"Ready\")].status},{.metadata.deletionTimestamp}"
  pods=$(kube get pods -l app.kubernetes.io/name=nova-kms \
    -o "jsonpath={range .items[*]}$fields{\"\\n\"}{end}")

  # A pod that is down goes first, because replacing it costs no further node.
  outdated=$(echo "$pods" | awk -F, -v revision="$revision" '
    $1 != "" && $2 != revision && $4 == "" { if ($3 != "True") down = $1; else up = $1 }
    END { print (down != "" ? down : up) }')
  serving=$(echo "$pods" | awk -F, '$3 == "True" && $4 == "" { n++ } END { print n + 0 }')
  needed=$replicas
  if [ -n "$outdated" ] && ! echo "$pods" | grep -q "^$outdated,[^,]*,True,"; then
    needed=$((replicas - 1))
  fi

  blocker=
  if [ "$generation" != "$observed" ] || [ -z "$revision" ]; then
    blocker='Kubernetes has not processed the latest change'
  elif [ "$serving" -lt "$needed" ]; then
    blocker="only $serving of $replicas pods are ready"
  elif [ "${available:-0}" -lt "$needed" ]; then
    blocker='a pod has not been ready for minReadySeconds yet'
  fi
}

# Unlike a deletion, an eviction is refused if the disruption budget has no room at that moment.
evict() {
  printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s"}}' "$1" |
    kube create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" -f - >/dev/null
}

waited=0
while :; do
  look
  if [ -z "$blocker" ]; then
    if [ -z "$outdated" ]; then
      echo "All $replicas pods are ready and run revision $revision."
      exit 0
    elif evict "$outdated"; then
      echo "Replacing $outdated."
      waited=0
    else
      blocker="the eviction of $outdated was refused"
    fi
  fi
  if [ -n "$blocker" ] && [ "$waited" -ge "$wait_seconds" ]; then
    fail "$blocker, so no further pod was replaced. Check the nodes' status, and run this again"
  fi
  sleep "$step_seconds"
  waited=$((waited + step_seconds))
done
