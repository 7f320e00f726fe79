{{/* What servers and client agents have in common. Arguments: the root context, and "server" or "client". */}}

{{/* The ports in extraConfig, as JSON. */}}
{{- define "consul-kv.extraPorts" -}}
{{- $role := last . }}
{{- $ports := dict }}
{{- range $block, $settings := (get (first .).Values $role).extraConfig }}
{{- if and (eq (lower $block) "ports") (not (kindIs "invalid" $settings)) }}
{{- if not (kindIs "map" $settings) }}
{{- fail (printf "%s.extraConfig.%s must be a map, such as {dns: -1}" $role $block) }}
{{- end }}
{{- range $key, $port := $settings }}
{{- $_ := set $ports (lower $key) $port }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $ports }}
{{- end }}

{{/* The agent's DNS port; empty if DNS is off. */}}
{{- define "consul-kv.dnsPort" -}}
{{- $port := include "consul-kv.extraPorts" . | fromJson | dig "dns" 8600 | int }}
{{- if gt $port 0 }}{{ $port }}{{ end }}
{{- end }}

{{/* The names of a Service in the cluster's DNS, as JSON. Arguments: the root context, and the name of the Service. */}}
{{- define "consul-kv.serviceNames" -}}
{{- $root := first . }}
{{- $short := printf "%s.%s" (last .) $root.Release.Namespace }}
{{- list (last .) $short (printf "%s.svc" $short) (printf "%s.svc.%s" $short $root.Values.clusterDomain) | toJson }}
{{- end }}

{{/*
The configuration files, as annotations of a pod. So each revision of the pod template has its own configuration: an
upgrade cannot change that of a pod that it has not replaced, and a rollback restores it.

Arguments: the root context, the role, and whether this is for validation.yaml, whose agent must not find the cluster.
*/}}
{{- define "consul-kv.config" -}}
{{- $root := first . }}
{{- $role := index . 1 }}
{{- $isTrial := last . }}
{{- $values := $root.Values }}
{{- $name := include "consul-kv.name" $root }}
{{- $extra := (get $values $role).extraConfig | default dict }}
{{- $keys := keys $extra }}
{{- range include "consul-kv.extraPorts" (initial .) | fromJson | keys }}
{{- $keys = append $keys (print "ports." .) }}
{{- end }}
{{- $managed := list "bind_addr" "bootstrap" "bootstrap_expect" "client_addr" "data_dir" "datacenter" "domain" "node_name" "secure" "secure_join" "server" }}
{{- $managed = concat $managed (list "ports.server" "ports.serf_lan" (include "consul-kv.scheme" $root | print "ports.")) }}
{{- range $keys }}
{{- if has (lower .) $managed }}
{{- fail (printf "%s.extraConfig.%s is managed by the chart: remove it, and see values.yaml for what you can set" $role .) }}
{{- end }}
{{- end }}
{{- /* Any majority can bootstrap the cluster, and no two can. The number is the same for three and five servers, so
scaling between them restarts none. */}}
{{- $replicas := int $values.server.replicas }}
{{- $expect := min $replicas (max 3 (add1 (div $replicas 2))) | int -}}
consul-kv/00-chart.hcl: |
  datacenter  = {{ quote $values.datacenter }}
  domain      = {{ quote $values.domain }}
  data_dir    = "/consul/data"
  client_addr = "0.0.0.0"
  {{- if $values.secure.enabled }}
  secure      = true
  {{- end }}
  {{- if not $isTrial }}
  {{- if $values.secure.enabled }}
  secure_join = "/consul/secrets/join-{{ $role }}.json"
  {{- end }}
  {{- /* One name for each server: a server retries every entry until it has reached it. The name of the whole Service
  would count as reached when DNS knows only the first pod. */}}
  retry_join = [
    {{- range until $expect }}
    "{{ $name }}-server-{{ . }}.{{ $name }}-server",
    {{- end }}
  ]
  {{- end }}
  retry_interval = "5s"
  telemetry {
    prometheus_retention_time = "60s"
    disable_hostname          = true
  }
  {{- if eq $role "server" }}
  server           = true
  {{- /* Without a leader, the trial saves no snapshot that could replace a real one. */}}
  bootstrap_expect = {{ ternary 3 $expect $isTrial }}
  {{- if $values.agentless.enabled }}
  agentless { enabled = true }
  {{- end }}
  {{- if $values.secure.enabled }}
  {{- $names := include "consul-kv.serviceNames" (list $root $name) | fromJsonArray }}
  {{- range include "consul-kv.serviceNames" (list $root (print $name "-server")) | fromJsonArray }}
  {{- $names = concat $names (list . (print "*." .)) }}
  {{- end }}
  {{- if $values.ingress.enabled }}
  {{- $names = concat $names ($values.ingress.hosts | default list) }}
  {{- end }}
  secure_dns_san   = {{ concat $names ($values.secure.extraDnsNames | default list) | uniq | toJson }}
  secure_ip_san    = {{ $values.secure.extraIpAddresses | default list | toJson }}
  {{- end }}
  {{- if $values.backup.enabled }}
  snapshot_agent {
    snapshot { interval = {{ quote $values.backup.interval }}, retain = {{ int $values.backup.retain }} }
    {{- if $values.backup.existingClaim }}
    local_storage { path = "/consul/backups/{{ $name }}" }
    {{- end }}
  }
  {{- end }}
  {{- else }}
  {{- /* The name of a deleted pod or node may never return. */}}
  advertise_reconnect_timeout = "1h"
  {{- if $values.client.gracefulRestart }}
  {{- if not $values.client.dataHostPath }}
  {{- fail "client.gracefulRestart needs client.dataHostPath, in which the next pod finds the agent's services" }}
  {{- end }}
  graceful_restart_on_terminate = true
  {{- end }}
  {{- if $values.secure.enabled }}
  auto_encrypt { dns_san = {{ include "consul-kv.serviceNames" (list $root (print $name "-client")) }} }
  {{- end }}
  {{- end }}
