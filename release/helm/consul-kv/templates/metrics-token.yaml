{{- define "consul-kv.metricsTokenPod" -}}
metadata:
  labels: {{- include "consul-kv.podLabels" (list . "metrics-token" dict) | nindent 4 }}
spec:
  {{- include "consul-kv.podDefaults" . | nindent 2 }}
  restartPolicy: OnFailure
  {{- include "consul-kv.nonEmpty" (pick .Values.server "nodeSelector" "tolerations") | nindent 2 }}
  containers:
    - name: consul
      {{- include "consul-kv.containerDefaults" . | nindent 6 }}
      args:
        - sh
        - -c
        - |
          token=/consul/secrets/metrics.token
          create_token() {
            consul acl policy read -name=helm-metrics ||
              consul acl policy create -name=helm-metrics -rules='agent_prefix "" { policy = "read" }' || return
            consul acl token read -self -token-file=$token ||
              consul acl token create -description=Prometheus -policy-name=helm-metrics -secret="`cat $token`"
          }
          # This waits for the servers. The output has the token, so only errors go to the log.
          until create_token >/dev/null; do sleep 5; done
      env:
        - { name: CONSUL_HTTP_ADDR, value: "https://{{ include "consul-kv.name" . }}:8501" }
        - { name: CONSUL_CACERT, value: /consul/secrets/ca.pem }
        - { name: CONSUL_TLS_SERVER_NAME, value: {{ include "consul-kv.tlsServerName" . }} }
        - { name: CONSUL_HTTP_TOKEN_FILE, value: /consul/secrets/management.token }
      resources:
        requests: { cpu: 50m, memory: 256Mi }
        limits: { memory: 256Mi }
      volumeMounts:
        - { name: secrets, mountPath: /consul/secrets, readOnly: true }
        - { name: tmp, mountPath: /tmp }
  volumes:
    - name: secrets
      projected:
        defaultMode: 0440
        sources:
          - secret:
              name: {{ include "consul-kv.secretName" . | quote }}
              items:
                - { key: ca.pem, path: ca.pem }
                - { key: management.token, path: management.token }
                - { key: metrics.token, path: metrics.token }
    - { name: tmp, emptyDir: {} }
{{- end }}

{{- if and .Values.monitoring.serviceMonitor.enabled .Values.secure.enabled }}
{{- $pod := include "consul-kv.metricsTokenPod" . -}}
# Creates the ACL token with which Prometheus reads the metrics. The pod of a Job cannot change, so its hash is in the
# name. As a hook, this Job would make "helm install" fail while the servers wait for a node or a volume.
apiVersion: batch/v1
kind: Job
metadata: {{- include "consul-kv.metadata" (list . (sha256sum $pod | trunc 8 | print "-metrics-") "metrics-token" dict) | nindent 2 }}
spec:
  template: {{- $pod | nindent 4 }}
{{- end }}
