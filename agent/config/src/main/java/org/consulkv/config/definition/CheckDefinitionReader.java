package org.consulkv.config.definition;

import java.util.List;
import org.consulkv.checks.CheckDefinition;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.CheckStatus;
import org.jspecify.annotations.Nullable;

/// Reads the definition of a check; [CheckJson] writes it.
public final class CheckDefinitionReader {
  private CheckDefinitionReader() {}

  /// Reads a check without validating it. Fields that are missing, such as the id, stay empty.
  ///
  /// @return a check without a status if the given status is invalid: see [#hasInvalidStatus]
  public static <E extends Exception> CheckDefinition read(DefinitionFields<E> fields) throws E {
    CheckDefinitionBuilder check =
        CheckDefinition.builder()
            .id(first(fields, "check_id", "id"))
            .name(fields.text("name"))
            .notes(fields.text("notes"))
            .serviceId(fields.text("service_id"))
            .token(fields.text("token"))
            .status(CheckStatus.of(fields.text("status")).orElse(null))
            .outputMaxSize(fields.integer("output_max_size"))
            .thresholds(
                fields.integer("success_before_passing"),
                fields.integer("failures_before_warning"),
                fields.integer("failures_before_critical"));
    times(fields, check);
    targets(fields, check);
    command(fields, check);
    return check.build();
  }

  private static <E extends Exception> void times(
      DefinitionFields<E> fields, CheckDefinitionBuilder check) throws E {
    check
        .ttl(fields.duration("ttl"))
        .interval(fields.duration("interval"))
        .timeout(fields.duration("timeout"))
        .deregisterAfter(fields.duration("deregister_critical_service_after"));
  }

  private static <E extends Exception> void targets(
      DefinitionFields<E> fields, CheckDefinitionBuilder check) throws E {
    check
        .http(fields.text("http"))
        .method(fields.text("method"))
        .header(fields.lists("header"))
        .body(fields.text("body"))
        .disableRedirects(fields.flag("disable_redirects"))
        .tcp(fields.text("tcp"))
        .tcpUseTls(fields.flag("tcp_use_tls"))
        .udp(fields.text("udp"))
        .grpc(fields.text("grpc"))
        .grpcUseTls(fields.flag("grpc_use_tls"))
        .h2ping(fields.text("h2ping"))
        .h2pingUseTls(!fields.has("h2ping_use_tls") || fields.flag("h2ping_use_tls"))
        .tlsServerName(fields.text("tls_server_name"))
        .tlsSkipVerify(fields.flag("tls_skip_verify"))
        .proxyHttp(fields.text("proxy_http"));
  }

  private static <E extends Exception> void command(
      DefinitionFields<E> fields, CheckDefinitionBuilder check) throws E {
    check
        .args(args(fields))
        .shell(fields.text("shell"))
        .dockerContainerId(fields.text("docker_container_id"))
        .osService(fields.text("os_service"))
        .aliasNode(fields.text("alias_node"))
        .aliasService(fields.text("alias_service"));
  }

  private static <E extends Exception> List<String> args(DefinitionFields<E> fields) throws E {
    @Nullable List<String> args = fields.texts("args");
    if (args == null || args.isEmpty()) {
      args = fields.texts("script_args");
    }
    return args == null ? List.of() : args;
  }

  private static <E extends Exception> String first(
      DefinitionFields<E> fields, String name, String other) throws E {
    String text = fields.text(name);
    return text.isEmpty() ? fields.text(other) : text;
  }

  /// Whether the definition has a status that does not exist.
  public static <E extends Exception> boolean hasInvalidStatus(DefinitionFields<E> fields)
      throws E {
    String status = fields.text("status");
    return !status.isEmpty() && CheckStatus.of(status).isEmpty();
  }
}
