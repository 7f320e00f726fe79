# A client agent, for every machine that is not a server. It stores no cluster state.
node_name  = "worker-1"
bind_addr  = "10.0.1.1"
datacenter = "dc1"
data_dir   = "/opt/consul"

# ACLs, TLS and gossip encryption. `consul secure init` creates the join file, which is read only at the first start.
secure      = true
secure_join = "/etc/consul.d/secrets/join-client.json"

retry_join = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]

# A stopped agent is marked as failed instead of leaving, so its node stays in the catalog across restarts.
leave_on_terminate = false
