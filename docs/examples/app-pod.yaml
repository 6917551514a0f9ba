# An app that gets a secret from "nova-kms run": see docs/guide/kubernetes.md.
apiVersion: v1
kind: Pod
metadata:
  name: shop
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  nodeSelector: {kubernetes.io/arch: amd64}
  # Finds the nodes without the upstream DNS.
  dnsConfig:
    options: [{name: ndots, value: "3"}]
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: shop
      # Your image, with Java and the command.
      image: registry.example.com/shop
      command: [nova-kms, run, --wait, --secret, DATABASE_URL, --]
      # Your program.
      args: [sh, -c, 'echo "DATABASE_URL has ${#DATABASE_URL} characters"']
      env:
        - {name: NOVA_KMS_SETTINGS, value: /etc/shop/cluster.env}
        - {name: NOVA_KMS_APP_KEYS, value: /etc/shop}
        - {name: KMS_CA_FILE, value: /etc/shop/ca.pem}
        - {name: XDG_CACHE_HOME, value: /tmp}
      resources:
        limits:
          memory: 512Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
        - {name: kms, mountPath: /etc/shop, readOnly: true}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: kms
      secret:
        secretName: shop-kms
        defaultMode: 288 # 0440
    - name: tmp
      emptyDir: {}
