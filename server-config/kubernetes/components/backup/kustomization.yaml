# Nightly backups (docs/guide/backups.md): add "components: [../../components/backup]" to an overlay.
# Build docker/Dockerfile.command, add the job's wallet to KMS_BACKUP_OPERATORS in settings.env, and
# give the job its key:
#
#   kubectl -n nova-kms create secret generic nova-kms-backup \
#     --from-file=key=backup.json --from-file=password=password
#
# KMS_BACKUP_MAX_AGE_DAYS in settings.env sets the job's --max-age-days.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
namespace: nova-kms
resources:
  - volume-claim.yaml
  - cron-job.yaml
