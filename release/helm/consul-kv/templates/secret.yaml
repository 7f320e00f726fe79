{{- /*
The files of "consul secure init", and the token for Prometheus.

A server copies its join file to its volume at the first start. A server with a new volume, a client agent and
Prometheus all need those same secrets later. So an upgrade takes them from the installed Secret, which outlives the
release as the volumes do. Without access to the cluster, as in "helm template", every lookup is empty, which does not
show that there are no secrets yet. So the chart generates none then.
*/}}
{{- $name := include "consul-kv.secretName" . }}
{{- $installed := (lookup "v1" "Secret" .Release.Namespace $name).data }}
{{- $claim := printf "data-%s-server-0" (include "consul-kv.name" .) }}
{{- $hasVolume := lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim }}

{{- if not .Values.secure.enabled }}
  {{- if .Values.secure.existingSecret }}
    {{- fail "secure.existingSecret needs secure.enabled=true" }}
  {{- else if or .Values.secure.extraDnsNames .Values.secure.extraIpAddresses }}
    {{- fail "secure.extraDnsNames and secure.extraIpAddresses need secure.enabled=true" }}
  {{- else if and $installed $hasVolume }}
    {{- fail (printf "secure.enabled cannot be turned off for the data in the volume %s. Install a new release instead" $claim) }}
  {{- end }}

{{- else if .Values.secure.existingSecret }}
  {{- if and $hasVolume (not $installed) }}
    {{- fail (printf "secure.existingSecret: the Secret %s does not exist, so no server could start. Create it first" $name) }}
  {{- end }}
  {{- $keys := list "join-server.json" }}
  {{- if .Values.client.enabled }}
    {{- $keys = append $keys "join-client.json" }}
  {{- end }}
  {{- if .Values.monitoring.serviceMonitor.enabled }}
    {{- $keys = concat $keys (list "ca.pem" "management.token" "metrics.token") }}
  {{- end }}
  {{- range $keys }}
    {{- if and $installed (not (hasKey $installed .)) }}
      {{- fail (printf "secure.existingSecret: the Secret %s needs the key %s. See \"Use your own secrets\" in docs/guides/kubernetes.md" $name .) }}
    {{- end }}
  {{- end }}

{{- else }}
  {{- if not $installed }}
    {{- /* A cluster returns a list even if it has no items. Helm needs this permission for its own records. */}}
    {{- if not (lookup "v1" "Secret" .Release.Namespace "") }}
      {{- fail "this rendering cannot read the cluster, so it would generate different secrets every time. With \"helm template\" or Argo CD, set secure.existingSecret: see \"Use your own secrets\" in docs/guides/kubernetes.md. To preview an installation, use --dry-run=server" }}
    {{- end }}
  {{- end }}
  {{- if and $hasVolume (not $installed) }}
    {{- fail (printf "the volume %s exists, but the Secret %s does not, and new secrets would not match its data. Restore the Secret, set secure.existingSecret, or set secure.enabled=false if the volume was created that way" $claim $name) }}
  {{- end -}}
apiVersion: v1
kind: Secret
metadata: {{- include "consul-kv.metadata" (list . "-secrets" "server" dict) | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true
  {{- if $installed }}
data: {{- toYaml $installed | nindent 2 }}
  {{- else }}
    {{- $ca := genCAWithKey (printf "Consul Agent CA %s" uuidv4) 3650 (genPrivateKey "ecdsa") }}
    {{- $management := uuidv4 }}
    {{- $client := dict "ca.pem" $ca.Cert "gossip.key" (randBytes 32) "agent.token" uuidv4 "cluster.hcl" "# The chart configures the datacenter and the servers." }}
    {{- $server := merge (dict "ca-key.pem" $ca.Key "management.token" $management "server.token" uuidv4) $client }}
data:
  ca.pem: {{ b64enc $ca.Cert | quote }}
  join-client.json: {{ toPrettyJson $client | b64enc | quote }}
  join-server.json: {{ toPrettyJson $server | b64enc | quote }}
  management.token: {{ b64enc $management | quote }}
  metrics.token: {{ uuidv4 | b64enc | quote }}
  {{- end }}
{{- end }}