consul-kv/10-extra.json: | {{- toPrettyJson $extra | nindent 2 }}
{{- end }}

{{/* The environment and the mounts of an agent's container, without its secrets. */}}
{{- define "consul-kv.agentEnv" -}}
- name: POD_NAME
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- name: POD_IP
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
{{- with (get (first .).Values (last .)).extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "consul-kv.agentMounts" -}}
{{- $values := (first .).Values -}}
- { name: data, mountPath: /consul/data }
- { name: config, mountPath: /consul/config, readOnly: true }
- { name: tmp, mountPath: /tmp }
{{- if and (eq (last .) "server") $values.backup.existingClaim }}
- { name: consul-backups, mountPath: /consul/backups }
{{- end }}
{{- with (get $values (last .)).extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The volumes of those mounts, except for the data. */}}
{{- define "consul-kv.agentVolumes" -}}
{{- $values := (first .).Values }}
{{- $agent := get $values (last .) -}}
- name: config
  projected:
    defaultMode: 0440
    sources:
      - downwardAPI:
          items:
            {{- range list "00-chart.hcl" "10-extra.json" }}
            - { path: {{ . }}, fieldRef: { fieldPath: "metadata.annotations['consul-kv/{{ . }}']" } }
            {{- end }}
      {{- range $agent.extraConfigSecrets }}
      - secret: { name: {{ quote . }} }
      {{- end }}
- { name: tmp, emptyDir: {} }
{{- if and (eq (last .) "server") $values.backup.existingClaim }}
- { name: consul-backups, persistentVolumeClaim: { claimName: {{ quote $values.backup.existingClaim }} } }
{{- end }}
{{- with $agent.extraVolumes }}
{{ toYaml . }}
{{- end }}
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
{{- $config := include "consul-kv.config" (append . false) | fromYaml }}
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
  annotations: {{- merge $config ($agent.podAnnotations | default dict) | toYaml | nindent 4 }}
