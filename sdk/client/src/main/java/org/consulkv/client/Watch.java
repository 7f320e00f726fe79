package org.consulkv.client;

/// A subscription that follows data. It starts and continues during an outage, with stale data, and
/// never goes back to older data than it has delivered.
public interface Watch extends Subscription {
  /// Whether the data may be out of date: the cluster has no leader, or the last request has
  /// failed. The client's error handler has the reason. This sends no request.
  boolean isStale();
}
