# The workload of HelmUpgradeTest, which knows only the chart's Service. It writes the keys 1, 2, 3 and so on, and prints
# the number and the status of each. It never retries.
apiVersion: v1
kind: Pod
metadata: { name: writer }
spec:
  containers:
    - name: writer
      image: registry.example.com/consul-kv:previous
      args:
        - sh
        - -c
        - |
          n=0
          while sleep 0.5; do
            n=$((n + 1))
            curl -s --max-time 60 --cacert "$CONSUL_CACERT" -H "X-Consul-Token: $(cat "$CONSUL_HTTP_TOKEN_FILE")" \
              --connect-to ::consul.consul.svc:8501 -X PUT -d $n -o /dev/null -w "$n %{http_code}\n" \
              https://server.dc1.consul/v1/kv/written/$n
          done
      env:
        - { name: CONSUL_CACERT, value: /secret/ca.pem }
        - { name: CONSUL_HTTP_TOKEN_FILE, value: /secret/token }
      volumeMounts: [{ name: secret, mountPath: /secret }]
  volumes: [{ name: secret, secret: { secretName: writer } }]
