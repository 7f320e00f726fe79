# shellcheck shell=sh
# Defines the two kinds of the Prometheus Operator that the chart creates, without their schemas.
for kind in ServiceMonitor PrometheusRule; do
  plural=$(echo "${kind}s" | tr '[:upper:]' '[:lower:]')
  kubectl apply -f - <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: $plural.monitoring.coreos.com }
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: { plural: $plural, kind: $kind }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
END
  kubectl wait --for=condition=Established "customresourcedefinition/$plural.monitoring.coreos.com"
done
