package org.consulkv.client;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.protocol.json.JsonWriter;
import org.jspecify.annotations.Nullable;

/// The configuration that an instance runs, and one that it has refused. With
/// [Registration.Options#withConfigStatus], `consul catalog service` and the web interface show it,
/// and `consul kv put -guard` withdraws a refused change. Any token that may read the service sees
/// it, so keep secrets out of it. `docs/reference/rollouts.md` has the published form.
///
/// @param prefixes those of the keys that the instance reads; the first names them in messages
/// @param version a short name for the state of the keys
/// @param index that of the last change of the prefixes that it has loaded, as in [KvSnapshot]
/// @param refusal null if there is none
public record ConfigStatus(
    List<String> prefixes, String version, long index, @Nullable Refusal refusal) {
  private static final int MAX_REASON_LENGTH = 600;

  /// A configuration that the instance has tried, and does not run.
  ///
  /// @param reason for people; only its first 600 characters are published
  /// @param key the one at fault, for `consul doctor` and alerts; empty if it is unknown
  public record Refusal(String version, long index, String reason, String key) {
    /// Creates a refusal that names no key.
    public Refusal(String version, long index, String reason) {
      this(version, index, reason, "");
    }
  }

  /// Copies the prefixes.
  ///
  /// @throws IllegalArgumentException if there are none
  public ConfigStatus {
    prefixes = List.copyOf(prefixes);
    if (prefixes.isEmpty()) {
      throw new IllegalArgumentException("the list of prefixes is empty");
    }
  }

  /// Returns the notes of the check that carries this status.
  ///
  /// @param cluster that of the indexes; empty if it is unknown
  /// @param isRefusalForeign whether the index of the refusal belongs to another cluster
  String toNotes(String cluster, boolean isRefusalForeign) {
    Map<String, Object> notes = revision(version, index);
    notes.put("Prefix", prefixes.get(0));
    notes.put("OtherPrefixes", prefixes.subList(1, prefixes.size()));
    notes.put("TakesTurns", false);
    if (!cluster.isEmpty()) {
      notes.put("Cluster", cluster);
    }
    if (refusal != null) {
      int[] reason = refusal.reason().codePoints().limit(MAX_REASON_LENGTH).toArray();
      Map<String, Object> refused =
          revision(refusal.version(), isRefusalForeign ? 0 : refusal.index());
      refused.put("Reason", new String(reason, 0, reason.length));
      if (!refusal.key().isEmpty()) {
        refused.put("Key", refusal.key());
      }
      notes.put("Refused", refused);
    }
    return JsonWriter.compact(notes);
  }

  private static Map<String, Object> revision(String version, long index) {
    return new TreeMap<>(Map.of("Version", version, "Index", index, "Wave", 0));
  }
}
