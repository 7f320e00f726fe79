package org.consulkv.server.discovery.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.server.format.json.FieldOption.AFTER_CONSUL_1_10;
import static org.consulkv.server.format.json.FieldOption.FILTER_ONLY;
import static org.consulkv.server.format.json.FieldOption.NO_FILTER;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OUTPUT_ONLY;
import static org.consulkv.server.format.json.FieldOption.alias;
import static org.consulkv.server.format.json.FieldOption.orElse;
import static org.consulkv.server.format.json.JsonTypes.DOCUMENT;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.net.Ascii;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.json.SyntaxFields;
import org.consulkv.state.catalog.EnvoySettings;
import org.consulkv.state.catalog.EnvoySettings.AccessLogs;
import org.consulkv.state.catalog.EnvoySettings.Extension;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;

/// The JSON of the settings of a proxy.
public final class ProxyJson {
  private static final Pattern WORD_BOUNDARY = Pattern.compile("(?<=[a-z])(?=[A-Z])");

  private record Expose(boolean checks, List<ExposedPath> paths) {}

  private record ExposedPath(
      int listenerPort, String path, int localPathPort, String protocol, boolean parsedFromCheck) {}

  /// The fields are sorted, as in every [JsonDocument].
  private static final JsonMapping<ExposedPath> EXPOSED_PATH =
      JsonMapping.of(ExposedPath.class)
          .field("ListenerPort", OMIT_EMPTY)
          .field("LocalPathPort", OMIT_EMPTY)
          .field("ParsedFromCheck", OMIT_EMPTY, OUTPUT_ONLY)
          .field("Path", OMIT_EMPTY)
          .field("Protocol", OMIT_EMPTY)
          .changeAll(ProxyJson::snakeCase);

  private static final JsonMapping<Expose> EXPOSE =
      JsonMapping.of(Expose.class)
          .field("Checks", OMIT_EMPTY)
          .field("Paths", EXPOSED_PATH.list(), OMIT_EMPTY);

  /// [Proxy#expose] is a document.
  private static final JsonType<String> EXPOSE_TEXT = EXPOSE.as(ProxyJson::parse, ProxyJson::print);

  private static final JsonType<String> GATEWAY = TEXT.inside("Mode", OMIT_EMPTY);

  private static final JsonMapping<Proxy> TRANSPARENT =
      JsonMapping.of(Proxy.class)
          .field("OutboundListenerPort", OMIT_EMPTY)
          .field("DialedDirectly", OMIT_EMPTY)
          .changeAll(ProxyJson::snakeCase);

  private static final JsonMapping<AccessLogs> ACCESS_LOGS =
      JsonMapping.of(AccessLogs.class)
          .field("Enabled", OMIT_EMPTY)
          .field("DisableListenerLogs", OMIT_EMPTY)
          .field("Type", OMIT_EMPTY)
          .field("Path", OMIT_EMPTY)
          .field("JSONFormat", OMIT_EMPTY, alias("json_format"))
          .field("TextFormat", OMIT_EMPTY)
          .changeAll(ProxyJson::snakeCase);

  private static final JsonMapping<Extension> EXTENSION =
      JsonMapping.of(Extension.class)
          .field("Name")
          .field("Required")
          .field("Arguments", DOCUMENT, OMIT_EMPTY)
          .field("ConsulVersion")
          .field("EnvoyVersion")
          .changeAll(ProxyJson::snakeCase);

  private static final JsonMapping<EnvoySettings> ENVOY =
      JsonMapping.of(EnvoySettings.class)
          .field("MutualTLSMode", alias("mutual_tls_mode"))
          .field("AccessLogs", ACCESS_LOGS, orElse(AccessLogs.NONE))
          .field("EnvoyExtensions", "extensions", EXTENSION.list())
          .changeAll(_ -> OMIT_EMPTY)
          .changeAll(_ -> AFTER_CONSUL_1_10);

  public static final JsonMapping<Upstream> UPSTREAM =
      JsonMapping.of(Upstream.class)
          .field("DestinationType")
          .field("DestinationName")
          .field("Datacenter")
          .field("LocalBindAddress", OMIT_EMPTY)
          .field("LocalBindPort", OMIT_EMPTY)
          .field("LocalBindSocketPath", OMIT_EMPTY, NO_FILTER)
          .field("LocalBindSocketMode", OMIT_EMPTY, NO_FILTER)
          .field("Config", DOCUMENT, OMIT_EMPTY)
          .field("MeshGateway", GATEWAY)
          .computed("DestinationNamespace", TEXT, _ -> "", FILTER_ONLY)
          .accepts("DestinationPartition")
          .changeAll(ProxyJson::snakeCase);

  /// The form of the catalog.
  public static final JsonMapping<Proxy> PROXY =
      JsonMapping.of(Proxy.class)
          .field("DestinationServiceName", OMIT_EMPTY)
          .field("DestinationServiceID", OMIT_EMPTY)
          .field("LocalServiceAddress", OMIT_EMPTY)
          .field("LocalServicePort", OMIT_EMPTY)
          .field("LocalServiceSocketPath", OMIT_EMPTY)
          .field("Mode")
          .group("TransparentProxy", TRANSPARENT, OMIT_EMPTY)
          .field("Config", DOCUMENT, OMIT_EMPTY)
          .field("Upstreams", UPSTREAM.list(), OMIT_EMPTY)
          .field("MeshGateway", GATEWAY)
          .field("Expose", new JsonType.Custom<>(EXPOSE_TEXT, DOCUMENT::write, EXPOSE_TEXT::read))
          .include("envoy", ENVOY)
          .changeAll(ProxyJson::snakeCase);

  /// The form of an agent, which omits more.
  public static final JsonMapping<Proxy> LOCAL_PROXY =
      PROXY
          .change("Mode", OMIT_EMPTY)
          .change(
              "Upstreams",
              UPSTREAM
                  .change("DestinationType", OMIT_EMPTY)
                  .change("Datacenter", OMIT_EMPTY)
                  .list());

  private ProxyJson() {}

  /// Lets requests spell a name as configuration files do.
  public static FieldOption snakeCase(String name) {
    return alias(Ascii.lower(WORD_BOUNDARY.matcher(name).replaceAll("_")));
  }

  private static Expose parse(String document) {
    try {
      return EXPOSE.read(
          new SyntaxFields(JsonSyntaxParser.parse(document.isEmpty() ? "{}" : document)));
    } catch (SyntaxException | JsonDecodeException e) {
      throw new IllegalStateException("failed to read the stored settings of a proxy", e);
    }
  }

  private static String print(Expose expose) {
    return EXPOSE.isEmpty(expose) ? "" : new String(EXPOSE.bytes(expose), UTF_8);
  }
}
