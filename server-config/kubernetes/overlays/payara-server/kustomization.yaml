apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
patches:
  - path: stateful-set.yaml
# Where the image of docker/Dockerfile.payara-server is.
images:
  - name: nova-kms
    newTag: 3.0.0-payara-server
