# Refuses to delete the namespace and the backups' claim. It needs Kubernetes 1.30 or newer.
# docs/reference/kubernetes.md says how to leave it out, and how to uninstall.
# No policy can protect another, so a finalizer keeps both objects in force after "kubectl delete -k".
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: nova-kms-keep-data
  finalizers:
    - nova-kms/keep
  annotations:
    nova-kms/keep: "true"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [namespaces, persistentvolumeclaims]
  validations:
    # The claim also counts by its name. If it was created with another size or storage class,
    # Kubernetes refuses the update that would annotate it.
    - expression: >-
        has(oldObject.metadata.annotations) && 'nova-kms/keep' in oldObject.metadata.annotations
        ? oldObject.metadata.annotations['nova-kms/keep'] == 'false'
        : request.resource.resource == 'namespaces' || oldObject.metadata.name != 'nova-kms-backups'
      reason: Forbidden
      message: It holds keys or backups of Nova KMS. To delete them, first annotate it with nova-kms/keep=false
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: nova-kms-keep-data
  finalizers:
    - nova-kms/keep
  annotations:
    nova-kms/keep: "true"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  policyName: nova-kms-keep-data
  validationActions: [Deny]
