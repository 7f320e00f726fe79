{{/* The prefix of all names. With more than 45 characters, the StatefulSet could not label its pods. */}}
{{- define "consul-kv.name" -}}
{{- $name := .Values.fullnameOverride | default .Release.Name }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,43}[a-z0-9])?$" $name) }}
{{- fail (printf "%q cannot name a Service: set fullnameOverride to at most 45 lower-case letters, digits and hyphens, starting with a letter" $name) }}
{{- end }}
{{- $name }}
{{- end }}

{{/* Selects the pods of a component. Arguments: the root context, and the component. */}}
{{- define "consul-kv.selector" -}}
app.kubernetes.io/name: consul-kv
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* The labels of a pod. They have no version, so a new chart alone restarts nothing. Arguments: the root context, the
component, and further labels. */}}
{{- define "consul-kv.podLabels" -}}
{{- $selector := include "consul-kv.selector" (initial .) | fromYaml }}
{{- merge $selector (last . | default dict) ((first .).Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{/* The metadata of a resource. Arguments: the root context, the suffix of the name, the component, and further labels. */}}
{{- define "consul-kv.metadata" -}}
{{- $root := first . }}
{{- $labels := include "consul-kv.podLabels" (list $root (index . 2) (last .)) | fromYaml }}
{{- $_ := set $labels "app.kubernetes.io/managed-by" $root.Release.Service }}
{{- $_ := set $labels "app.kubernetes.io/version" $root.Chart.AppVersion }}
{{- $_ := set $labels "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_") }}
{{- /* No selector of the chart depends on these labels, so the user's replace ours. */}}
{{- $labels = mergeOverwrite $labels (last . | default dict) -}}
name: {{ printf "%s%s" (include "consul-kv.name" $root) (index . 1) | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels: {{- toYaml $labels | nindent 2 }}
{{- end }}

{{- define "consul-kv.secretName" -}}
{{ .Values.secure.existingSecret | default (printf "%s-secrets" (include "consul-kv.name" .)) }}
{{- end }}

{{/* The name in the certificate of every server. */}}
{{- define "consul-kv.tlsServerName" -}}
server.{{ .Values.datacenter }}.{{ .Values.domain }}
{{- end }}

{{/* The protocol of the API, which is also the name of its port. */}}
{{- define "consul-kv.scheme" -}}
{{ ternary "https" "http" .Values.secure.enabled }}
{{- end }}

{{- define "consul-kv.apiPort" -}}
{{ ternary 8501 8500 .Values.secure.enabled }}
{{- end }}

{{/* The ports of a Service for applications. The argument of the second is the agent's DNS port. */}}
{{- define "consul-kv.apiServicePort" -}}
- { name: {{ include "consul-kv.scheme" . }}, port: {{ include "consul-kv.apiPort" . }} }
{{- end }}

{{- define "consul-kv.dnsServicePorts" -}}
- { name: dns-udp, port: 53, targetPort: {{ . }}, protocol: UDP }
- { name: dns-tcp, port: 53, targetPort: {{ . }} }
{{- end }}

{{/* The entries of a map that are not empty. */}}
{{- define "consul-kv.nonEmpty" -}}
{{- range $key, $value := . }}
{{- with $value }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The settings of every pod. */}}
{{- define "consul-kv.podDefaults" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- with .Values.podSecurityContext }}
securityContext: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "consul-kv.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{/* The settings of every container that does not run as root. */}}
{{- define "consul-kv.containerDefaults" -}}
{{ include "consul-kv.image" . }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}
