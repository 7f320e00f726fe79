package org.consulkv.http.definition;

import java.util.Map;

/// Go's names of the types of request bodies. They appear in errors that clients show.
final class GoTypeNames {
  private static final String CHECK_FIELDS =
      "Interval interface {}; Timeout interface {}; TTL interface {};"
          + " DeregisterCriticalServiceAfter interface {}; Args []string \"json:\\\"args\\\"\";"
          + " ScriptArgsSnake []string \"json:\\\"script_args\\\"\";"
          + " DeregisterCriticalServiceAfterSnake interface {}"
          + " \"json:\\\"deregister_critical_service_after\\\"\"; DockerContainerIDSnake string"
          + " \"json:\\\"docker_container_id\\\"\"; TLSServerNameSnake string"
          + " \"json:\\\"tls_server_name\\\"\"; TLSSkipVerifySnake bool"
          + " \"json:\\\"tls_skip_verify\\\"\"; GRPCUseTLSSnake bool"
          + " \"json:\\\"grpc_use_tls\\\"\"; ";

  /// A check in the definition of a service.
  static final String CHECK =
      "struct { "
          + CHECK_FIELDS
          + "ServiceID string \"json:\\\"ServiceID\\\"\"; ServiceIDSnake string"
          + " \"json:\\\"service_id\\\"\"; *structs.Alias }";

  /// The body of `check/register`.
  static final String CHECK_BODY =
      "struct { "
          + CHECK_FIELDS
          + "ServiceIDSnake string \"json:\\\"service_id\\\"\"; DisableRedirectsSnake bool"
          + " \"json:\\\"disable_redirects\\\"\"; *structs.Alias }";

  /// The body of `service/register`.
  static final String SERVICE_BODY =
      "struct { EnableTagOverrideSnake bool \"json:\\\"enable_tag_override\\\"\";"
          + " TaggedAddressesSnake map[string]structs.ServiceAddress"
          + " \"json:\\\"tagged_addresses\\\"\"; *structs.Alias }";

  private static final Map<String, String> FIELDS =
      Map.of(
          "check", CHECK,
          "checks", "structs.CheckTypes",
          "weights", "structs.Weights",
          "proxy", "structs.ConnectProxyConfig",
          "connect", "structs.ServiceConnect",
          "upstreams", "structs.Upstreams",
          "mesh_gateway", "structs.MeshGatewayConfig",
          "transparent_proxy", "structs.TransparentProxyConfig",
          "expose", "structs.ExposeConfig");

  private static final Map<String, String> ELEMENTS =
      Map.of("checks", CHECK, "upstreams", "structs.Upstream", "paths", "structs.ExposePath");

  private GoTypeNames() {}

  /// The type of a list's elements.
  static String ofElement(String list) {
    return ELEMENTS.getOrDefault(list, "struct");
  }

  /// The type of a field, by its name in configuration files.
  static String of(String field) {
    return FIELDS.getOrDefault(field, "struct");
  }
}
