{{- $policy := .Values.networkPolicy }}
{{- if $policy.enabled }}
{{- $release := dict "matchLabels" (omit (include "consul-kv.selector" (list . "server") | fromYaml) "app.kubernetes.io/component") }}
{{- $own := list (dict "podSelector" $release) }}
{{- $agents := concat $own ($policy.agentPeers | default list) }}
{{- $dnsPorts := list (include "consul-kv.dnsPort" (list . "server")) }}
{{- if .Values.client.enabled }}
{{- $dnsPorts = append $dnsPorts (include "consul-kv.dnsPort" (list . "client")) }}
{{- end -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "consul-kv.metadata" (list . "" "network-policy" dict) | nindent 2 }}
spec:
  podSelector: {{ toJson $release }}
  policyTypes: [Ingress, Egress]
  ingress:
    # Raft, RPC and gossip.
    - from: {{ toJson $agents }}
      ports:
        - { port: 8300 }
        - { port: 8301 }
        - { port: 8301, protocol: UDP }
        - { port: 8302 }
        - { port: 8302, protocol: UDP }
    - ports:
        - { port: {{ include "consul-kv.apiPort" . }} }
      {{- with $policy.apiFrom }}
      from: {{ concat $own . | toJson }}
      {{- end }}
    {{- range compact $dnsPorts | uniq }}
    - ports:
        - { port: {{ . }} }
        - { port: {{ . }}, protocol: UDP }
      {{- with $policy.dnsFrom }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
  egress:
    {{- with $policy.egress }}
    - to: {{ toJson $agents }}
    # The cluster's DNS, by which the agents find the servers.
    - ports:
        - { port: 53 }
        - { port: 53, protocol: UDP }
    {{- toYaml . | nindent 4 }}
    {{- else }}
    # Health checks can probe any address, also in a namespace that denies egress by default.
    - {}
    {{- end }}
{{- end }}
