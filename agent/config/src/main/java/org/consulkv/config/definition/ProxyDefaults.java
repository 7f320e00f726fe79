package org.consulkv.config.definition;

import static org.consulkv.state.configentry.ConfigEntry.PROXY_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_DEFAULTS;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.FoldedName;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.net.Ascii;
import org.consulkv.server.discovery.catalog.MeshValidator;
import org.consulkv.server.format.json.JsonDocument;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigTree;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.jspecify.annotations.Nullable;

/// Defaults for proxies and gateways from the configuration entries `service-defaults` and
/// `proxy-defaults`. A proxy's own definition takes precedence, then the defaults of its service,
/// then those of all proxies.
///
/// The agent merges them and not the server, so reads of the catalog do not pay for it.
///
/// @param global the entry `proxy-defaults`
/// @param services the entries `service-defaults`, by the service's name in lower case
public record ProxyDefaults(Fields global, Map<String, Fields> services) {
  public static final ProxyDefaults NONE = new ProxyDefaults(Fields.NONE, Map.of());

  private static final String PROTOCOL = "protocol";

  /// The fields of `service-defaults` that Consul's agents expect in the proxy's `Config`.
  private static final List<String> INBOUND_SETTINGS =
      List.of(
          "MaxInboundConnections",
          "LocalConnectTimeoutMs",
          "LocalRequestTimeoutMs",
          "BalanceInboundConnections");

  public ProxyDefaults {
    services = HashTables.copyOf(services);
  }

  /// @param entries entries of kinds other than `service-defaults` and `proxy-defaults` are ignored
  public static ProxyDefaults of(List<ConfigEntry> entries) {
    Fields global = Fields.NONE;
    Map<String, Fields> services = new HashMap<>();
    for (ConfigEntry entry : entries) {
      if (entry.kind().equals(PROXY_DEFAULTS)) {
        global = entry.data();
      } else if (entry.kind().equals(SERVICE_DEFAULTS)) {
        services.put(FoldedName.fold(entry.name()), entry.data());
      }
    }
    return new ProxyDefaults(global, services);
  }

  /// Returns the service with the defaults applied, if it is a proxy or a gateway.
  public Service applyTo(Service service) {
    if (!MeshValidator.isProxyOrGateway(service) || equals(NONE)) {
      return service;
    }
    Proxy proxy = service.mesh().proxy();
    Fields serviceDefaults =
        defaultsOf(
            service.kind().equals(Service.PROXY) ? proxy.destinationServiceName() : service.name());
    Map<String, @Nullable Object> config = ConfigTree.plain(global.object("Config"));
    putProtocol(config, serviceDefaults);
    Proxy completed =
        proxy.toBuilder()
            .config(merged(config, proxy.config()))
            .mode(first(proxy.mode(), serviceDefaults.text("Mode"), global.text("Mode")))
            .outboundListenerPort(outboundPort(proxy, serviceDefaults))
            .dialedDirectly(
                proxy.dialedDirectly()
                    || serviceDefaults.object("TransparentProxy").has("DialedDirectly")
                    || global.object("TransparentProxy").has("DialedDirectly"))
            .meshGateway(first(proxy.meshGateway(), gateway(serviceDefaults), gateway(global)))
            .expose(first(proxy.expose(), expose(serviceDefaults), expose(global)))
            .upstreams(upstreams(proxy, serviceDefaults))
            .build();
    return service.withMesh(new MeshSettings(service.mesh().connectNative(), completed));
  }

  /// Returns the defaults for the proxies of a service, for an agent of Consul that merges them
  /// itself. `UpstreamConfigs` has those of each upstream; of a transparent proxy also those of all
  /// others, under the name `*`.
  ///
  /// @param mode of the proxy as it was registered
  /// @param gateway the mode in which it uses mesh gateways, as it was registered
  public Map<String, @Nullable Object> resolve(
      String service, List<String> upstreams, String mode, String gateway) {
    Fields own = defaultsOf(service);
    Map<String, @Nullable Object> config = ConfigTree.plain(global.object("Config"));
    putProtocol(config, own);
    for (String name : INBOUND_SETTINGS) {
      ConfigValue value = own.get(name);
      if (value != null) {
        config.put(snakeCase(name), ConfigTree.plain(value));
      }
    }
    String defaultMode = first(own.text("Mode"), global.text("Mode"));
    Map<String, @Nullable Object> transparent = ConfigTree.plain(global.object("TransparentProxy"));
    transparent.putAll(ConfigTree.plain(own.object("TransparentProxy")));

    Set<String> names = new LinkedHashSet<>(upstreams);
    Fields upstreamConfig = own.object("UpstreamConfig");
    upstreamConfig.objects("Overrides").forEach(override -> names.add(override.text("Name")));
    if (first(mode, defaultMode).equals("transparent") && upstreamConfig.has("Defaults")) {
      names.add("*");
    }
    Map<String, Object> byUpstream = new LinkedHashMap<>();
    for (String name : names) {
      Map<String, @Nullable Object> settings = new LinkedHashMap<>();
      String use = first(putUpstream(settings, own, name), gateway);
      // An entry stores 0 for a limit that is not set, which Envoy would enforce.
      if (settings.get("limits") instanceof Map<?, ?> limits) {
        limits.values().removeIf(limit -> limit instanceof Number n && n.doubleValue() == 0);
      }
      if (!use.isEmpty()) {
        settings.put("mesh_gateway", Map.of("Mode", use));
      }
      if (!settings.isEmpty()) {
        byUpstream.put(name, settings);
      }
    }

    Map<String, @Nullable Object> resolved = new LinkedHashMap<>();
    resolved.put("ProxyConfig", config.isEmpty() ? null : config);
    resolved.put("Mode", defaultMode);
    resolved.put("TransparentProxy", transparent);
    resolved.put("MeshGateway", Map.of("Mode", first(gateway(own), gateway(global))));
    resolved.put(
        "Expose", ConfigTree.plain((expose(own).isEmpty() ? global : own).object("Expose")));
    resolved.put("UpstreamConfigs", byUpstream);
    resolved.put("Meta", own.has("Meta") ? ConfigTree.plain(own.object("Meta")) : null);
    resolved.put("AccessLogs", ConfigTree.plain(global.object("AccessLogs")));
    resolved.put("MutualTLSMode", first(own.text("MutualTLSMode"), global.text("MutualTLSMode")));
    resolved.put(
        "EnvoyExtensions",
        Stream.of(global, own)
            .flatMap(entry -> entry.objects("EnvoyExtensions").stream())
            .map(extension -> ConfigTree.plain(extension))
            .toList());
    return resolved;
  }

