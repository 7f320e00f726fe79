package org.consulkv.server.discovery.catalog;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.text.ErrorList;
import org.consulkv.net.Ascii;
import org.consulkv.state.catalog.EnvoySettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;
import org.consulkv.state.catalog.Service;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/// Validates the configuration of proxies and gateways in the service mesh.
public final class MeshValidator {
  private static final String LOOPBACK = "127.0.0.1";
  private static final Set<String> TLS_MODES = Set.of("", "strict", "permissive");
  private static final Set<String> UPSTREAM_TYPES = Set.of("", "service", "prepared_query");
  private static final Set<String> GATEWAYS =
      Set.of(Service.MESH_GATEWAY, Service.TERMINATING_GATEWAY, Service.INGRESS_GATEWAY);

  private static final int MAX_DOCUMENT_DEPTH = 100;
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(MAX_DOCUMENT_DEPTH).build())
          .build();

  private MeshValidator() {}

  public static boolean isProxyOrGateway(Service service) {
    return service.kind().equals(Service.PROXY) || GATEWAYS.contains(service.kind());
  }

  /// Returns all errors in one text, with Consul's messages; empty if there are none.
  public static Optional<String> problem(Service service) {
    List<String> errors = errors(service);
    if (errors.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(ErrorList.text(errors.size(), errors));
  }

  static List<String> errors(Service service) {
    Proxy proxy = service.mesh().proxy();
    if (proxy.upstreams().size() > Proxy.MAX_UPSTREAMS) {
      return List.of("Proxy.Upstreams may have at most " + Proxy.MAX_UPSTREAMS + " elements");
    }
    List<String> errors = new ArrayList<>();
    addEnvoyErrors(proxy.envoy(), errors);
    addDocumentErrors("Proxy.Config", proxy.config(), errors);
    addDocumentErrors("Proxy.Expose", proxy.expose(), errors);
    proxy
        .upstreams()
        .forEach(it -> addDocumentErrors("Proxy.Upstreams.Config", it.config(), errors));
    if (service.kind().equals(Service.PROXY)) {
      addProxyErrors(service, errors);
    } else if (GATEWAYS.contains(service.kind())) {
      addGatewayErrors(service, errors);
    } else {
      addKindErrors(service.kind(), errors);
    }
    return Collections.unmodifiableList(errors);
  }

  private static void addEnvoyErrors(EnvoySettings envoy, List<String> errors) {
    if (!TLS_MODES.contains(envoy.mutualTlsMode())) {
      errors.add("Proxy.MutualTLSMode must be strict or permissive");
    }
    if (envoy.extensions().size() > EnvoySettings.MAX_EXTENSIONS) {
      errors.add(
          "Proxy.EnvoyExtensions may have at most " + EnvoySettings.MAX_EXTENSIONS + " elements");
      return;
    }
    for (EnvoySettings.Extension extension : envoy.extensions()) {
      addDocumentErrors("Proxy.EnvoyExtensions.Arguments", extension.arguments(), errors);
    }
  }

  /// Every response that lists the service contains these documents.
  private static void addDocumentErrors(String field, String document, List<String> errors) {
    if (!document.isEmpty() && !isObject(document)) {
      errors.add(field + " must be a JSON object of at most " + MAX_DOCUMENT_DEPTH + " levels");
    }
  }

  private static boolean isObject(String document) {
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), document)) {
      return json.nextToken() == JsonToken.START_OBJECT && json.skipChildren().nextToken() == null;
    } catch (JacksonException _) {
      return false;
    }
  }

  /// Unknown kinds are accepted, as in Consul, unless they only look like a proxy or gateway.
  private static void addKindErrors(String kind, List<String> errors) {
    String lower = Ascii.lower(kind);
    if (lower.equals(Service.PROXY) || GATEWAYS.contains(lower)) {
      errors.add("Kind must be lowercase: \"" + lower + "\"");
    }
  }

  private static void addProxyErrors(Service service, List<String> errors) {
    Proxy proxy = service.mesh().proxy();
    if (proxy.destinationServiceName().isBlank()) {
      errors.add("Proxy.DestinationServiceName must be non-empty for Connect proxy services");
    } else if (proxy.destinationServiceName().equals("*")) {
      errors.add("Proxy.DestinationServiceName must not be a wildcard for Connect proxy services");
    }
    if (service.port() == 0 && service.socketPath().isEmpty()) {
      errors.add("Port or SocketPath must be set for a Connect proxy");
    }
    if (service.mesh().connectNative()) {
      errors.add("A Proxy cannot also be Connect Native, only typical services");
    }
    addUpstreamErrors(proxy.upstreams(), errors);
  }

  /// An ingress gateway needs no port: its configuration entry lists its listeners.
  private static void addGatewayErrors(Service service, List<String> errors) {
    String kind = service.kind();
    Proxy proxy = service.mesh().proxy();
    if (service.port() == 0 && !kind.equals(Service.INGRESS_GATEWAY)) {
      errors.add("Port must be non-zero for a " + kind);
    }
    if (service.mesh().connectNative()) {
      errors.add("Connect.Native cannot be set for a " + kind);
    }
    if (!proxy.destinationServiceName().isEmpty()) {
      errors.add("Proxy.DestinationServiceName cannot be set for a " + kind);
    }
    if (!proxy.upstreams().isEmpty()) {
      errors.add("Proxy.Upstreams cannot be set for a " + kind);
    }
  }

  private static void addUpstreamErrors(List<Upstream> upstreams, List<String> errors) {
    Set<String> listeners = new HashSet<>();
    for (Upstream upstream : upstreams) {
      if (upstream.destinationName().isEmpty()) {
        errors.add("upstream destination name cannot be empty");
        continue;
      }
      if (upstream.destinationName().equals("*")) {
        errors.add("upstream destination name cannot be a wildcard");
      }
      if (!UPSTREAM_TYPES.contains(upstream.destinationType())) {
        errors.add(
            "unknown upstream destination type: \""
                + upstream.destinationType()
                + "\"; expected service or prepared_query");
      }
      if (upstream.localBindPort() == 0 && upstream.localBindSocketPath().isEmpty()) {
        errors.add("upstream local bind port or local socket path must be defined and nonzero");
        continue;
      }
      String listener = listener(upstream);
      if (!listeners.add(listener)) {
        errors.add(
            "upstreams cannot contain duplicates by local bind address and port or unix path; \""
                + listener
                + "\" is specified twice");
      }
    }
  }

  /// The address on which the proxy accepts connections to the upstream.
  private static String listener(Upstream upstream) {
    if (upstream.localBindPort() == 0) {
      return upstream.localBindSocketPath();
    }
    String address = upstream.localBindAddress();
    return (address.isEmpty() ? LOOPBACK : address) + ":" + upstream.localBindPort();
  }
}
