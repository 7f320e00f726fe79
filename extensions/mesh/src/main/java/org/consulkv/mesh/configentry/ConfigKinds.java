package org.consulkv.mesh.configentry;

import static org.consulkv.mesh.configentry.FieldType.Field.always;
import static org.consulkv.mesh.configentry.FieldType.Field.optional;
import static org.consulkv.mesh.configentry.FieldType.Field.since;
import static org.consulkv.mesh.configentry.FieldType.Scalar.DECIMAL;
import static org.consulkv.mesh.configentry.FieldType.Scalar.DURATION;
import static org.consulkv.mesh.configentry.FieldType.Scalar.FLAG;
import static org.consulkv.mesh.configentry.FieldType.Scalar.INTEGER;
import static org.consulkv.mesh.configentry.FieldType.Scalar.NANOS;
import static org.consulkv.mesh.configentry.FieldType.Scalar.OPAQUE;
import static org.consulkv.mesh.configentry.FieldType.Scalar.TEXT;
import static org.consulkv.mesh.configentry.FieldType.Scalar.WORD;
import static org.consulkv.mesh.configentry.FieldType.struct;
import static org.consulkv.state.configentry.ConfigEntry.INGRESS_GATEWAY;
import static org.consulkv.state.configentry.ConfigEntry.TERMINATING_GATEWAY;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.mesh.configentry.FieldType.ListOf;
import org.consulkv.mesh.configentry.FieldType.MapOf;
import org.consulkv.mesh.configentry.FieldType.Struct;
import org.consulkv.mesh.configentry.FieldType.Zero;
import org.consulkv.state.configentry.ConfigEntry;

/// The kinds of configuration entries and their fields, as Consul's documentation lists them. A new
/// kind or field is a line here; rules beyond types are in [ConfigEntryValidator].
///
/// Entries are stored as generic values and not as a class for each kind, because most of their
/// fields are only stored and returned. A new field needs no new encoding.
final class ConfigKinds {
  static final String MESH = "mesh";
  static final String SERVICE_INTENTIONS = ConfigEntry.SERVICE_INTENTIONS;

  private static final ListOf TEXTS = new ListOf(TEXT);
  private static final MapOf META = new MapOf(TEXT);
  private static final Struct MESH_GATEWAY = struct(optional("Mode", TEXT));
  private static final Struct TRANSPARENT_PROXY =
      struct(optional("OutboundListenerPort", INTEGER), optional("DialedDirectly", FLAG));

  private static final Struct EXPOSE =
      struct(
          optional("Checks", FLAG),
          optional(
              "Paths",
              new ListOf(
                  struct(
                      optional("ListenerPort", INTEGER),
                      optional("Path", TEXT),
                      optional("LocalPathPort", INTEGER),
                      optional("Protocol", TEXT),
                      optional("ParsedFromCheck", FLAG)))));

  private static final Struct UPSTREAM =
      struct(
          optional("Name", TEXT),
          optional("EnvoyListenerJSON", TEXT),
          optional("EnvoyClusterJSON", TEXT),
          optional("Protocol", WORD),
          optional("ConnectTimeoutMs", INTEGER),
          optional(
              "Limits",
              struct(
                  always("MaxConnections", INTEGER),
                  always("MaxPendingRequests", INTEGER),
                  always("MaxConcurrentRequests", INTEGER))),
          optional("PassiveHealthCheck", ProxyFields.PASSIVE_HEALTH_CHECK),
          since(14, "BalanceOutboundConnections", TEXT),
          always("MeshGateway", MESH_GATEWAY));

  private static final Struct SERVICE_DEFAULTS =
      struct(
          always("Kind", TEXT),
          always("Name", TEXT),
          always("Protocol", WORD),
          since(10, "Mode", TEXT),
          since(10, "TransparentProxy", TRANSPARENT_PROXY).with(Zero.ALWAYS),
          always("MeshGateway", MESH_GATEWAY),
          always("Expose", EXPOSE),
          optional("ExternalSNI", TEXT),
          since(16, "MutualTLSMode", TEXT),
          since(13, "Destination", struct(optional("Addresses", TEXTS), optional("Port", INTEGER))),
          since(13, "MaxInboundConnections", INTEGER),
          since(22, "MaxRequestHeadersKB", INTEGER),
          since(14, "LocalConnectTimeoutMs", INTEGER),
          since(14, "LocalRequestTimeoutMs", INTEGER),
          since(14, "BalanceInboundConnections", TEXT),
          since(15, "EnvoyExtensions", new ListOf(ProxyFields.EXTENSION)),
          since(
              10,
              "UpstreamConfig",
              struct(optional("Overrides", new ListOf(UPSTREAM)), optional("Defaults", UPSTREAM))),
          since(9, "Meta", META));

