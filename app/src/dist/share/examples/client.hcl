# A client agent, for every machine that is not a server. It stores no cluster state.
node_name  = "worker-1"
bind_addr  = "10.0.1.1"
datacenter = "dc1"
data_dir   = "/opt/consul"

# Access control, TLS and gossip encryption. The join file is from `consul secure init`; only the first start reads it.
secure      = true
secure_join = "/etc/consul.d/secrets/join-client.json"

retry_join = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]

# When the agent is stopped or the machine restarts, it counts as failed and keeps its entry in the catalog.
leave_on_terminate = false
