# The agent reads all files *.hcl and *.json in this directory. The package never changes them.
# /usr/lib/consul-kv/share/examples has configurations for a server and a client agent.
data_dir = "/opt/consul"
