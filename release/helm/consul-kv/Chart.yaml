apiVersion: v2
name: consul-kv
description: Service discovery and a key-value store, compatible with HashiCorp Consul
type: application
# release/build sets both to the version of the program.
version: 3.0.0-SNAPSHOT
appVersion: 3.0.0-SNAPSHOT
kubeVersion: ">=1.30.0-0"
keywords: [consul, service-discovery, key-value, raft]
