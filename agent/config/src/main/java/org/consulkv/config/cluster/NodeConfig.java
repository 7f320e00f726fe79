package org.consulkv.config.cluster;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.FoldedName;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.config.source.Host;
import org.consulkv.net.Ascii;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.Locality;

/// Identity of the node.
///
/// @param id `node_id`; if it is not set, the agent generates an id and stores it in the data
///   directory
/// @param datacenter in lower case
/// @param primaryDatacenter the agent's own datacenter if not set
/// @param domain the DNS domain, with its final dot
/// @param disableHostNodeId whether the generated id is random instead of derived from the
///   machine's
/// @param disableCoordinates whether the node's network coordinate is kept out of the catalog
public record NodeConfig(
    String name,
    Optional<String> id,
    String datacenter,
    String primaryDatacenter,
    String domain,
    Map<String, String> meta,
    Locality locality,
    boolean disableHostNodeId,
    boolean disableCoordinates) {

  private static final Pattern DATACENTER = Pattern.compile("[a-z0-9_-]+");
  private static final Pattern META_KEY = Pattern.compile("[a-zA-Z0-9_-]+");
  private static final Pattern UUID =
      Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}");
  private static final int META_PAIRS = 64;
  private static final int META_KEY_LENGTH = 128;
  private static final int META_VALUE_LENGTH = 512;

  public NodeConfig {
    meta = HashTables.copyOf(meta);
  }

  public boolean isInPrimaryDatacenter() {
    return primaryDatacenter.equals(datacenter);
  }

  public static NodeConfig of(ConfigValues values, Host host) {
    String datacenter = datacenterName("datacenter", values.nonEmptyText("datacenter"));
    String name = values.optionalText("node_name").orElse(host.name()).strip();
    if (name.isEmpty()) {
      throw ConfigException.about("node_name", "node_name cannot be empty");
    }
    FoldedName.problem("node_name", name)
        .ifPresent(problem -> {
          throw new ConfigException(problem);
        });
    if (AgentlessNode.hasName(name)) {
      throw ConfigException.about(
          "node_name",
          "node_name "
              + AgentlessNode.NAME
              + " is reserved for agentless instances; choose another");
    }
    String domain = values.text("domain");
    return new NodeConfig(
        name,
        id(values),
        datacenter,
        datacenterName(
            "primary_datacenter", values.optionalText("primary_datacenter").orElse(datacenter)),
        domain.endsWith(".") ? domain : domain + ".",
        validMeta(values.map("node_meta")),
        new Locality(values.text("locality.region"), values.text("locality.zone")),
        values.flag("disable_host_node_id"),
        values.flag("disable_coordinates"));
  }

  /// @throws ConfigException if the text is not the name of a datacenter
  public static String datacenterName(String key, String text) {
    String name = Ascii.lower(text);
    if (!DATACENTER.matcher(name).matches()) {
      throw new ConfigException(
          key
              + " can only contain lowercase alphanumeric, - or _ characters. received: \""
              + name
              + '"');
    }
    return name;
  }

  private static Optional<String> id(ConfigValues values) {
    Optional<String> id = values.optionalText("node_id").map(Ascii::lower);
    id.ifPresent(text -> {
      if (!UUID.matcher(text).matches()) {
        throw ConfigException.about("node_id", "node_id is not a UUID: \"" + text + '"');
      }
    });
    return id;
  }

  private static Map<String, String> validMeta(Map<String, String> meta) {
    if (meta.size() > META_PAIRS) {
      throw new ConfigException(
          "Node Meta cannot contain more than " + META_PAIRS + " key/value pairs");
    }
    meta.forEach((key, value) -> {
      String reason = metaError(key, value);
      if (!reason.isEmpty()) {
        throw new ConfigException(
            String.format(
                Locale.ROOT,
                "Couldn't load metadata pair (\"%s\", \"%s\"): %s",
                key,
                value,
                reason));
      }
    });
    return meta;
  }

  private static String metaError(String key, String value) {
    if (key.isEmpty()) {
      return "Key cannot be blank";
    }
    if (!META_KEY.matcher(key).matches()) {
      return "Key contains invalid characters";
    }
    if (key.length() > META_KEY_LENGTH) {
      return "Key is too long (limit: " + META_KEY_LENGTH + " characters)";
    }
    if (key.startsWith("consul-")) {
      return "Key prefix 'consul-' is reserved for internal use";
    }
    return value.length() > META_VALUE_LENGTH
        ? "Value is too long (limit: " + META_VALUE_LENGTH + " characters)"
        : "";
  }
}
