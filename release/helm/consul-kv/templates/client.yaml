{{- if .Values.client.enabled }}
{{- $clients := list . "client" -}}
apiVersion: apps/v1
kind: DaemonSet
metadata: {{- include "consul-kv.metadata" (list . "-client" "client" dict) | nindent 2 }}
spec:
  updateStrategy:
    type: RollingUpdate
    {{- if .Values.client.dataHostPath }}
    # Only one agent at a time can use the data directory.
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
    {{- else }}
    # The new agent of a node is ready before the old one stops.
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
    {{- end }}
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
  ports: {{- include "consul-kv.apiServicePort" . | nindent 4 }}
    {{- with include "consul-kv.dnsPort" $clients }}
    {{- include "consul-kv.dnsServicePorts" . | nindent 4 }}
    {{- end }}
{{- end }}
