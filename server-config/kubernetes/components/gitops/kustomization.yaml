# For Argo CD, Flux and other tools that delete the objects which a kustomization no longer lists.
# Add it as the last component. It lists the namespace and the backups' claim, whose annotations tell
# Argo CD and Flux never to delete them. kubectl ignores those: do not run "kubectl delete -k" with it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      annotationSelector: config.kubernetes.io/local-config=true,kustomize.toolkit.fluxcd.io/prune=disabled
    patch: |
      - op: remove
        path: /metadata/annotations/config.kubernetes.io~1local-config
