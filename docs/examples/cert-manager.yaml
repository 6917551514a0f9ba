# A certificate that cert-manager renews. The format is JKS because it lets you choose the alias, and
# Java opens it wherever a PKCS#12 file is configured.
#
# Remove tls.p12 from the Secret nova-kms-tls, and let your overlay combine both Secrets in the volume
# "tls". The kubelet updates the file after a renewal, but not in a subPath mount.
#
#   - name: tls
#     secret: null
#     projected:
#       defaultMode: 288 # 0440
#       sources:
#         - secret: {name: nova-kms-tls}
#         - secret:
#             name: nova-kms-certificate
#             items: [{key: keystore.jks, path: tls.p12}]
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: nova-kms
  namespace: nova-kms
spec:
  secretName: nova-kms-certificate
  issuerRef: {name: my-issuer, kind: ClusterIssuer}
  dnsNames:
    - nova-kms.nova-kms.svc.cluster.local
    - "*.nova-kms.svc.cluster.local"
  keystores:
    jks:
      create: true
      alias: nova-kms
      passwordSecretRef: {name: nova-kms-tls, key: TLS_KEYSTORE_PASSWORD}
