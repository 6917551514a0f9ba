# Deleting it deletes all keys, journals and backups. It must stay in the base, or a tool that prunes
# would delete it. See deletion-policy.yaml.
apiVersion: v1
kind: Namespace
metadata:
  name: nova-kms
  labels:
    pod-security.kubernetes.io/enforce: restricted
  annotations:
    nova-kms/keep: "true"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
