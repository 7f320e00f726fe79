apiVersion: v2
name: consul-kv
description: Service discovery and a key-value store, compatible with HashiCorp Consul
type: application
# release/build sets both to the version of the program.
version: 3.0.0
appVersion: 3.0.0
# Earlier releases ignore the servers' minReadySeconds, and replace the next server too soon.
kubeVersion: ">=1.34.0-0"
keywords: [consul, service-discovery, key-value, raft]
