# Three servers. The section "Kubernetes" of docs/guides/install.md describes the secrets that they need.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: consul

images:
  - name: consul-kv
    newName: consul-kv # the name of the image in your registry
    newTag: VERSION

resources:
  - namespace.yaml
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml

# The name of the ConfigMap ends with a hash of the file, so a change starts a rolling update.
configMapGenerator:
  - name: consul-server
    files:
      - server.hcl

labels:
  - pairs:
      app.kubernetes.io/name: consul
