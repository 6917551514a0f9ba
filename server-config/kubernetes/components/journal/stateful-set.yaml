# Each node keeps its values on a volume of its own. The storage class must honor fsync.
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
            - name: KMS_DATA_DIR
              value: /var/lib/nova-kms-data
          volumeMounts:
            - name: data
              mountPath: /var/lib/nova-kms-data
  # Kustomize replaces this list as a whole, so it repeats the claim of plain-server, in a size that
  # XFS can format. Without plain-server, you can delete the claim "keys".
  volumeClaimTemplates:
    - metadata:
        name: keys
      spec:
        accessModes:
          - ReadWriteOncePod
        resources:
          requests:
            storage: 1Gi
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOncePod
        resources:
          requests:
            storage: 4Gi