spec:
  {{- include "consul-kv.podDefaults" $root | nindent 2 }}
  terminationGracePeriodSeconds: {{ add 55 $agent.drainSeconds }}
  {{- include "consul-kv.nonEmpty" (pick $agent "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations") | nindent 2 }}
  {{- with $affinity }}
  affinity: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $agent.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- range . }}
    - {{- set (deepCopy .) "labelSelector" (.labelSelector | default $selector) | toYaml | nindent 6 }}
    {{- end }}
  {{- end }}
  {{- if $isServer }}
  # Before each start of a pod, the kubelet opens all files of the volume to fsGroup, so that they survive a change of
  # the user. This closes those of the present user again.
  initContainers:
    - name: protect-data
      {{- include "consul-kv.containerDefaults" $root | nindent 6 }}
      command:
        - sh
        - -c
        - |
          for file in /consul/data/* /consul/backups/{{ include "consul-kv.name" $root }}; do
            [ ! -O "$file" ] || chmod go= "$file" || true # the agent logs a warning if the Raft log stays open
          done
      {{- with $agent.resources }}
      resources: {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - { name: data, mountPath: /consul/data }
        {{- if $root.Values.backup.existingClaim }}
        - { name: consul-backups, mountPath: /consul/backups }
        {{- end }}
  {{- else if $agent.dataHostPath }}
  {{- $user := ($root.Values.podSecurityContext | default dict).runAsUser }}
  {{- if kindIs "invalid" $user }}
  {{- fail "client.dataHostPath needs podSecurityContext.runAsUser, who becomes the owner of the directory" }}
  {{- end }}
  # The kubelet creates the directory for root, and does not apply fsGroup to it.
  initContainers:
    - name: own-data
      {{- include "consul-kv.image" $root | nindent 6 }}
      command: [sh, -c, "chown -R {{ int $user }} /consul/data && chmod 700 /consul/data"]
      securityContext:
        runAsUser: 0
        runAsNonRoot: false
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL], add: [CHOWN, DAC_OVERRIDE, FOWNER] }
      {{- with $agent.resources }}
      resources: {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - { name: data, mountPath: /consul/data }
  {{- end }}
  containers:
    - name: consul
      {{- include "consul-kv.containerDefaults" $root | nindent 6 }}
      args:
        - agent
        - -config-dir=/consul/config
        - -data-dir=/consul/data
        - -node=$({{ if $agent.dataHostPath }}NODE_NAME{{ else }}POD_NAME{{ end }})
        - -bind=$(POD_IP)
      env:
        {{- if $agent.dataHostPath }}
        - name: NODE_NAME
          valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
        {{- end }}
        {{- include "consul-kv.agentEnv" . | nindent 8 }}
      ports:
        {{- if $isServer }}
        - { name: server, containerPort: 8300 }
        {{- end }}
        - { name: gossip, containerPort: 8301 }
        - { name: {{ $scheme }}, containerPort: {{ include "consul-kv.apiPort" $root }} }
        {{- with include "consul-kv.dnsPort" . }}
        - { name: dns, containerPort: {{ . }}, protocol: UDP }
        {{- end }}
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
      # The agent continues to respond while the nodes and load balancers remove it from the Service.
      lifecycle:
        preStop:
          sleep: { seconds: {{ int $agent.drainSeconds }} }
      volumeMounts:
        {{- include "consul-kv.agentMounts" . | nindent 8 }}
        {{- if $root.Values.secure.enabled }}
        - { name: secrets, mountPath: /consul/secrets, readOnly: true }
        {{- end }}
  volumes:
    {{- if $agent.dataHostPath }}
    - name: data
      hostPath:
        path: {{ list $agent.dataHostPath $root.Release.Namespace (include "consul-kv.name" $root) | join "/" | clean | quote }}
        type: DirectoryOrCreate
    {{- else if not $isServer }}
    - { name: data, emptyDir: {} }
    {{- end }}
    {{- include "consul-kv.agentVolumes" . | nindent 4 }}
    {{- if $root.Values.secure.enabled }}
    - name: secrets
      projected:
        defaultMode: 0440
        sources:
          - secret:
              name: {{ include "consul-kv.secretName" $root | quote }}
              items: [{ key: join-{{ $role }}.json, path: join-{{ $role }}.json }]
    {{- end }}
{{- end }}
