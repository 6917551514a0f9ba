# shellcheck shell=bash
# What a reader of the Kubernetes page does by hand, and checks of what the page promises.

export KMS_OWNER_PASSWORD='only for this trial' KMS_CUSTODIAN_PASSWORD='only for this trial'
export RPC_URL="http://$GATEWAY:8545" XDG_CACHE_HOME="$PWD/../cache"
export NOVA_KMS_CLIENT_CLUSTER_KEY=none
export FINDINGS_OF_ANVIL=owner_key_public,few_providers,provider_without_tls,no_confirmations

# Prints the members' wallets, or that of the pod $1.
wallets() { nova-kms cluster status | awk -v "url=//${1:-nova-kms}" '/^0x/ && index($2, url) { print $1 }'; }

all_show() { [ "$(nova-kms cluster status | grep -c "^0x.*$1")" = 3 ]; }

ids() { kubectl -n nova-kms get "$1" -o 'jsonpath={range .items[*]}{.metadata.uid}{.metadata.deletionTimestamp} {end}'; }

set_token() {
  sed -i "/KMS_METRICS_TOKEN/d; /^  NODE_URL/a\\  KMS_METRICS_TOKEN: $1-0123456789abcdef0123456789abcdef" kms/permanent/secrets.yaml
}

remove_proxy() { sed -i "/_PROXY:/d; s|^  NODE_URL.*|  NODE_URL: $RPC_URL|" kms/permanent/secrets.yaml; }

no_lookup_of_a_member_went_upstream() { ! grep -s nova-kms ../cluster/upstream-queries; }

# Prints each node's HTTP status for the token that set_token made of $1.
try_token() {
  local n name address
  printf '%s token:' "$1"
  for n in 0 1 2; do
    name=nova-kms-$n.nova-kms.svc.cluster.local
    address=$(kubectl -n nova-kms get service "nova-kms-$n" -o 'jsonpath={.spec.clusterIP}')
    curl -s -m 60 --noproxy '*' -o /dev/null -w ' %{http_code}' --cacert kms/ca.pem --resolve "$name:443:$address" \
      -H "Authorization: Bearer $1-0123456789abcdef0123456789abcdef" "https://$name/prometheus"
  done
  echo
}

# The first run of update.sh replaces all pods in any case. Later runs depend on this annotation.
template_follows_the_secret() {
  local version
  version=$(kubectl -n nova-kms get secret nova-kms-secrets -o 'jsonpath={.metadata.resourceVersion}')
  kubectl -n nova-kms get statefulset nova-kms -o 'jsonpath={.spec.template.metadata.annotations}' |
    grep "nova-kms-secrets=$version,nova-kms-tls=[0-9]"
}

# Applies, as a dry run, an overlay of an earlier release that patches the claim.
apply_overlay() {
  mkdir -p earlier
  cat > earlier/kustomization.yaml << END
resources: [../kms/manifests/overlays/$1]
components: [../kms/manifests/components/plain-server, ../kms/manifests/components/backup]
patches:
  - patch: '{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "nova-kms-backups", "namespace": "nova-kms", "labels": {"a": "b"}}}'
END
  kubectl apply -k earlier --dry-run=server -o name > ../listed
  echo "$1 lists $(grep -cE '^(namespace|persistentvolumeclaim)/' ../listed) objects with data"
}

check_earlier_overlays() {
  local server
  for server in payara-micro payara-server wildfly; do apply_overlay "$server"; done
}

# Gives the job a wallet with geth's standard scrypt parameters, which need 256 MiB.
use_geth_wallet() {
  kubectl -n nova-kms create secret generic nova-kms-backup --dry-run=client -o yaml \
    --from-file="key=$GETH_WALLET" --from-literal="password=$KMS_OWNER_PASSWORD" | kubectl replace -f -
}
