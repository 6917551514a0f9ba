# What the nodes have in common on every server. Not applied by itself: see ../overlays.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: nova-kms
resources:
  - namespace.yaml
  - deletion-policy.yaml
  - service-account.yaml
  - services.yaml
  - stateful-set.yaml
  - disruption-budget.yaml
  - network-policy.yaml
# A change of a setting changes the map's name, so that ../update.sh replaces the pods.
configMapGenerator:
  - name: nova-kms-settings
    envs:
      - settings.env
    # Until then, their containers need the former map to restart, so pruning must leave it.
    options:
      annotations:
        argocd.argoproj.io/compare-options: IgnoreExtraneous
        argocd.argoproj.io/sync-options: Prune=false,Delete=false
        kustomize.toolkit.fluxcd.io/prune: disabled
patches:
  # "kubectl apply --prune" ignores those annotations. ../update.sh removes this finalizer.
  - target:
      kind: ConfigMap
      name: nova-kms-settings
    patch: |
      - op: add
        path: /metadata/finalizers
        value: [nova-kms/keep]
