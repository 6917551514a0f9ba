# Create it with "kubectl apply -f". The annotation local-config keeps it out of "kubectl apply -k"
# and "kubectl delete -k". Argo CD and Flux need components/gitops.
# Choose a storage class whose disks do not fail together with the nodes'.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: nova-kms-backups
  namespace: nova-kms
  annotations:
    config.kubernetes.io/local-config: "true"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      storage: 20Gi
