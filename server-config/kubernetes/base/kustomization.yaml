# What the nodes have in common on every server. Not applied by itself: see ../overlays.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: nova-kms
resources:
  - namespace.yaml
  - service-account.yaml
  - services.yaml
  - stateful-set.yaml
  - disruption-budget.yaml
  - network-policy.yaml
# A change of a setting changes the map's name, so that ../update.sh replaces the pods.
configMapGenerator:
  - name: nova-kms-settings
    envs:
      - settings.env
