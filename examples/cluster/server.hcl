# The settings that the three servers share. `run` adds the name, the directory and the ports of each.
server           = true
bootstrap_expect = 3
bind_addr        = "127.0.0.1"
log_level        = "warn"

ui_config {
  enabled = true
}

performance {
  raft_multiplier = 1 # the fastest elections
}

# This cluster needs neither DNS nor other datacenters.
ports {
  dns      = -1
  serf_wan = -1
}
