package org.consulkv.cli.command;

/// Selects the common flags that a command accepts.
public enum RequestScope {
  /// The requested agent answers; there are no flags for datacenters or namespaces.
  AGENT,
  /// The servers of a datacenter answer: `-datacenter` and `-stale` are accepted.
  DATACENTER,
  /// As [#DATACENTER], and the data belongs to a namespace: `-namespace` and `-partition` are
  /// accepted.
  NAMESPACE
}
