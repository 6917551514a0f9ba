# Leaves out base/deletion-policy.yaml, for a tool that prunes and can't create it. Unless an
# administrator applies that file, "kubectl delete -k" then deletes all keys, journals and backups.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      group: admissionregistration.k8s.io
      name: nova-kms-keep-data
    patch: |
      $patch: delete
      kind: ValidatingAdmissionPolicy
      metadata:
        name: nova-kms-keep-data
