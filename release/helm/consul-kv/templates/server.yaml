{{- $name := include "consul-kv.name" . }}
{{- $servers := list . "server" }}
{{- $replicas := int .Values.server.replicas }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-server" $name) }}
{{- if le (mul 2 $replicas) (int .spec.replicas) }}
{{- fail (printf "server.replicas: %d of %d servers are no majority, so the cluster would stop. See \"Change the number of servers\" in docs/guides/kubernetes.md" $replicas (int .spec.replicas)) }}
{{- end }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "consul-kv.metadata" (list . "-server" "server" dict) | nindent 2 }}
data: {{- include "consul-kv.config" $servers | nindent 2 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "consul-kv.metadata" (list . "-server" "server" dict) | nindent 2 }}
spec:
  replicas: {{ $replicas }}
  serviceName: {{ $name }}-server
  # No server is ready without a majority, so none may wait for another to start. Updates still replace one at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "consul-kv.selector" $servers | nindent 6 }}
  template: {{- include "consul-kv.agentPod" $servers | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.server.storage.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.server.storage.size }} }
---
# Gives each server a DNS name.
apiVersion: v1
kind: Service
metadata: {{- include "consul-kv.metadata" (list . "-server" "server" dict) | nindent 2 }}
spec:
  clusterIP: None
  # Servers become ready only after they have found each other by these names.
  publishNotReadyAddresses: true
  selector: {{- include "consul-kv.selector" $servers | nindent 4 }}
  ports:
    - { name: server, port: 8300 }
    - { name: gossip, port: 8301 }
    - { name: {{ include "consul-kv.scheme" . }}, port: {{ include "consul-kv.apiPort" . }} }
---
# The API and DNS of the servers that are ready.
apiVersion: v1
kind: Service
metadata: {{- include "consul-kv.metadata" (list . "" "api" dict) | nindent 2 }}
spec:
  selector: {{- include "consul-kv.selector" $servers | nindent 4 }}
  ports: {{- include "consul-kv.servicePorts" . | nindent 4 }}
{{- if .Values.server.disruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "consul-kv.metadata" (list . "-server" "server" dict) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "consul-kv.selector" $servers | nindent 6 }}
{{- end }}
