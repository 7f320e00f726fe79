package org.consulkv.interop.snapshot;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.interop.support.ConsulFeature;

/// Lists the included and the omitted parts of a conversion from or to Consul's format, with
/// reasons. It contains no secrets.
///
/// Threading: confined to one thread.
public final class ConversionReport {
  private static final int MAX_REASONS = 200;

  private final Map<String, Long> included = new LinkedHashMap<>();
  private final Map<String, Long> omitted = new LinkedHashMap<>();
  private final Set<String> lostProtections = new LinkedHashSet<>();
  private final List<String> keptTables = new ArrayList<>();

  private final Set<ConsulFeature.Use> features = new LinkedHashSet<>();

  void use(ConsulFeature feature, String node, String name) {
    features.add(new ConsulFeature.Use(feature, node, name));
  }

  /// The objects that may stop working without Consul's servers; at most two for each record.
  public List<ConsulFeature.Use> features() {
    return List.copyOf(features);
  }

  void keep(String table) {
    keptTables.add(table);
  }

  /// Reports that the changes of clients are discarded.
  ///
  /// @param what such as `keys`
  public void overwrite(String what) {
    omit("changes of " + what + " in the new cluster", "they are overwritten");
  }

  /// The names of the tables that were taken from the present state instead of the snapshot.
  public List<String> keptTables() {
    return List.copyOf(keptTables);
  }

  void include(String what, long count) {
    included.merge(what, count, Long::sum);
  }

  void omit(String what, String why) {
    omit(what, why, 1);
  }

  void omit(String what, String why, long count) {
    String line = line(what, why);
    omitted.merge(
        omitted.size() < MAX_REASONS || omitted.containsKey(line)
            ? line
            : "others: too many to list",
        count,
        Long::sum);
  }

  /// Omits something that may restrict access.
  void omitProtection(String what, String why) {
    omit(what, why);
    if (lostProtections.size() < MAX_REASONS) {
      lostProtections.add(line(what, why));
    }
  }

  private static String line(String what, String why) {
    return (what + ": " + why).replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
  }

  /// The omissions without which the new cluster may allow what the old one denied.
  public List<String> lostProtections() {
    return List.copyOf(lostProtections);
  }

  /// Numbers by kind, such as `keys`.
  public Map<String, Long> included() {
    return Collections.unmodifiableMap(included);
  }

  /// Numbers by a line of the form `what: why`.
  public Map<String, Long> omitted() {
    return Collections.unmodifiableMap(omitted);
  }
}
