# The applications of KubernetesDiscoveryTest, besides the guide's "web". They know only the chart's Service, and each
# has a token of its own.
apiVersion: v1
kind: List
items:
  # A program that knows only Consul's API. Each request has a new connection, and so reaches any server.
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: worker }
    spec:
      replicas: 3
      selector: { matchLabels: { app: worker } }
      template:
        metadata: { labels: { app: worker } }
        spec:
          containers:
            - name: worker
              image: &image registry.example.com/consul-kv:next
              args: [sh, /scripts/worker]
              env: &env
                - { name: CONSUL_HTTP_ADDR, value: "https://consul.consul.svc:8501" }
                - { name: CONSUL_CACERT, value: /secret/ca.pem }
                - { name: CONSUL_HTTP_TOKEN_FILE, value: /secret/token }
              volumeMounts: &mounts [{ name: secret, mountPath: /secret }, { name: scripts, mountPath: /scripts }]
          volumes:
            - { name: secret, secret: { secretName: worker } }
            - &scripts { name: scripts, configMap: { name: scripts } }

  - apiVersion: v1
    kind: Pod
    metadata: { name: caller, labels: { app: caller } }
    spec:
      containers:
        - { name: calls, image: *image, args: [sh, /scripts/calls], env: *env, volumeMounts: *mounts }
      volumes: [{ name: secret, secret: { secretName: caller } }, *scripts]

  - apiVersion: v1
    kind: Pod
    metadata: { name: holder, labels: { app: holder } }
    spec:
      containers:
        - { name: holder, image: *image, args: [lock, locks/job, sleep infinity], env: *env, volumeMounts: *mounts }
      volumes: [{ name: secret, secret: { secretName: holder } }, *scripts]

  - apiVersion: v1
    kind: ConfigMap
    metadata: { name: scripts }
    data:
      api: |
        # api PATH CURL-OPTION...
        api() {
          path=$1
          shift
          curl -s --connect-timeout 2 --max-time 20 --cacert "$CONSUL_CACERT" \
            -H "X-Consul-Token: $(cat "$CONSUL_HTTP_TOKEN_FILE")" "$@" "$CONSUL_HTTP_ADDR/v1/$path"
        }
      # Prints the status of each heartbeat. It registers only once, and gives no address.
      worker: |
        . /scripts/api
        id=$(hostname)
        api agent/service/register --fail-with-body -X PUT \
          -d '{"ID": "'$id'", "Name": "worker", "Check": {"TTL": "15s", "Status": "passing"}}' || exit
        trap 'api agent/service/deregister/$id --fail-with-body -X PUT; exit' TERM
        while sleep 2; do
          api agent/check/pass/service:$id -X PUT -o /dev/null -w 'heartbeat %{http_code}\n'
        done
      # Prints the status of each lookup, and of a call to a random instance. After a failed lookup, it uses the last list.
      calls: |
        . /scripts/api
        while sleep 0.2; do
          status=$(api 'health/service/web?passing' -o /tmp/response -w '%{http_code}')
          echo "lookup $status"
          [ "$status" != 200 ] || grep -oE '"Address": ?"10\.[0-9.]+"' /tmp/response | cut -d '"' -f 4 >/tmp/instances
          instance=$(shuf -n 1 /tmp/instances 2>/dev/null)
          [ -n "$instance$started" ] || continue # no backend has started yet
          started=true
          curl -s --max-time 5 -o /dev/null -w 'call %{http_code}\n' "http://${instance:-none.invalid}:8080/hostname"
        done
