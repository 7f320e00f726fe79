apiVersion: v2
name: consul-kv
description: Service discovery and a key-value store, compatible with HashiCorp Consul
type: application
# release/build sets both to the version of the program.
version: 2.3.0
appVersion: 2.3.0
kubeVersion: ">=1.30.0-0"
keywords: [consul, service-discovery, key-value, raft]
