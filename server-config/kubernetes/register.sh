#!/bin/sh
# Waits until the pods have started, registers those that are new, and funds them. Transactions are
# signed on this machine, with the key in NOVA_KMS_KEY_FILE. It can be interrupted and run again.
#
# Usage: register.sh ETHER [OPTION...]
#
# ETHER is the amount for `nova-kms registry fund all`. Options such as --yes go to `registry
# register` and `registry fund`. NAMESPACE defaults to nova-kms, and WAIT_SECONDS, which limits each
# wait, to 600. docs/guide/kubernetes.md has the variables that nova-kms needs.
set -eu
# shellcheck source=common.sh
. "$(dirname "$0")/common.sh"

case ${1:-} in -h | --help) usage 0 ;; '' | *[!0-9.]*) usage 2 >&2 ;; esac
ether=$1
shift

replicas=$(kube get statefulset nova-kms -o 'jsonpath={.spec.replicas}')
[ "$replicas" -gt 0 ] || fail 'the StatefulSet has no replicas'
settings=$(kube get statefulset nova-kms -o 'jsonpath={..env[?(@.name=="NODE_DOMAIN")].valueFrom.configMapKeyRef.name}')
domain=$(kube get configmap "$settings" -o 'jsonpath={.data.NODE_DOMAIN}')
pods=$(seq -f 'nova-kms-%g' 0 $((replicas - 1)))

# A member counts in every majority, so none is registered before all run.
for pod in $pods; do
  echo "Waiting for $pod to start." >&2
  await "pod/$pod" '.status.containerStatuses[?(@.name=="node")].started' true >/dev/null
done
for pod in $pods; do
  nova-kms registry register --node "https://$pod.$domain" --if-new "$@"
done
nova-kms registry fund all "$ether" "$@"
