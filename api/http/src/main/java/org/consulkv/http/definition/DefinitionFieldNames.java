package org.consulkv.http.definition;

import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.text.Ascii;

/// The fields that definitions in request bodies may have. Names are not case-sensitive. Some may
/// also be spelled as in configuration files.
final class DefinitionFieldNames {
  static final List<String> SERVICE =
      List.of(
          "ID",
          "Name",
          "Kind",
          "Tags",
          "Address",
          "TaggedAddresses",
          "tagged_addresses",
          "Meta",
          "Port",
          "SocketPath",
          "Weights",
          "EnableTagOverride",
          "enable_tag_override",
          "Token",
          "Check",
          "Checks",
          "Proxy",
          "Connect",
          "Locality");

  private static final List<String> CONNECT =
      List.of("Native", "SidecarService", "sidecar_service");

  private static final List<String> PROXY =
      withSnakeCase(
          "DestinationServiceName",
          "DestinationServiceID",
          "LocalServiceAddress",
          "LocalServicePort",
          "LocalServiceSocketPath",
          "Mode",
          "TransparentProxy",
          "MeshGateway",
          "Config",
          "Expose",
          "Upstreams");

  private static final List<String> UPSTREAM =
      withSnakeCase(
          "DestinationType",
          "DestinationName",
          "Datacenter",
          "LocalBindAddress",
          "LocalBindPort",
          "LocalBindSocketPath",
          "LocalBindSocketMode",
          "MeshGateway",
          "Config");

  private static final List<String> TRANSPARENT_PROXY =
      withSnakeCase("OutboundListenerPort", "DialedDirectly");

  private static final List<String> EXPOSED_PATH =
      withSnakeCase("ListenerPort", "Path", "LocalPathPort", "Protocol", "ParsedFromCheck");

  static final List<String> ADDRESS = List.of("Address", "Port");

  private static final List<String> WEIGHTS = List.of("Passing", "Warning");

  private static final List<String> ANY_CHECK =
      List.of(
          "Name",
          "Notes",
          "ServiceID",
          "service_id",
          "Status",
          "TTL",
          "Interval",
          "Timeout",
          "DeregisterCriticalServiceAfter",
          "deregister_critical_service_after",
          "SuccessBeforePassing",
          "FailuresBeforeWarning",
          "FailuresBeforeCritical",
          "OutputMaxSize",
          "HTTP",
          "Method",
          "Header",
          "Body",
          "DisableRedirects",
          "TCP",
          "TCPUseTLS",
          "UDP",
          "GRPC",
          "GRPCUseTLS",
          "grpc_use_tls",
          "H2PING",
          "H2PingUseTLS",
          "Args",
          "ScriptArgs",
          "script_args",
          "Shell",
          "DockerContainerID",
          "docker_container_id",
          "OSService",
          "AliasNode",
          "AliasService",
          "TLSServerName",
          "tls_server_name",
          "TLSSkipVerify",
          "tls_skip_verify");

  /// A check that is registered separately has an `ID`.
  static final List<String> CHECK = with("ID", "Token", "disable_redirects");

  /// A check in the definition of a service has a `CheckID`.
  private static final List<String> CHECK_OF_SERVICE = with("CheckID", "ProxyHTTP", "ProxyGRPC");

  private DefinitionFieldNames() {}

  /// The fields of a nested object, by its name in configuration files.
  static List<String> of(String object) {
    return switch (object) {
      case "check", "checks" -> CHECK_OF_SERVICE;
      case "weights" -> WEIGHTS;
      case "connect" -> CONNECT;
      case "sidecar_service" -> SERVICE;
      case "proxy" -> PROXY;
      case "upstreams" -> UPSTREAM;
      case "transparent_proxy" -> TRANSPARENT_PROXY;
      case "mesh_gateway" -> List.of("Mode");
      case "expose" -> List.of("Checks", "Paths");
      case "paths" -> EXPOSED_PATH;
      default -> throw new IllegalArgumentException("unknown object in a definition: " + object);
    };
  }

  /// The names, and their spelling in configuration files.
  private static List<String> withSnakeCase(String... names) {
    return Stream.of(names)
        .flatMap(name -> Stream.of(name, Ascii.lower(name.replaceAll("(?<=[a-z])(?=[A-Z])", "_"))))
        .distinct()
        .toList();
  }

  private static List<String> with(String... more) {
    return Stream.concat(ANY_CHECK.stream(), Stream.of(more)).toList();
  }
}