  private static final Struct PROXY_DEFAULTS =
      struct(
          always("Kind", TEXT),
          always("Name", TEXT),
          optional("Config", OPAQUE),
          since(16, "MutualTLSMode", TEXT),
          since(15, "AccessLogs", ProxyFields.ACCESS_LOGS),
          since(15, "EnvoyExtensions", new ListOf(ProxyFields.EXTENSION)),
          since(10, "Mode", TEXT),
          since(10, "TransparentProxy", TRANSPARENT_PROXY).with(Zero.ALWAYS),
          always("MeshGateway", MESH_GATEWAY),
          always("Expose", EXPOSE),
          since(9, "Meta", META));

  private static final ListOf HEADERS =
      new ListOf(
          struct(
              always("Name", TEXT),
              optional("Present", FLAG),
              optional("Exact", TEXT),
              optional("Prefix", TEXT),
              optional("Suffix", TEXT),
              optional("Regex", TEXT),
              optional("Invert", FLAG)));

  private static final ListOf QUERY_PARAMETERS =
      new ListOf(
          struct(
              always("Name", TEXT),
              optional("Present", FLAG),
              optional("Exact", TEXT),
              optional("Regex", TEXT)));

  private static final Struct ROUTE_MATCH =
      struct(
          optional("PathExact", TEXT),
          optional("PathPrefix", TEXT),
          optional("PathRegex", TEXT),
          since(18, "CaseInsensitive", FLAG),
          optional("Header", HEADERS),
          optional("QueryParam", QUERY_PARAMETERS),
          optional("Methods", TEXTS));

  private static final Struct ROUTE_DESTINATION =
      struct(
          optional("Service", TEXT),
          optional("ServiceSubset", TEXT),
          optional("PrefixRewrite", TEXT),
          optional("RequestTimeout", DURATION),
          optional("NumRetries", INTEGER),
          optional("RetryOnConnectFailure", FLAG),
          since(15, "IdleTimeout", DURATION),
          since(14, "RetryOn", TEXTS),
          since(11, "RequestHeaders", ProxyFields.HEADER_CHANGES),
          since(11, "ResponseHeaders", ProxyFields.HEADER_CHANGES),
          optional("RetryOnStatusCodes", new ListOf(INTEGER)));

  private static final Struct SERVICE_ROUTER =
      struct(
          always("Kind", TEXT),
          always("Name", TEXT),
          optional(
              "Routes",
              new ListOf(
                  struct(
                      optional("Match", struct(optional("HTTP", ROUTE_MATCH))),
                      optional("Destination", ROUTE_DESTINATION)))),
          since(9, "Meta", META));

  private static final Struct SERVICE_SPLITTER =
      struct(
          always("Kind", TEXT),
          always("Name", TEXT),
          optional(
              "Splits",
              new ListOf(
                  struct(
                      always("Weight", DECIMAL),
                      since(11, "RequestHeaders", ProxyFields.HEADER_CHANGES),
                      since(11, "ResponseHeaders", ProxyFields.HEADER_CHANGES),
                      optional("Service", TEXT),
                      optional("ServiceSubset", TEXT)))),
          since(9, "Meta", META));

  static final Struct LOAD_BALANCER =
      struct(
          optional("Policy", TEXT),
          optional(
              "RingHashConfig",
              struct(optional("MinimumRingSize", INTEGER), optional("MaximumRingSize", INTEGER))),
          optional("LeastRequestConfig", struct(optional("ChoiceCount", INTEGER))),
          optional(
              "HashPolicies",
              new ListOf(
                  struct(
                      optional("Field", TEXT),
                      optional("FieldValue", TEXT),
                      optional(
                          "CookieConfig",
                          struct(
                              optional("Session", FLAG),
                              optional("TTL", NANOS),
                              optional("Path", TEXT))),
                      optional("SourceIP", FLAG),
                      optional("Terminal", FLAG)))));

  private static final Struct REFERENCE =
      struct(
          optional("Service", TEXT), optional("ServiceSubset", TEXT), optional("Datacenter", TEXT));

  private static final Struct SERVICE_RESOLVER =
      struct(
          always("Kind", TEXT),
          always("Name", TEXT),
          optional("DefaultSubset", TEXT),
          optional(
              "Subsets",
              new MapOf(struct(optional("Filter", TEXT), optional("OnlyPassing", FLAG)))),
          optional("Redirect", REFERENCE),
          optional(
              "Failover",
              new MapOf(
                  struct(
                      optional("Service", TEXT),
                      optional("ServiceSubset", TEXT),
                      optional("Datacenters", TEXTS),
                      since(14, "Targets", new ListOf(REFERENCE))))),
          optional("ConnectTimeout", DURATION),
          since(16, "RequestTimeout", DURATION),
          since(9, "LoadBalancer", LOAD_BALANCER),
          since(9, "Meta", META));

