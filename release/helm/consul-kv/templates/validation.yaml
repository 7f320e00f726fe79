{{- /*
Tries the new image, configuration, environment, volumes and memory limit before Helm changes anything. Afterwards
would be too late: Kubernetes stops a rollout at the first server that fails, but gives the new revision to every other
server whose pod is deleted meanwhile.

A server is really started, because "consul validate" reads no certificates and needs little memory. It has an empty
data directory and a gossip key of its own, so it cannot join a cluster, whatever extraConfig says. A client agent does
not start without servers, so only its configuration is validated.

A parent chart may create the Secrets and volumes that the agents mount, so a subchart validates only upgrades.
*/}}
{{- if .Values.validation.enabled }}
{{- range $role := ternary (list "server" "client") (list "server") .Values.client.enabled }}
{{- $agents := list $ $role }}
{{- $agent := get $.Values $role }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "consul-kv.metadata" (list $ (print "-validate-" $role) "validation" dict) | nindent 2 }}
  annotations:
    helm.sh/hook: {{ if $.Chart.IsRoot }}pre-install,{{ end }}pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      {{- /* Not podLabels, by which a Service of the user may select the agents. */}}
      labels: {{- include "consul-kv.podLabels" (list $ "validation" dict) | nindent 8 }}
      {{- $config := include "consul-kv.config" (append $agents true) | fromYaml }}
      annotations: {{- merge $config ($agent.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      {{- include "consul-kv.podDefaults" $ | nindent 6 }}
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      {{- include "consul-kv.nonEmpty" (pick $agent "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations") | nindent 6 }}
      affinity:
        {{- include "consul-kv.nonEmpty" (pick ($agent.affinity | default dict) "nodeAffinity") | nindent 8 }}
        # Some volumes can be mounted on only one node.
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "consul-kv.selector" $agents | nindent 20 }}
      containers:
        - name: consul
          {{- include "consul-kv.containerDefaults" $ | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              consul validate /consul/config
              {{- if eq $role "server" }}
              docker-entrypoint.sh agent -node=validation -bind="$POD_IP" -encrypt="`head -c 32 /dev/urandom | base64`" \
                -hcl='encrypt_verify_incoming = true encrypt_verify_outgoing = true' &
              case $POD_IP in *:*) host="[$POD_IP]" ;; *) host=$POD_IP ;; esac
              probe="curl -fsSk --noproxy * -m 2 {{ include "consul-kv.scheme" $ }}://$host:{{ include "consul-kv.apiPort" $ }}/v1/agent/version"
              set -f
              for second in `seq 120`; do
                if { $probe && sleep 2 && $probe; } >/dev/null 2>&1; then exit 0; fi # the start may still fail after one
                kill -0 $! 2>/dev/null || { echo "a server does not start with these values" && exit 1; }
                sleep 1
              done
              echo "a server with these values does not answer the kubelet's probes"
              $probe
              {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          env: {{- include "consul-kv.agentEnv" $agents | nindent 12 }}
          # The agent's limits, but small requests: the nodes need no room for another server.
          resources:
            requests: { cpu: 50m, memory: 32Mi }
            {{- include "consul-kv.nonEmpty" (pick ($agent.resources | default dict) "limits") | nindent 12 }}
          volumeMounts: {{- include "consul-kv.agentMounts" $agents | nindent 12 }}
      volumes:
        - { name: data, emptyDir: {} }
        {{- include "consul-kv.agentVolumes" $agents | nindent 8 }}
{{- end }}
{{- end }}
