apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nova-kms
spec:
  template:
    spec:
      securityContext:
        # Otherwise every mount would open the key store and the journal to the group.
        fsGroupChangePolicy: OnRootMismatch
      containers:
        - name: node
          env:
            # Not optional, so that no node creates its keys without a password.
            - name: KMS_KEYSTORE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: nova-kms-secrets
                  key: KMS_KEYSTORE_PASSWORD
