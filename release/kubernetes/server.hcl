datacenter = "dc1"

# Access control, TLS and gossip encryption. Only the first start on a volume reads the join file.
secure      = true
secure_join = "/consul/secrets/join-server.json"

server           = true
bootstrap_expect = 3

# HTTPS and DNS. Plain HTTP stays on the loopback address.
client_addr = "0.0.0.0"

# One name for each server: a server retries every entry until it has reached it. The name of the whole service would
# count as reached when DNS knows only the first pod.
retry_join = [
  "consul-server-0.consul-server",
  "consul-server-1.consul-server",
  "consul-server-2.consul-server",
]
retry_interval = "5s"

performance {
  raft_multiplier = 1 # the fastest elections; use 5 on slow machines or networks
}

telemetry {
  prometheus_retention_time = "60s"
  disable_hostname          = true # so that a metric has the same name on every server
}

# Former values of keys, for "consul kv history", "diff" and "rollback".
kv_history {
  enabled = true
}

# The web interface at /ui/, which also explains an outage. It asks for a token.
ui_config {
  enabled = true
}
