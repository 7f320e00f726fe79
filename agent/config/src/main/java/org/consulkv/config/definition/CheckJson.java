package org.consulkv.config.definition;

import static org.consulkv.server.format.json.FieldOption.INPUT_ONLY;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.alias;
import static org.consulkv.server.format.json.FieldOption.orElse;
import static org.consulkv.server.format.json.FieldOption.readBy;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.FieldSource;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;

/// The JSON of a check's definition, in requests, configuration files and saved files.
public final class CheckJson {
  /// A value that is neither a string nor a number counts as missing.
  private static final FieldOption LOOSE =
      readBy((in, name) -> Objects.requireNonNullElse(in.looseDuration(name), Duration.ZERO));

  /// An invalid status is read as none; see [#hasInvalidStatus].
  private static final JsonType<CheckStatus> STATUS =
      TEXT.as(CheckStatus::text, text -> CheckStatus.of(text).orElse(null));

  /// Keys store their own checks as JSON and compare the bytes, so the order must not change.
  private static final JsonMapping<Probe> PROBE =
      JsonMapping.of(Probe.class)
          .field("HTTP")
          .field("Method")
          .field("Header")
          .field("Body")
          .field("DisableRedirects", alias("disable_redirects"))
          .field("ExpectStatus", "expectations.statuses", INT32.list(), alias("expect_status"))
          .field("ExpectBody", "expectations.expectBody", alias("expect_body"))
          .field("RejectBody", "expectations.rejectBody", alias("reject_body"))
          .field(
              "CertificateWarningDays",
              "expectations.certificateWarningDays",
              alias("certificate_warning_days"))
          .field("TCP")
          .field("TCPUseTLS", alias("tcp_use_tls"))
          .field("UDP")
          .field("GRPC")
          .field("GRPCUseTLS", alias("grpc_use_tls"))
          .field("H2PING")
          .field("H2PingUseTLS", orElse(true), alias("h2ping_use_tls"))
          .field("TLSServerName", "tls.serverName", alias("tls_server_name"))
          .field("TLSSkipVerify", "tls.skipVerify", alias("tls_skip_verify"))
          .field("ProxyHTTP")
          .field("Args", INPUT_ONLY)
          .field("ScriptArgs", "args", alias("script_args"), readBy(CheckJson::args))
          .field("Shell")
          .field("DockerContainerID", alias("docker_container_id"))
          .field("OSService", alias("os_service"))
          .field("AliasNode", "alias.node", alias("alias_node"))
          .field("AliasService", "alias.serviceId", alias("alias_service"));

  /// The form of files. Fields that are missing, such as the id, stay empty.
  public static final JsonMapping<CheckDefinition> DEFINITION =
      JsonMapping.of(CheckDefinition.class)
          .field("CheckID", "id")
          .field("ID", INPUT_ONLY, readBy(CheckJson::id))
          .field("Name")
          .field("Notes")
          .field("ServiceID", alias("service_id"))
          .field("Token")
          .field("Status", STATUS)
          .field("TTL", LOOSE)
          .field("Interval", LOOSE)
          .field("Timeout", LOOSE)
          .field(
              "DeregisterCriticalServiceAfter",
              "deregisterAfter",
              LOOSE,
              alias("deregister_critical_service_after"))
          .field("GracePeriod", alias("grace_period"))
          .field("SuccessBeforePassing", alias("success_before_passing"))
          .field("FailuresBeforeWarning", alias("failures_before_warning"))
          .field("FailuresBeforeCritical", alias("failures_before_critical"))
          .field("OutputMaxSize", alias("output_max_size"))
          .include("probe", PROBE)
          .changeAll(_ -> OMIT_EMPTY)
          .always("H2PingUseTLS");

  /// A check that a request registers separately has an `ID`.
  public static final JsonMapping<CheckDefinition> REQUEST =
      DEFINITION.without("CheckID", "ProxyHTTP");

  /// A check in a request that registers a service has a `CheckID`.
  static final JsonMapping<CheckDefinition> IN_SERVICE_REQUEST =
      DEFINITION.without("ID", "Token").accepts("ProxyGRPC");

  private CheckJson() {}

  /// Whether the definition has a status that does not exist.
  public static boolean hasInvalidStatus(FieldSource fields) throws JsonDecodeException {
    String status = fields.text("Status");
    return !status.isEmpty() && CheckStatus.of(status).isEmpty();
  }

  private static String id(FieldSource in, String name) throws JsonDecodeException {
    String preferred = in.text("CheckID");
    return preferred.isEmpty() ? in.text(name) : preferred;
  }

  private static List<String> args(FieldSource in, String name) throws JsonDecodeException {
    List<String> preferred = in.texts("Args");
    return preferred == null || preferred.isEmpty()
        ? Objects.requireNonNullElse(in.texts(name), List.of())
        : preferred;
  }
}
