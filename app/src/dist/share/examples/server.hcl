# One of three servers. The other two differ in node_name and bind_addr only.
node_name  = "server-1"
bind_addr  = "10.0.0.1"
datacenter = "dc1"
data_dir   = "/opt/consul"

# ACLs, TLS and gossip encryption. `consul secure init` creates the join file, which is read only at the first start.
secure      = true
secure_join = "/etc/consul.d/secrets/join-server.json"

server           = true
bootstrap_expect = 3 # the number of servers that bootstrap the cluster

# The addresses of all servers, including this one. Use the same list everywhere.
retry_join = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]

performance {
  raft_multiplier = 1 # the fastest elections; use 5 on slow machines or networks
}

telemetry {
  prometheus_retention_time = "60s"
  disable_hostname          = true # so that a metric has the same name on every server
}

# The leader saves a snapshot every hour. The directory must exist, and belong to the agent's user.
snapshot_agent {
  snapshot { interval = "1h", retain = 48 }
  local_storage { path = "/var/backups/consul" }
}

# Key history, for "consul kv history", "diff" and "rollback".
kv_history {
  enabled = true
}

# The web interface at /ui/. It asks for a token, and also works during an outage.
ui_config {
  enabled = true
}