  private static final Struct INGRESS =
      struct(
          always("Kind", TEXT),
          always("Name", TEXT),
          always("TLS", ProxyFields.GATEWAY_TLS),
          since(14, "Defaults", ProxyFields.LIMITS),
          always(
              "Listeners",
              new ListOf(
                  struct(
                      always("Port", INTEGER),
                      since(12, "TLS", ProxyFields.GATEWAY_TLS),
                      always("Protocol", WORD),
                      always(
                          "Services",
                          new ListOf(
                              struct(
                                  always("Name", TEXT),
                                  always("Hosts", TEXTS),
                                  since(12, "TLS", struct(optional("SDS", ProxyFields.SDS))),
                                  since(11, "RequestHeaders", ProxyFields.HEADER_CHANGES),
                                  since(11, "ResponseHeaders", ProxyFields.HEADER_CHANGES),
                                  since(14, "MaxConnections", INTEGER),
                                  since(14, "MaxPendingRequests", INTEGER),
                                  since(14, "MaxConcurrentRequests", INTEGER),
                                  since(15, "PassiveHealthCheck", ProxyFields.PASSIVE_HEALTH_CHECK),
                                  since(9, "Meta", META))))))),
          since(9, "Meta", META));

  private static final Struct TERMINATING =
      struct(
          always("Kind", TEXT),
          always("Name", TEXT),
          optional(
              "Services",
              new ListOf(
                  struct(
                      optional("Name", TEXT),
                      optional("CAFile", TEXT),
                      optional("CertFile", TEXT),
                      optional("KeyFile", TEXT),
                      optional("SNI", TEXT),
                      since(19, "DisableAutoHostRewrite", FLAG)))),
          since(9, "Meta", META));

  private static final Struct MESH_FIELDS =
      struct(
          always("Kind", TEXT),
          always("TransparentProxy", struct(always("MeshDestinationsOnly", FLAG))),
          since(16, "AllowEnablingPermissiveMutualTLS", FLAG),
          since(20, "ValidateClusters", FLAG),
          since(
              12,
              "TLS",
              struct(
                  optional("Incoming", ProxyFields.TLS_VERSIONS),
                  optional("Outgoing", ProxyFields.TLS_VERSIONS))),
          since(13, "HTTP", ProxyFields.MESH_HTTP),
          since(9, "Meta", META));

  private static final ListOf PERMISSION_HEADERS =
      new ListOf(
          struct(
              always("Name", TEXT),
              optional("Present", FLAG),
              optional("Exact", TEXT),
              optional("Prefix", TEXT),
              optional("Suffix", TEXT),
              optional("Regex", TEXT),
              optional("Invert", FLAG),
              since(21, "Contains", TEXT),
              since(21, "IgnoreCase", FLAG)));

  private static final Struct PERMISSION_MATCH =
      struct(
          optional("PathExact", TEXT),
          optional("PathPrefix", TEXT),
          optional("PathRegex", TEXT),
          optional("Header", PERMISSION_HEADERS),
          optional("Methods", TEXTS));

  private static final Struct INTENTIONS =
      struct(
          always("Kind", TEXT),
          always("Name", TEXT),
          optional(
              "Sources",
              new ListOf(
                  struct(
                      always("Name", TEXT),
                      optional("Action", TEXT),
                      optional(
                          "Permissions",
                          new ListOf(
                              struct(always("Action", TEXT), optional("HTTP", PERMISSION_MATCH)))),
                      always("Precedence", INTEGER),
                      always("Type", TEXT),
                      optional("Description", TEXT)))),
          since(9, "Meta", META));

  private static final Map<String, Struct> KINDS =
      Map.of(
          "service-defaults",
          SERVICE_DEFAULTS,
          "proxy-defaults",
          PROXY_DEFAULTS,
          "service-router",
          SERVICE_ROUTER,
          "service-splitter",
          SERVICE_SPLITTER,
          "service-resolver",
          SERVICE_RESOLVER,
          INGRESS_GATEWAY,
          INGRESS,
          TERMINATING_GATEWAY,
          TERMINATING,
          MESH,
          MESH_FIELDS,
          SERVICE_INTENTIONS,
          INTENTIONS);

  /// The kinds that only Envoy, cluster peering or Consul's paid edition use.
  static final Set<String> EXCLUDED =
      Set.of(
          "api-gateway",
          "bound-api-gateway",
          "http-route",
          "tcp-route",
          "inline-certificate",
          "file-system-certificate",
          "jwt-provider",
          "inference-gateway",
          "product-usage",
          "rate-limit",
          "exported-services",
          "sameness-group",
          "control-plane-request-limit");

  private ConfigKinds() {}

  static Set<String> names() {
    return KINDS.keySet();
  }

  /// The fields of a kind; empty if there is no such kind.
  static Optional<Struct> fields(String kind) {
    return Optional.ofNullable(KINDS.get(kind));
  }
}
