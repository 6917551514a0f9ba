# For a private registry. Add it after the component backup, and create the Secret:
#
#   kubectl -n nova-kms create secret docker-registry nova-kms-registry --from-file=.dockerconfigjson=FILE
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      kind: StatefulSet
      name: nova-kms
    patch: |
      - op: add
        path: /spec/template/spec/imagePullSecrets
        value: [{name: nova-kms-registry}]
  - target:
      kind: CronJob
      name: nova-kms-backup
    patch: |
      - op: add
        path: /spec/jobTemplate/spec/template/spec/imagePullSecrets
        value: [{name: nova-kms-registry}]
