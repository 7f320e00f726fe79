package org.consulkv.client;

/// A subscription that follows data. It starts and continues during an outage, with stale data, and
/// never goes back to older data than it has delivered.
///
/// It has one virtual thread, which calls the listener. A listener that blocks delays the next
/// change. One that throws does not end the watch.
///
/// ```java
/// Watch watch =
///     consul.kv().watch("color", entry -> System.out.println(entry.map(KvEntry::text)));
/// if (watch.isStale()) {
///   System.out.println("the color may be out of date");
/// }
/// watch.close();
/// ```
public interface Watch extends Subscription {
  /// Whether the data may be out of date: the cluster has no leader, the last request has failed,
  /// or the watch is closed. The error handler has the reason for a failure. This does not block,
  /// and sends no request.
  boolean isStale();
}
