#!/bin/sh
# Replaces the pods that do not run the StatefulSet's newest revision, one at a time. Run it after
# `kubectl apply`, and after a change of a Secret. It can be interrupted and run again.
#
# A pod that provably holds neither the master secret nor data, as after a first start with a
# mistyped setting, is replaced at once. Every other pod waits until all the others are ready.
#
# Usage: update.sh [NAMESPACE]
#
# WAIT_SECONDS (default 600) limits each wait. kubectl's current context selects the cluster.
# CHECK_SECRETS=no ignores Secrets, for a user who may not read them or patch the StatefulSet.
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

# Succeeds only on evidence that the pod $1 holds nothing. A pod that does not answer may hold
# everything, and its volumes keep a journal when its container restarts.
is_empty() {
  container='.status.containerStatuses[?(@.name=="node")]'
  fields="{.status.phase},{$container.restartCount},{$container.state.waiting.reason}"
  fields="$fields,{.status.startTime},{.status.conditions[?(@.type==\"Ready\")].lastTransitionTime}"
  facts=$(kube get pod "$1" -o "jsonpath=$fields") || return 1
  IFS=, read -r phase restarts waiting started unready_since <<END
$facts
END
  # The node's container has never run.
  if [ "$phase" = Pending ] && { [ -z "$started" ] || [ "$restarts,${waiting:+waits}" = 0,waits ]; }; then
    return 0
  fi
  # The node has run once, and has never had the secret, without which it reads and takes no data.
  status=$(kube get --raw "/api/v1/namespaces/$namespace/pods/https:$1:8443/proxy/status" 2>/dev/null) || status=
  case $status in
    *'"master_secret_initialized":'*)
      [ "$restarts" = 0 ] && echo "$status" | grep -q '"master_secret_initialized":false' &&
        echo "$status" | grep -q '"served":null'
      return
      ;;
  esac
  # The pod has never been ready, and the node refuses to start with its settings.
  [ -n "$started" ] && [ "$unready_since" = "$started" ] &&
    kube logs "$1" --container node 2>/dev/null | grep -Eq 'the configuration has (one fault|[0-9]+ faults):'
}

# Reads the StatefulSet and its pods. Sets `outdated` to the next pod to replace, `blocker` to the
# reason why that must wait, and `down` to all outdated pods that are not ready. Each is empty if
# there is none.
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
  down=$(echo "$pods" | awk -F, -v revision="$revision" '
    $1 != "" && $2 != revision && $3 != "True" && $4 == "" { printf "%s ", $1 }')
  serving=$(echo "$pods" | awk -F, '$3 == "True" && $4 == "" { n++ } END { print n + 0 }')
  needed=$replicas
  if [ -n "$outdated" ] && ! echo "$pods" | grep -q "^$outdated,[^,]*,True,"; then
    needed=$((replicas - 1))
  fi

  blocker=
  if [ "$generation" != "$observed" ] || [ -z "$revision" ]; then
    blocker='Kubernetes has not processed the latest change'
    down=
  elif [ -n "$outdated" ] && [ "$replicas" -lt 2 ]; then
    blocker="$outdated is the only pod, and may be the last holder of the master secret or of data"
  elif [ "$serving" -lt "$needed" ]; then
    blocker="only $serving of $replicas pods are ready"
    [ -z "$down" ] || blocker="$blocker, and ${down}may hold the master secret or data"
  elif [ "${available:-0}" -lt "$needed" ]; then
    blocker='a pod has not been ready for minReadySeconds yet'
  fi
}

# Unlike a deletion, an eviction is refused if the disruption budget has no room at that moment.
evict() {
  printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s"}}' "$1" |
    kube create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" -f - >/dev/null
}

# Deletes the pods that hold nothing; fails if there is none. The disruption budget would refuse to
# evict them while too few pods are ready.
replace_empty_pods() {
  replaced=
  for pod in $down; do
    if is_empty "$pod" && kube delete pod "$pod" --wait=false >/dev/null; then
      echo "Replacing $pod, which holds neither the master secret nor data."
      replaced=yes
    fi
  done
  [ -n "$replaced" ]
}

# Pods read their environment only at their start, and a changed Secret makes no new revision. So this
# notes the Secrets' versions in the pods' template. A hash of their content could reveal a password.
note_secret_versions() {
  fields='{..secretRef.name} {..secretKeyRef.name} {..secret.secretName} {..secret.name}'
  names=$(kube get statefulset nova-kms -o "jsonpath=$fields") || return 1
  versions=
  for name in $(echo "$names" | tr ' ' '\n' | LC_ALL=C sort -u); do
    version=$(kube get secret "$name" --ignore-not-found -o 'jsonpath={.metadata.resourceVersion}') || return 1
    versions="${versions:+$versions,}$name=${version:-absent}"
  done
  kube patch statefulset nova-kms --field-manager=nova-kms-update --type=merge --patch \
    '{"spec":{"template":{"metadata":{"annotations":{"nova-kms/secret-versions":"'"$versions"'"}}}}}' >/dev/null
}

# Completes the deletion of pruned settings, which a finalizer has kept for the former pods.
release_former_settings() {
  pruned=$(kube get configmaps -o 'jsonpath={.items[?(@.metadata.deletionTimestamp)].metadata.name}') || return 1
  used=$(kube get statefulset nova-kms -o 'jsonpath={..configMapRef.name}') || return 1
  used="$used $(kube get pods -l app.kubernetes.io/name=nova-kms -o 'jsonpath={..configMapRef.name}')" || return 1
  for name in $(echo "$pruned" | tr ' ' '\n' | grep '^nova-kms-settings'); do
    case " $used " in *" $name "*) continue ;; esac
    kube patch configmap "$name" --patch \
      "{\"metadata\":{\"\$deleteFromPrimitiveList/finalizers\":[\"nova-kms/keep\"]}}" >/dev/null || return 1
  done
}

secrets=checked
[ "${CHECK_SECRETS:-yes}" = no ] || note_secret_versions || secrets=unknown

waited=0
while :; do
  look
  if [ -n "$blocker" ]; then
    if replace_empty_pods; then
      blocker=
      waited=0
    fi
  elif [ -z "$outdated" ]; then
    echo "All $replicas pods are ready and run revision $revision."
    release_former_settings || echo 'Pruned settings, if any, remain. Removing them needs list and patch on configmaps.' >&2
    [ "$secrets" = checked ] || fail "the pods may still use former Secrets. The check needs get on \
secrets and patch on statefulsets. If no Secret has changed, set CHECK_SECRETS=no"
    exit 0
  elif evict "$outdated"; then
    echo "Replacing $outdated."
    waited=0
  else
    blocker="the eviction of $outdated was refused"
  fi
  if [ -n "$blocker" ] && [ "$waited" -ge "$wait_seconds" ]; then
    fail "$blocker, so no further pod was replaced. Check the nodes' status, and run this again"
  fi
  sleep "$step_seconds"
  waited=$((waited + step_seconds))
done
