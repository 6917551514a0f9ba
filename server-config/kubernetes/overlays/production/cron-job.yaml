# The job gets the provider's URL, and none of the nodes' other secret settings.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: nova-kms-backup
spec:
  jobTemplate:
    spec:
      template:
        spec:
          containers:
            - name: backup
              env:
                - name: NODE_URL
                  valueFrom:
                    secretKeyRef:
                      name: nova-kms-secrets
                      key: NODE_URL
