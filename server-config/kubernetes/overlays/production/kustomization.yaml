# Three nodes on Payara Micro, outside enclaves, with volumes for keys and journals, and nightly backups.
# "nova-kms init-kubernetes" adds your settings, Secrets and images: see docs/guide/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: nova-kms
resources:
  - ../payara-micro
components:
  - ../../components/plain-server
  - ../../components/journal
  - ../../components/backup
  - ../../components/unmanaged-data
configMapGenerator:
  - name: nova-kms-settings
    behavior: replace
    envs:
      - settings.env
patches:
  - path: stateful-set.yaml
  - path: cron-job.yaml
