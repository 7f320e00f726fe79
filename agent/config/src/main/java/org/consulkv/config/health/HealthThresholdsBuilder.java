package org.consulkv.config.health;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.consulkv.base.text.FoldedName;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.state.kv.Key;

/// Reads and validates `health_thresholds`.
public final class HealthThresholdsBuilder {
  private static final String SERVICES = "health_thresholds.services";
  private static final String KEY_PREFIXES = "health_thresholds.key_prefixes";
  private static final Pattern PERCENTAGE = Pattern.compile("(100|[1-9]?[0-9])%");

  private HealthThresholdsBuilder() {}

  public static HealthThresholds build(ConfigValues values, boolean server) {
    Map<String, Integer> services = percentages(values, SERVICES, server);
    Set<String> names = new TreeSet<>(FoldedName.ORDER);
    for (String name : services.keySet()) {
      int star = name.indexOf('*');
      values.require(
          !name.isEmpty() && (star < 0 || star == name.length() - 1),
          SERVICES,
          "has \"" + name + "\": write a name, or its start and then *");
      values.require(
          names.add(name), SERVICES, "has \"" + name + "\" in two spellings: remove one");
    }
    Map<Key, Integer> prefixes = new HashMap<>();
    percentages(values, KEY_PREFIXES, server)
        .forEach((prefix, percent) -> {
          values.require(
              !prefix.startsWith("/") && !prefix.endsWith("*"),
              KEY_PREFIXES,
              "has \"" + prefix + "\": write a prefix without a leading / or a final *");
          prefixes.put(Key.of(prefix), percent);
        });
    return new HealthThresholds(services, prefixes);
  }

  private static Map<String, Integer> percentages(
      ConfigValues values, String path, boolean server) {
    Map<String, Integer> percentages = new TreeMap<>();
    new TreeMap<>(values.map(path))
        .forEach((name, text) -> {
          values.require(server, path, "has no effect on a client agent: set it on the servers");
          values.require(
              PERCENTAGE.matcher(text).matches(),
              path,
              "has \""
                  + text
                  + "\" for \""
                  + name
                  + "\": write a whole percentage from \"0%\" to \"100%\"");
          percentages.put(name, Integer.parseInt(text.substring(0, text.length() - 1)));
        });
    return percentages;
  }
}
