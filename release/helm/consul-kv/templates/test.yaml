{{- $name := include "consul-kv.name" . }}
{{- $scheme := include "consul-kv.scheme" . }}
{{- $port := include "consul-kv.apiPort" . -}}
# "helm test" reaches the servers as an application does: through the cluster's DNS and the Services, and with a
# verified certificate. It changes nothing.
apiVersion: v1
kind: Pod
metadata: {{- include "consul-kv.metadata" (list . "-test" "test" dict) | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- include "consul-kv.podDefaults" . | nindent 2 }}
  restartPolicy: Never
  {{- include "consul-kv.nonEmpty" (pick .Values.server "nodeSelector" "tolerations") | nindent 2 }}
  containers:
    - name: test
      {{- include "consul-kv.containerDefaults" . | nindent 6 }}
      command:
        - sh
        - -ec
        - |
          {{- if .Values.secure.enabled }}
          export CURL_CA_BUNDLE=/tmp/ca.pem
          jq -er '."ca.pem"' /consul/secrets/join-server.json >$CURL_CA_BUNDLE
          {{- end }}
          get() {
            curl -sS --fail-with-body --noproxy '*' -m 10 --retry 5 --retry-delay 2 --retry-all-errors -o /tmp/body \
              "{{ $scheme }}://$1.{{ .Release.Namespace }}.svc:{{ $port }}$2" ||
              { echo "FAILED: $1$2: `cat /tmp/body 2>/dev/null`" && exit 1; }
            echo "$1$2: `cat /tmp/body`"
            mv /tmp/body /tmp/last
          }
          {{- range until (int .Values.server.replicas) }}
          get {{ $name }}-server-{{ . }}.{{ $name }}-server /v1/agent/ready
          {{- end }}
          get {{ $name }} /v1/status/peers
          jq -e 'length == {{ int .Values.server.replicas }}' /tmp/last >/dev/null ||
            { echo 'FAILED: the number of voters is not server.replicas. Remove former servers with "consul force-leave"' && exit 1; }
      terminationMessagePolicy: FallbackToLogsOnError
      resources:
        requests: { cpu: 50m, memory: 64Mi }
        limits: { memory: 64Mi }
      volumeMounts:
        - { name: tmp, mountPath: /tmp }
        {{- if .Values.secure.enabled }}
        - { name: secrets, mountPath: /consul/secrets, readOnly: true }
        {{- end }}
  volumes:
    - { name: tmp, emptyDir: {} }
    {{- if .Values.secure.enabled }}
    # The only key that secure.existingSecret always has.
    - name: secrets
      secret:
        secretName: {{ include "consul-kv.secretName" . | quote }}
        defaultMode: 0440
        items: [{ key: join-server.json, path: join-server.json }]
    {{- end }}
