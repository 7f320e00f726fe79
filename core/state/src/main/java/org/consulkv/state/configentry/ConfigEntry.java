package org.consulkv.state.configentry;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// A configuration entry.
///
/// @param data all fields that the API returns, except the indexes; normalized before the entry is
///   proposed
public record ConfigEntry(
    String kind, String name, Fields data, long createIndex, long modifyIndex) {
  public static final String SERVICE_DEFAULTS = "service-defaults";
  public static final String PROXY_DEFAULTS = "proxy-defaults";
  public static final String SERVICE_ROUTER = "service-router";
  public static final String SERVICE_SPLITTER = "service-splitter";
  public static final String SERVICE_RESOLVER = "service-resolver";
  public static final String SERVICE_INTENTIONS = "service-intentions";
  public static final String INGRESS_GATEWAY = "ingress-gateway";
  public static final String TERMINATING_GATEWAY = "terminating-gateway";

  /// The name of the only entry of kind [#PROXY_DEFAULTS].
  public static final String GLOBAL = "global";

  /// An entry that is not stored yet.
  public static ConfigEntry of(String kind, String name, Fields data) {
    return new ConfigEntry(kind, name, data, 0, 0);
  }

  ConfigEntry withIndexes(long created, long modified) {
    return new ConfigEntry(kind, name, data, created, modified);
  }

  public Key key() {
    return new Key(kind, name);
  }

  /// Identifies an entry. The table compares names without case.
  public record Key(String kind, String name) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// The rules for failover in the data of a resolver, and their targets. Each may name a service.
  public static List<Fields> failoverReferences(Fields resolver) {
    List<Fields> references = new ArrayList<>();
    Fields failover = resolver.object("Failover");
    for (String subset : failover.fields().keySet()) {
      references.add(failover.object(subset));
      references.addAll(failover.object(subset).objects("Targets"));
    }
    return references;
  }
}
