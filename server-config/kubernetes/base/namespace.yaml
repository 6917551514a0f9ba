# Create it with "kubectl apply -f". Deleting it deletes all keys, journals and backups, so the
# annotation local-config keeps it out of "kubectl apply -k" and "kubectl delete -k".
# Argo CD and Flux need components/gitops.
apiVersion: v1
kind: Namespace
metadata:
  name: nova-kms
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations:
    config.kubernetes.io/local-config: "true"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