  private Fields defaultsOf(String service) {
    return services.getOrDefault(FoldedName.fold(service), Fields.NONE);
  }

  private static void putProtocol(Map<String, @Nullable Object> config, Fields defaults) {
    if (!defaults.text("Protocol").isEmpty()) {
      config.put(PROTOCOL, defaults.text("Protocol"));
    }
  }

  private int outboundPort(Proxy proxy, Fields serviceDefaults) {
    if (proxy.outboundListenerPort() != 0) {
      return proxy.outboundListenerPort();
    }
    int port = (int) serviceDefaults.object("TransparentProxy").number("OutboundListenerPort");
    return port != 0
        ? port
        : (int) global.object("TransparentProxy").number("OutboundListenerPort");
  }

  /// An upstream uses the protocol of its own service, unless the proxy's service overrides it.
  private List<Upstream> upstreams(Proxy proxy, Fields serviceDefaults) {
    List<Upstream> completed = new ArrayList<>();
    for (Upstream upstream : proxy.upstreams()) {
      Map<String, @Nullable Object> config = new LinkedHashMap<>();
      String gateway =
          upstream.destinationType().equals("prepared_query")
              ? ""
              : putUpstream(config, serviceDefaults, upstream.destinationName());
      completed.add(
          upstream.with(merged(config, upstream.config()), first(upstream.meshGateway(), gateway)));
    }
    return completed;
  }

  /// Adds the defaults of an upstream.
  ///
  /// @return the mode in which it uses mesh gateways; empty if none is set
  private String putUpstream(
      Map<String, @Nullable Object> config, Fields serviceDefaults, String name) {
    String protocol = global.object("Config").text(PROTOCOL);
    if (!protocol.isEmpty()) {
      config.put(PROTOCOL, protocol);
    }
    putProtocol(config, defaultsOf(name));
    String gateway = "";
    for (Fields overrides : upstreamConfigs(serviceDefaults, name)) {
      putAll(config, overrides);
      gateway = first(gateway(overrides), gateway);
    }
    return gateway;
  }

  /// Returns a service's configuration for an upstream: first the one for all upstreams, then the
  /// overrides for this one.
  private static List<Fields> upstreamConfigs(Fields serviceDefaults, String upstream) {
    Fields all = serviceDefaults.object("UpstreamConfig");
    List<Fields> configs = new ArrayList<>(List.of(all.object("Defaults")));
    all.objects("Overrides").stream()
        .filter(override -> FoldedName.same(override.text("Name"), upstream))
        .forEach(configs::add);
    return configs;
  }

  private static void putAll(Map<String, @Nullable Object> config, Fields overrides) {
    overrides
        .fields()
        .forEach((name, value) -> {
          if (!name.equals("Name") && !name.equals("MeshGateway")) {
            config.put(snakeCase(name), ConfigTree.plain(value));
          }
        });
    config.remove(PROTOCOL, "");
  }

  /// Returns `connect_timeout_ms` for `ConnectTimeoutMs` and `envoy_listener_json` for
  /// `EnvoyListenerJSON`.
  private static String snakeCase(String name) {
    return Ascii.lower(name.replaceAll("(?<=[a-z])(?=[A-Z])", "_"));
  }

  /// @param own a JSON object whose fields take precedence
  private static String merged(Map<String, @Nullable Object> defaults, String own) {
    if (defaults.isEmpty()) {
      return own;
    }
    Map<String, @Nullable Object> all = new LinkedHashMap<>(defaults);
    try {
      if (!own.isEmpty() && JsonSyntaxParser.parse(own).plain() instanceof Map<?, ?> fields) {
        fields.forEach((name, value) -> all.put(String.valueOf(name), value));
      }
    } catch (SyntaxException e) {
      throw new IllegalStateException("the configuration of a proxy is not valid JSON", e);
    }
    return JsonDocument.of(all);
  }

  private static String first(String... texts) {
    for (String text : texts) {
      if (!text.isEmpty()) {
        return text;
      }
    }
    return "";
  }

  private static String gateway(Fields defaults) {
    return defaults.object("MeshGateway").text("Mode");
  }

  private static String expose(Fields defaults) {
    return JsonDocument.of(ConfigTree.plain(defaults.object("Expose")));
  }
}
