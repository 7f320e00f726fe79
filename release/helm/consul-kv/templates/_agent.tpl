{{/* What servers and client agents have in common. Arguments: the root context, and "server" or "client". */}}

{{/* The configuration files, as the data of a ConfigMap. The agent reads them in the order of their names. */}}
{{- define "consul-kv.config" -}}
{{- $root := first . }}
{{- $role := last . }}
{{- $values := $root.Values }}
{{- $name := include "consul-kv.name" $root }}
{{- $extra := (get $values $role).extraConfig | default dict }}
{{- $managed := list "bind_addr" "bootstrap" "bootstrap_expect" "client_addr" "data_dir" "datacenter" "domain" "node_name" "ports" "secure" "secure_join" "server" }}
{{- range keys $extra }}
{{- if has (lower .) $managed }}
{{- fail (printf "%s.extraConfig.%s is managed by the chart: remove it, and see values.yaml for what you can set" $role .) }}
{{- end }}
{{- end }}
{{- /* Any majority can bootstrap the cluster, and no two can. The number is the same for three and five servers, so
scaling between them restarts none. */}}
{{- $replicas := int $values.server.replicas }}
{{- $expect := min $replicas (max 3 (add1 (div $replicas 2))) | int -}}
00-chart.hcl: |
  datacenter  = {{ quote $values.datacenter }}
  domain      = {{ quote $values.domain }}
  client_addr = "0.0.0.0"
  {{- if $values.secure.enabled }}
  secure      = true
  secure_join = "/consul/secrets/join-{{ $role }}.json"
  {{- end }}
  {{- /* One name for each server: a server retries every entry until it has reached it. The name of the whole Service
  would count as reached when DNS knows only the first pod. */}}
  retry_join = [
    {{- range until $expect }}
    "{{ $name }}-server-{{ . }}.{{ $name }}-server",
    {{- end }}
  ]
  retry_interval = "5s"
  telemetry {
    prometheus_retention_time = "60s"
    disable_hostname          = true
  }
  {{- if eq $role "server" }}
  server           = true
  bootstrap_expect = {{ $expect }}
  {{- else }}
  {{- /* The name of a deleted pod never returns. */}}
  advertise_reconnect_timeout = "1h"
  {{- if $values.secure.enabled }}
  auto_encrypt { dns_san = ["{{ $name }}-client", "{{ $name }}-client.{{ $root.Release.Namespace }}.svc"] }
  {{- end }}
  {{- end }}
10-extra.json: | {{- toPrettyJson $extra | nindent 2 }}
{{- end }}

{{/* The pod template. */}}
{{- define "consul-kv.agentPod" -}}
{{- $root := first . }}
{{- $role := last . }}
{{- $isServer := eq $role "server" }}
{{- $agent := get $root.Values $role }}
{{- $scheme := include "consul-kv.scheme" $root }}
{{- $api := printf "port: %s, scheme: %s" $scheme (upper $scheme) }}
{{- $selector := dict "matchLabels" (include "consul-kv.selector" . | fromYaml) }}
{{- $checksum := dict "checksum/config" (include "consul-kv.config" . | sha256sum) }}
{{- $affinity := deepCopy ($agent.affinity | default dict) }}
{{- if and $isServer (not $affinity.podAntiAffinity) }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector }}
{{- if eq $agent.antiAffinity "required" }}
{{- $_ := set $affinity "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term)) }}
{{- else if eq $agent.antiAffinity "preferred" }}
{{- $weighted := dict "weight" 100 "podAffinityTerm" $term }}
{{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list $weighted)) }}
{{- end }}
{{- end -}}
metadata:
  labels: {{- include "consul-kv.podLabels" (list $root $role $agent.podLabels) | nindent 4 }}
  annotations: {{- merge $checksum ($agent.podAnnotations | default dict) | toYaml | nindent 4 }}
spec:
  {{- include "consul-kv.podDefaults" $root | nindent 2 }}
  terminationGracePeriodSeconds: 60
  {{- range $key, $value := pick $agent "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations" }}
  {{- with $value }}
  {{ $key }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  {{- with $affinity }}
  affinity: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $agent.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- range . }}
    - {{- set (deepCopy .) "labelSelector" (.labelSelector | default $selector) | toYaml | nindent 6 }}
    {{- end }}
  {{- end }}
  containers:
    - name: consul
      {{- include "consul-kv.containerDefaults" $root | nindent 6 }}
      args:
        - agent
        - -config-dir=/consul/config
        - -data-dir=/consul/data
        - -node=$(POD_NAME)
        - -bind=$(POD_IP)
      env:
        - name: POD_NAME
          valueFrom: { fieldRef: { fieldPath: metadata.name } }
        - name: POD_IP
          valueFrom: { fieldRef: { fieldPath: status.podIP } }
        {{- with $agent.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        {{- if $isServer }}
        - { name: server, containerPort: 8300 }
        {{- end }}
        - { name: gossip, containerPort: 8301 }
        - { name: {{ $scheme }}, containerPort: {{ include "consul-kv.apiPort" $root }} }
        - { name: dns, containerPort: 8600, protocol: UDP }
      {{- with $agent.resources }}
      resources: {{- toYaml . | nindent 8 }}
      {{- end }}
      # Ten minutes for a server to load a large state, and for a client agent to reach a server.
      startupProbe:
        httpGet: { path: {{ ternary "/v1/agent/version" "/v1/status/leader" $isServer }}, {{ $api }} }
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 300
      # Independent of other agents, because a restart does not bring back a majority.
      livenessProbe:
        httpGet: { path: /v1/agent/version, {{ $api }} }
        periodSeconds: 10
        timeoutSeconds: 10
        failureThreshold: 6
      # A server must be a voter with all acknowledged writes; the threshold outlasts an election. A client agent stays
      # ready during an outage, in which it can still serve from its cache.
      readinessProbe:
        httpGet: { path: {{ ternary "/v1/agent/ready" "/v1/agent/version" $isServer }}, {{ $api }} }
        periodSeconds: 3
        timeoutSeconds: 3
        failureThreshold: 4
      # The agent continues to respond while the nodes remove it from the Service.
      lifecycle:
        preStop:
          sleep: { seconds: 5 }
      volumeMounts:
        - { name: data, mountPath: /consul/data }
        - { name: config, mountPath: /consul/config, readOnly: true }
        {{- if $root.Values.secure.enabled }}
        - { name: secrets, mountPath: /consul/secrets, readOnly: true }
        {{- end }}
        - { name: tmp, mountPath: /tmp }
        {{- with $agent.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    {{- if not $isServer }}
    - { name: data, emptyDir: {} }
    {{- end }}
    - name: config
      projected:
        defaultMode: 0440
        sources:
          - configMap: { name: {{ include "consul-kv.name" $root }}-{{ $role }} }
          {{- range $agent.extraConfigSecrets }}
          - secret: { name: {{ quote . }} }
          {{- end }}
    {{- if $root.Values.secure.enabled }}
    - name: secrets
      projected:
        defaultMode: 0440
        sources:
          - secret:
              name: {{ include "consul-kv.secretName" $root | quote }}
              items: [{ key: join-{{ $role }}.json, path: join-{{ $role }}.json }]
    {{- end }}
    - { name: tmp, emptyDir: {} }
    {{- with $agent.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
