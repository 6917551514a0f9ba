# shellcheck shell=bash
# A directory of init-kubernetes whose operator chose the claim's class and size, and then added gitops.

export KMS_OWNER_PASSWORD='only for this trial' KMS_CUSTODIAN_PASSWORD='only for this trial'
export XDG_CACHE_HOME="$PWD/../cache" NODE_URL=http://127.0.0.1:8545 KMS_APP_ID=1
export NOVA_APP_REGISTRY_ADDRESS=0x1111111111111111111111111111111111111111
export KMS_REGISTRY_ADDRESS=0x2222222222222222222222222222222222222222

claim() {
  kubectl -n nova-kms get pvc nova-kms-backups \
    -o 'jsonpath={.metadata.uid}{.metadata.deletionTimestamp} {.spec.storageClassName} {.spec.resources.requests.storage}'
}

anvil --silent &
eventually curl -s --noproxy '*' -o /dev/null "$NODE_URL"
for name in anna ben; do nova-kms custodian new-key "$name" "$name.pem"; done > custodians.txt
nova-kms init-kubernetes kms --images registry.example.com/kms --custodians custodians.txt --threshold 2 \
  --set NODE_URL=http://chain.example:8545
sed -i 's/20Gi/50Gi/; s/^spec:/&\n  storageClassName: offsite/' kms/permanent/volume-claim.yaml
kubectl create -f kms/permanent
chosen=$(claim)

echo "without gitops, $(kubectl apply -k kms -o name | grep -c persistentvolumeclaim/) claims are listed"
echo 'components: [manifests/components/gitops]' >> kms/kustomization.yaml
echo "with gitops, $(kubectl apply -k kms -o name | grep -c persistentvolumeclaim/) claim is listed"
KUBECTL_APPLYSET=true kubectl -n nova-kms apply -k kms --prune --applyset=kms
kubectl apply -k kms --server-side --force-conflicts
[ "$(claim)" = "$chosen" ]
echo "the claim is unchanged: ${chosen#* }"
