package org.consulkv.faults.discovery;

import org.consulkv.faults.node.Node;

/// A list of instances that observers ask for.
enum Subject {
  /// The service `web` in `dc1`.
  SERVICE,
  /// The keys below `backends/` in `dc1`.
  KEYS,
  /// The service `web` in `dc2`.
  REMOTE_SERVICE;

  String datacenter() {
    return this == REMOTE_SERVICE ? "dc2" : "dc1";
  }

  boolean isLocalTo(Node agent) {
    return datacenter().equals(Deployment.datacenter(agent));
  }

  /// The path with which this agent reads the passing instances; parameters may be appended.
  String path(Node agent) {
    return (this == KEYS ? "/v1/kv/backends/?recurse&passing" : "/v1/health/service/web?passing")
        + (isLocalTo(agent) ? "" : "&dc=" + datacenter());
  }
}
