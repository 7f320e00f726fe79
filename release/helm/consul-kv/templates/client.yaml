{{- if .Values.client.enabled }}
{{- $clients := list . "client" -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "consul-kv.metadata" (list . "-client" "client" dict) | nindent 2 }}
data: {{- include "consul-kv.config" $clients | nindent 2 }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {{- include "consul-kv.metadata" (list . "-client" "client" dict) | nindent 2 }}
spec:
  # The new agent of a node is ready before the old one stops.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: {{- include "consul-kv.selector" $clients | nindent 6 }}
  template: {{- include "consul-kv.agentPod" $clients | nindent 4 }}
---
# The agent on the caller's node. Unlike a host port, this is allowed by the restricted Pod Security Standard.
apiVersion: v1
kind: Service
metadata: {{- include "consul-kv.metadata" (list . "-client" "client" dict) | nindent 2 }}
spec:
  internalTrafficPolicy: Local
  selector: {{- include "consul-kv.selector" $clients | nindent 4 }}
  ports: {{- include "consul-kv.servicePorts" . | nindent 4 }}
{{- end }}
