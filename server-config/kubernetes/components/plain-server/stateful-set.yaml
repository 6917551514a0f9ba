# The keys of each node are in a file on a volume of its own; who loses it has another identity.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nova-kms
spec:
  template:
    spec:
      containers:
        - name: node
          env:
            - name: IN_ENCLAVE
              value: "false"
            - name: KMS_KEYSTORE_FILE
              value: /var/lib/nova-kms-keys/nova-kms.p12
          volumeMounts:
            - name: keys
              mountPath: /var/lib/nova-kms-keys
  volumeClaimTemplates:
    - metadata:
        name: keys
      spec:
        accessModes:
          - ReadWriteOncePod
        resources:
          requests:
            # Existing installations can't change this. XFS needs 300Mi: add components/journal.
            storage: 16Mi
