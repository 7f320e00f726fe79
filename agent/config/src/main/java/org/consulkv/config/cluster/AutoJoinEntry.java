package org.consulkv.config.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.Choices;

/// An entry of `retry_join` that finds addresses: `provider=NAME key=value …` or `exec=COMMAND`.
/// Values may be credentials, so neither [#toString] nor an error contains them.
///
/// @param provider [#EXEC] for a command, which is then the setting of that name
public record AutoJoinEntry(String provider, Map<String, String> settings)
    implements Comparable<AutoJoinEntry> {
  public static final String AWS = "aws";
  public static final String KUBERNETES = "k8s";
  public static final String EXEC = "exec";

  private static final Map<String, Set<String>> KEYS =
      Map.of(
          EXEC,
          Set.of(EXEC),
          KUBERNETES,
          Set.of("kubeconfig", "namespace", "label_selector", "field_selector", "host_network"),
          AWS,
          Set.of(
              "region",
              "tag_key",
              "tag_value",
              "addr_type",
              "access_key_id",
              "secret_access_key",
              "session_token",
              "service",
              "ecs_cluster",
              "ecs_family",
              "endpoint"));
  private static final Pattern SETTING =
      Pattern.compile(
          "\\G([\\w.-]+)\\s*=(?:\\s*\"((?:[^\"\\\\]|\\\\.)*+)\"|([^\\s\"]*))(?:\\s+|$)");
  private static final Pattern PROVIDER = Pattern.compile("(^|\\s)provider\\s*=");

  public AutoJoinEntry {
    settings = HashTables.copyOf(settings);
  }

  /// Returns nothing if the entry is an address.
  ///
  /// @throws IllegalArgumentException if the entry is malformed
  public static Optional<AutoJoinEntry> parse(String entry) {
    String text = entry.strip();
    if (text.startsWith("exec=")) {
      return Optional.of(
          new AutoJoinEntry(EXEC, Map.of(EXEC, text.substring("exec=".length()).strip())));
    }
    if (!PROVIDER.matcher(text).find()) {
      return Optional.empty();
    }
    Map<String, String> settings = new HashMap<>();
    Matcher setting = SETTING.matcher(text);
    int end = 0;
    while (setting.find()) {
      String quoted = setting.group(2);
      String value = quoted == null ? setting.group(3) : quoted.replaceAll("\\\\(.)", "$1");
      if (settings.put(setting.group(1), value) != null) {
        throw new IllegalArgumentException(setting.group(1) + " is set twice");
      }
      end = setting.end();
    }
    String provider = settings.remove("provider");
    if (end < text.length() || provider == null) {
      throw new IllegalArgumentException(
          "expected key=value or key=\"value\" at character "
              + (end + 1)
              + " of an entry with provider=");
    }
    return Optional.of(new AutoJoinEntry(provider, settings));
  }

  /// Returns a setting; empty if it is not set.
  public String get(String key) {
    return settings.getOrDefault(key, "");
  }

  /// Whether `provider=k8s` returns the addresses of the pods' hosts.
  public boolean hostNetwork() {
    return get("host_network").matches("1|t|T|true|True|TRUE");
  }

  boolean isSupported() {
    return KEYS.containsKey(provider);
  }

  List<String> unknownKeys() {
    Set<String> known = KEYS.getOrDefault(provider, settings.keySet());
    return settings.keySet().stream().filter(key -> !known.contains(key)).sorted().toList();
  }

  /// @throws IllegalArgumentException if a setting is missing or invalid
  void validate() {
    switch (provider) {
      case EXEC -> require(!get(EXEC).isEmpty(), "a command");
      case KUBERNETES ->
          require(
              hostNetwork() || get("host_network").matches("|0|f|F|false|False|FALSE"),
              "true or false for host_network");
      case AWS -> {
        requireOneOf("service", List.of("ec2", "ecs"));
        requireOneOf(
            "addr_type",
            get("service").equals("ecs")
                ? List.of("private_v4")
                : List.of("private_v4", "public_v4", "public_v6"));
        require(!get("tag_key").isEmpty(), "tag_key");
        require(
            get("access_key_id").isEmpty() == get("secret_access_key").isEmpty(),
            "both access_key_id and secret_access_key, or neither");
      }
      default -> {}
    }
  }

  private void requireOneOf(String key, List<String> values) {
    require(get(key).isEmpty() || values.contains(get(key)), Choices.list(values) + " for " + key);
  }

  private void require(boolean condition, String what) {
    if (!condition) {
      throw new IllegalArgumentException(this + " requires " + what);
    }
  }

  @Override
  public String toString() {
    return provider.equals(EXEC) ? "exec=" : "provider=" + provider;
  }

  @Override
  public int compareTo(AutoJoinEntry other) {
    return OrderedKey.compare(this, other);
  }
}
