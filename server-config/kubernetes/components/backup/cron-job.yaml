# Downloads a backup and the custody file from the first node that gives a complete backup.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: nova-kms-backup
spec:
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      activeDeadlineSeconds: 7200
      template:
        metadata:
          labels:
            # Not the nodes' label, which the Services select.
            app.kubernetes.io/name: nova-kms-backup
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          # base/stateful-set.yaml explains these two.
          dnsConfig:
            options:
              - name: ndots
                value: "3"
          nodeSelector:
            kubernetes.io/os: linux
            kubernetes.io/arch: amd64
          # On OpenShift, remove the three ids.
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: nova-kms-command
              imagePullPolicy: IfNotPresent
              command:
                - /bin/sh
                - -c
                - |
                  [ -z "$KMS_BACKUP_MAX_AGE_DAYS" ] || set -- --max-age-days "$KMS_BACKUP_MAX_AGE_DAYS"
                  for pod in nova-kms-0 nova-kms-1 nova-kms-2; do
                    nova-kms node backup --node "https://$pod.$NODE_DOMAIN" --download /backups --keep 30 \
                      --custody-file /backups/custody.json "$@" \
                      --key /etc/nova-kms-backup/key --password-file /etc/nova-kms-backup/password && exit 0
                  done
                  exit 1
              # This pod has no sidecars. If the nodes' NODE_URL names one, set another under env.
              envFrom:
                - configMapRef:
                    name: nova-kms-settings
              env:
                # The command remembers the nodes here, for an outage of the chain.
                - name: XDG_CACHE_HOME
                  value: /backups/.cache
              resources:
                requests:
                  cpu: 100m
                  memory: 512Mi
                limits:
                  memory: 512Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop:
                    - ALL
              volumeMounts:
                - name: backups
                  mountPath: /backups
                - name: wallet
                  mountPath: /etc/nova-kms-backup
                  readOnly: true
                - name: authority
                  mountPath: /etc/nova-kms
                  readOnly: true
                - name: tmp
                  mountPath: /tmp
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: nova-kms-backups
            - name: wallet
              secret:
                secretName: nova-kms-backup
                defaultMode: 288
            # Only the authority, and not the nodes' TLS key.
            - name: authority
              secret:
                secretName: nova-kms-tls
                items:
                  - key: ca.pem
                    path: ca.pem
            - name: tmp
              emptyDir: {}
