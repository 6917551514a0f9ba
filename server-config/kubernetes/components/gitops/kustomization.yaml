# For Argo CD, Flux and other tools that delete the objects which a kustomization no longer lists.
# Add it as the last component. It lists the objects that unmanaged-data leaves out, and keeps the
# settings of running pods.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      annotationSelector: config.kubernetes.io/local-config=true,kustomize.toolkit.fluxcd.io/prune=disabled
    patch: |
      - op: remove
        path: /metadata/annotations/config.kubernetes.io~1local-config
  # An overlay's configMapGenerator drops the finalizer that the base sets.
  - target:
      kind: ConfigMap
      name: nova-kms-settings
    patch: |
      - op: add
        path: /metadata/finalizers
        value: [nova-kms/keep]
