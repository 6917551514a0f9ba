# A journal for each node: add "../../components/journal" to an overlay's components, after
# plain-server if you use that. For an existing installation, see docs/reference/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: stateful-set.yaml
