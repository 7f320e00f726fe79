package org.consulkv.server.engine.settings;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.kv.Key;

/// `health_thresholds`: the shares of instances or keys that must pass. Below its share, a service
/// or prefix is assumed to have a broken check, and lookups ignore every check except maintenance.
///
/// @param services percentages by name, or by the start of a name and `*`
/// @param keyPrefixes percentages by prefix
public record HealthThresholds(Map<String, Integer> services, Map<Key, Integer> keyPrefixes) {
  public static final HealthThresholds NONE = new HealthThresholds(Map.of(), Map.of());

  public HealthThresholds {
    Map<String, Integer> folded = new HashMap<>();
    services.forEach((name, percent) -> folded.put(FoldedName.fold(name), percent));
    services = HashTables.copyOf(folded);
    keyPrefixes = HashTables.copyOf(keyPrefixes);
  }

  /// The share of a service or prefix that passes.
  ///
  /// @param total the instances, or the keys with checks, that are not in maintenance
  /// @param thresholdPercent 0 for no threshold
  public record Share(long passing, long total, int thresholdPercent) {
    public boolean isBelowThreshold() {
      return passing * 100 < total * thresholdPercent;
    }
  }

  /// The percentage for the name itself, or else for its longest start; 0 if there is none.
  public int ofService(String service) {
    if (services.isEmpty()) {
      return 0;
    }
    String name = FoldedName.fold(service);
    Integer exact = services.get(name);
    if (exact != null) {
      return exact;
    }
    int longest = -1;
    int percent = 0;
    for (Map.Entry<String, Integer> rule : services.entrySet()) {
      String pattern = rule.getKey();
      int length = pattern.length() - 1;
      if (length > longest && pattern.endsWith("*") && name.regionMatches(0, pattern, 0, length)) {
        longest = length;
        percent = rule.getValue();
      }
    }
    return percent;
  }

  /// The prefix to which a key belongs: the longest one that is listed.
  public Optional<Key> prefixOf(Key key) {
    Key longest = null;
    for (Key prefix : keyPrefixes.keySet()) {
      // Of two prefixes of one key, the longer is the greater.
      if (key.encoded().startsWith(prefix.encoded())
          && (longest == null || prefix.compareTo(longest) > 0)) {
        longest = prefix;
      }
    }
    return Optional.ofNullable(longest);
  }
}
