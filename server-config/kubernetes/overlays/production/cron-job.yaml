# The job gets the provider's URL and the proxy, and none of the nodes' other secret settings.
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
                - name: HTTPS_PROXY
                  valueFrom:
                    secretKeyRef: {name: nova-kms-secrets, key: HTTPS_PROXY, optional: true}
                - name: HTTP_PROXY
                  valueFrom:
                    secretKeyRef: {name: nova-kms-secrets, key: HTTP_PROXY, optional: true}
                - name: NO_PROXY
                  valueFrom:
                    secretKeyRef: {name: nova-kms-secrets, key: NO_PROXY, optional: true}
                - name: https_proxy
                  valueFrom:
                    secretKeyRef: {name: nova-kms-secrets, key: https_proxy, optional: true}
                - name: http_proxy
                  valueFrom:
                    secretKeyRef: {name: nova-kms-secrets, key: http_proxy, optional: true}
                - name: no_proxy
                  valueFrom:
                    secretKeyRef: {name: nova-kms-secrets, key: no_proxy, optional: true}
