{{- $name := include "consul-kv.name" . }}
{{- $servers := list . "server" }}
{{- $replicas := int .Values.server.replicas }}
{{- $dnsPort := include "consul-kv.dnsPort" $servers }}
{{- if eq (toJson .Values.enabled) "false" }}
{{- fail "enabled=false works only in a parent chart: add \"condition: consul-kv.enabled\" to its dependency" }}
{{- end }}
{{- if and .Values.backup.existingClaim (not .Values.backup.enabled) }}
{{- fail "backup.existingClaim needs backup.enabled=true" }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-server" $name) }}
{{- if le (mul 2 $replicas) (int .spec.replicas) }}
{{- fail (printf "server.replicas: %d of %d servers are no majority, so the cluster would stop. See \"Change the number of servers\" in docs/guides/kubernetes.md" $replicas (int .spec.replicas)) }}
{{- end }}
{{- $config := dig "spec" "template" "metadata" "annotations" "consul-kv/00-chart.hcl" "" . }}
{{- range $key, $value := pick $.Values "datacenter" "domain" }}
{{- $line := regexFind (printf "(?m)^%s += .*$" $key) $config }}
{{- if and $line (not (hasSuffix (quote $value) $line)) }}
{{- fail (printf "%s cannot change from %s, because the servers' certificates contain it. Install a new release instead" $key (regexFind "\".*" $line)) }}
{{- end }}
{{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "consul-kv.metadata" (list . "-server" "server" dict) | nindent 2 }}
spec:
  replicas: {{ $replicas }}
  serviceName: {{ $name }}-server
  # No server is ready without a majority, so none may wait for another to start. Updates still replace one at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: { partition: {{ int .Values.server.updatePartition }} }
  # The nodes and load balancers add a server to the Service before the next one leaves it.
  minReadySeconds: {{ int .Values.server.drainSeconds }}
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
# The API of the servers that are ready.
{{- $service := .Values.service }}
{{- if and $service.loadBalancerSourceRanges (ne $service.type "LoadBalancer") }}
{{- fail "service.loadBalancerSourceRanges needs service.type=LoadBalancer" }}
{{- end }}
apiVersion: v1
kind: Service
metadata: {{- include "consul-kv.metadata" (list . "" "api" dict) | nindent 2 }}
  {{- include "consul-kv.nonEmpty" (pick $service "annotations") | nindent 2 }}
spec:
  {{- include "consul-kv.nonEmpty" (pick $service "type" "loadBalancerSourceRanges") | nindent 2 }}
  selector: {{- include "consul-kv.selector" $servers | nindent 4 }}
  ports: {{- include "consul-kv.apiServicePort" . | nindent 4 }}
    {{- /* DNS queries carry no token, so they stay inside the cluster. */}}
    {{- if and $dnsPort (eq $service.type "ClusterIP") }}
    {{- include "consul-kv.dnsServicePorts" $dnsPort | nindent 4 }}
    {{- end }}
{{- if $dnsPort }}
---
# The DNS interface of the servers that are ready. CoreDNS forwards to the address of this Service.
apiVersion: v1
kind: Service
metadata: {{- include "consul-kv.metadata" (list . "-dns" "dns" dict) | nindent 2 }}
spec:
  {{- with $service.dnsClusterIP }}
  clusterIP: {{ quote . }}
  {{- end }}
  selector: {{- include "consul-kv.selector" $servers | nindent 4 }}
  ports: {{- include "consul-kv.dnsServicePorts" $dnsPort | nindent 4 }}
{{- end }}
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
