{{- $ingress := .Values.ingress }}
{{- if $ingress.enabled }}
{{- if not $ingress.hosts }}
{{- fail "ingress.enabled needs at least one name in ingress.hosts" }}
{{- end }}
{{- $protocol := dict "nginx.ingress.kubernetes.io/backend-protocol" (include "consul-kv.scheme" . | upper) -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{- include "consul-kv.metadata" (list . "" "api" dict) | nindent 2 }}
  annotations: {{- mergeOverwrite $protocol ($ingress.annotations | default dict) | toYaml | nindent 4 }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- /* With ACLs, requests carry tokens. Without a Secret, the controller uses its default certificate. */}}
  {{- if or $ingress.tlsSecret .Values.secure.enabled }}
  tls:
    - hosts: {{ toJson $ingress.hosts }}
      {{- with $ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  {{- end }}
  rules:
    {{- range $ingress.hosts }}
    - host: {{ quote . }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "consul-kv.name" $ | quote }}
                port: { name: {{ include "consul-kv.scheme" $ }} }
    {{- end }}
{{- end }}
