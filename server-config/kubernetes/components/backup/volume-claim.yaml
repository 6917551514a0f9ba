# Choose a storage class whose disks do not fail together with the nodes'.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: nova-kms-backups
  namespace: nova-kms
  annotations:
    nova-kms/keep: "true"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 20Gi
