package org.consulkv.mesh.configentry;

import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.mesh.configentry.FieldType.Struct;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.WatchSet;

/// Parses, normalizes and validates configuration entries.
public final class ConfigEntries {
  private static final String UNDECODABLE = "Bad request: Request decoding failed: ";

  private ConfigEntries() {}

  /// @param error how to refuse another kind
  /// @throws ApiException if there is no such kind
  public static void requireKind(String kind, ErrorKind error) {
    refuseExcluded(kind);
    if (ConfigKinds.fields(kind).isEmpty()) {
      throw new ApiException(error, unknownKind(kind));
    }
  }

  /// The entry in the form in which it is stored.
  ///
  /// @throws ApiException if it is malformed or breaks a rule of its kind
  public static ConfigEntry parse(Fields given) {
    if (!given.has("Kind") && !given.has("kind")) {
      throw undecodable("Payload does not contain a kind/Kind key at the top level");
    }
    if (!(given.get(given.has("Kind") ? "Kind" : "kind") instanceof Text(String kind))) {
      throw undecodable("Kind value in payload is not a string");
    }
    refuseExcluded(kind);
    Struct fields = ConfigKinds.fields(kind).orElseThrow(() -> undecodable(unknownKind(kind)));
    var normalizer = new ConfigEntryNormalizer();
    Fields normalized = normalizer.normalize(fields, given);
    if (!normalizer.problems().isEmpty()) {
      throw undecodable(normalizer.problems());
    }
    Fields entry = ConfigEntryDefaults.complete(kind, normalized);
    String name = kind.equals(ConfigKinds.MESH) ? ConfigKinds.MESH : entry.text("Name");
    ConfigEntryValidator.check(kind, name, entry);
    return ConfigEntry.of(kind, name, entry);
  }

  private static String unknownKind(String kind) {
    return "invalid config entry kind: " + kind;
  }

  /// Whether Consul has this kind for a feature that consul-kv excludes.
  public static boolean isExcluded(String kind) {
    return ConfigKinds.EXCLUDED.contains(kind);
  }

  /// @throws ApiException if the kind is excluded
  public static void refuseExcluded(String kind) {
    if (isExcluded(kind)) {
      throw new ApiException(
          ErrorKind.EXCLUDED,
          unknownKind(kind) + "; it configures a feature that consul-kv excludes");
    }
  }

  private static ApiException undecodable(String problem) {
    return new ApiException(ErrorKind.BAD_REQUEST, UNDECODABLE + problem);
  }

  /// @throws ApiException if the entry has intentions with permissions for a service without HTTP
  static void requireMatchingProtocol(Snapshot snapshot, ConfigEntry entry) {
    if (entry.kind().equals(ConfigEntry.SERVICE_INTENTIONS)
        && entry.data().objects("Sources").stream().anyMatch(source -> source.has("Permissions"))) {
      requireHttp(snapshot, entry.name());
    }
  }

  /// @throws ApiException if intentions with permissions cannot apply to this destination
  public static void requireHttp(Snapshot snapshot, String destination) {
    if (destination.equals("*")) {
      throw new ApiException(
          ErrorKind.REFUSED, "Permissions cannot be specified for a wildcard destination");
    }
    String protocol = ConfigQueries.protocol(snapshot, WatchSet.NONE, destination);
    if (!List.of("http", "http2", "grpc").contains(protocol)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "service "
              + Quoting.go(destination)
              + " has protocol "
              + Quoting.go(protocol)
              + ", which is incompatible with L7 intentions permissions");
    }
  }
}
