# Choose the size, and a storageClassName whose disks do not fail together with the nodes', before you
# create the claim. In a directory of "nova-kms init-kubernetes", edit only the copy in "permanent".
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: nova-kms-backups
  namespace: nova-kms
  annotations:
    nova-kms/keep: "true"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false,Replace=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    # With "force: true", Flux would delete a claim whose class or size it can't change.
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 20Gi
