# In: HTTPS, from apps and peers. The management port of WildFly is for the kubelet, which no policy
# keeps away from the pods of its own machine. Out: names, and HTTPS to peers and the chain; a chain at
# another port needs a line of its own.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nova-kms
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: nova-kms
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - ports:
        - port: https
          protocol: TCP
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    # A policy applies to the port of the pod behind a Service, and OpenShift's DNS pods listen on 5353.
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: openshift-dns
      ports:
        - port: 5353
          protocol: UDP
        - port: 5353
          protocol: TCP
    - ports:
        - port: 443
          protocol: TCP
        - port: 8443
          protocol: TCP
