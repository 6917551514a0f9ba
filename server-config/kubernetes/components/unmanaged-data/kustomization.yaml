# Leaves the namespace, the backups' claim and their policy out of "kubectl apply -k" and "kubectl
# delete -k". Add it after the component backup, and create the first two with "kubectl apply -f".
# A tool that prunes deletes them if it has applied them before, unless the component gitops follows.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      annotationSelector: nova-kms/keep=true
    patch: |
      - op: add
        path: /metadata/annotations/config.kubernetes.io~1local-config
        value: "true"
  # "kubectl delete -k" would wait for the finalizer.
  - target:
      kind: ConfigMap
      name: nova-kms-settings
    patch: |
      kind: ConfigMap
      metadata:
        name: nova-kms-settings
        finalizers: null
