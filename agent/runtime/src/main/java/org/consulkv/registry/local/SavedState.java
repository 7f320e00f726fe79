package org.consulkv.registry.local;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.registry.local.SavedJson.Heartbeat;
import org.jspecify.annotations.Nullable;

/// The registrations that an earlier process of this agent saved.
///
/// @param checks with the status critical
/// @param heartbeats the last ones of TTL checks, by the id of the check
/// @param nowSeconds the wall-clock time at which it was read
record SavedState(
    List<LocalService> services,
    List<LocalCheck> checks,
    Map<String, Heartbeat> heartbeats,
    long nowSeconds) {
  static final SavedState NONE = new SavedState(List.of(), List.of(), Map.of(), 0);

  static SavedState of(RegistrationFiles files, long nowSeconds) {
    Map<String, Heartbeat> heartbeats = new TreeMap<>(FoldedName.ORDER);
    files.heartbeats().forEach(heartbeat -> heartbeats.put(heartbeat.checkId(), heartbeat));
    return new SavedState(files.services(), files.checks(), heartbeats, nowSeconds);
  }

  /// The check's heartbeat if it is still valid; otherwise null. One that would be valid for longer
  /// than the TTL has an unknown age: the clock went back, or the definition has changed.
  @Nullable Heartbeat validHeartbeat(LocalCheck check) {
    Heartbeat last = heartbeats.get(check.id());
    CheckDefinition definition = check.definition();
    if (last == null || definition == null || !definition.ttl().isPositive()) {
      return null;
    }
    long leftSeconds = last.expires() - nowSeconds;
    return leftSeconds > 0 && leftSeconds <= definition.ttl().toSeconds() + 1 ? last : null;
  }
}
