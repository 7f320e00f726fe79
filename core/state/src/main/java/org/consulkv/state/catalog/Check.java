package org.consulkv.state.catalog;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.SecretUrls;
import org.consulkv.state.ImmutableCopies;
import org.jspecify.annotations.Nullable;

/// A health check of a node or of a service on it, with its last reported status.
///
/// @param node the node's name
/// @param id unique on the node
/// @param status `passing`, `warning` or `critical`; other text is stored as it is
/// @param serviceId the service that it checks; empty for a check of the node
/// @param serviceName name of that service
/// @param serviceTags tags of that service; null if it has none
/// @param type `http`, `ttl`, …; may be empty
public record Check(
    String node,
    String id,
    String name,
    String status,
    String notes,
    String output,
    String serviceId,
    String serviceName,
    @Nullable List<String> serviceTags,
    String type,
    String interval,
    String timeout,
    int exposedPort,
    Definition definition,
    long createIndex,
    long modifyIndex) {

  public static final String PASSING = "passing";
  public static final String WARNING = "warning";
  public static final String CRITICAL = "critical";

  /// The id of the check that reports whether the node's agent is alive in the pool.
  public static final String SERF_HEALTH = "serfHealth";

  /// The id of the check that puts the node in maintenance mode.
  public static final String NODE_MAINTENANCE = "_node_maintenance";

  /// Precedes the service's id in the id of the check that puts a service in maintenance mode.
  public static final String SERVICE_MAINTENANCE = "_service_maintenance:";

  /// The type of that check while `consul services run` restarts its program for a change.
  public static final String RESTART = "restart";

  /// How the check is run, for external monitors. Servers only store it.
  ///
  /// @param header null if not given
  /// @param sessionName for the type `session`, the name of the session that the check follows
  public record Definition(
      String http,
      String tlsServerName,
      boolean tlsSkipVerify,
      @Nullable Map<String, List<String>> header,
      String method,
      String body,
      String tcp,
      long intervalNanos,
      long timeoutNanos,
      long deregisterAfterNanos,
      String udp,
      boolean tcpUseTls,
      boolean disableRedirects,
      String h2ping,
      boolean h2pingUseTls,
      int outputMaxSize,
      List<String> scriptArgs,
      String dockerContainerId,
      String shell,
      String grpc,
      boolean grpcUseTls,
      String osService,
      String aliasNode,
      String aliasService,
      long ttlNanos,
      String sessionName) {
    public static final Definition NONE = deregisteringAfter(0);

    public Definition {
      header = ImmutableCopies.ordered(header);
      scriptArgs = List.copyOf(scriptArgs);
    }

    /// A definition without other settings.
    public static Definition deregisteringAfter(long nanos) {
      return new Definition(
          "", "", false, null, "", "", "", 0, 0, nanos, "", false, false, "", false, 0, List.of(),
          "", "", "", false, "", "", "", 0, "");
    }

    private Definition withoutSecrets() {
      if (http.isEmpty() && header == null && body.isEmpty() && scriptArgs.size() <= 1) {
        return this;
      }
      var shown =
          new Definition(
              SecretUrls.withoutCredentials(http),
              tlsServerName,
              tlsSkipVerify,
              null,
              method,
              "",
              tcp,
              intervalNanos,
              timeoutNanos,
              deregisterAfterNanos,
              udp,
              tcpUseTls,
              disableRedirects,
              h2ping,
              h2pingUseTls,
              outputMaxSize,
              scriptArgs.stream().limit(1).toList(),
              dockerContainerId,
              shell,
              grpc,
              grpcUseTls,
              osService,
              aliasNode,
              aliasService,
              ttlNanos,
              sessionName);
      return shown.equals(this) ? this : shown;
    }
  }

  public Check {
    serviceTags = ImmutableCopies.copy(serviceTags);
    // Most checks share this instance.
    definition = Objects.equals(definition, Definition.NONE) ? Definition.NONE : definition;
  }

  /// Whether a check with this id puts a node or a service in maintenance mode.
  public static boolean isMaintenance(String id) {
    String folded = FoldedName.fold(id);
    return folded.equals(NODE_MAINTENANCE) || folded.startsWith(SERVICE_MAINTENANCE);
  }

  /// A check of a node with only a name and a status.
  public static Check of(String node, String id, String name, String status) {
    return new Check(
        node, id, name, status, "", "", "", "", null, "", "", "", 0, Definition.NONE, 0, 0);
  }

  /// The name of the sessions on its node that determine the status; empty for other checks.
  public Optional<String> sessionName() {
    return type.equals("session") && !definition.sessionName().isEmpty()
        ? Optional.of(definition.sessionName())
        : Optional.empty();
  }

  public Check ofType(String newType) {
    return copy(
        node, id, status, output, serviceName, serviceTags, newType, createIndex, modifyIndex);
  }

  public Check withId(String newNode, String newId) {
    return copy(
        newNode, newId, status, output, serviceName, serviceTags, type, createIndex, modifyIndex);
  }

  public Check withIndexes(long created, long modified) {
    return copy(node, id, status, output, serviceName, serviceTags, type, created, modified);
  }

  /// The same check with the name and tags of its service; a missing status becomes `critical`.
  public Check completed(String service, @Nullable List<String> tags) {
    return copy(
        node,
        id,
        status.isEmpty() ? CRITICAL : status,
        output,
        service,
        tags,
        type,
        createIndex,
        modifyIndex);
  }

  public Check withResult(String newStatus, String newOutput) {
    return copy(
        node, id, newStatus, newOutput, serviceName, serviceTags, type, createIndex, modifyIndex);
  }

  /// Omits what may be a password: the credentials and query of URLs, the headers and body of the
  /// request, and the arguments of a script. Returns this object if it has none of them.
  @SuppressWarnings("ReferenceEquality") // both parts are the same objects if nothing was removed
  public Check withoutSecrets() {
    Definition shown = definition.withoutSecrets();
    String text = StatusHistory.withoutSecrets(output);
    if (shown == definition && text == output) {
      return this;
    }
    return new Check(
        node,
        id,
        name,
        status,
        notes,
        SecretUrls.withoutParametersOf(definition.http(), text),
        serviceId,
        serviceName,
        serviceTags,
        type,
        interval,
        timeout,
        exposedPort,
        shown,
        createIndex,
        modifyIndex);
  }

  private Check copy(
      String node,
      String id,
      String status,
      String output,
      String serviceName,
      @Nullable List<String> serviceTags,
      String type,
      long createIndex,
      long modifyIndex) {
    return new Check(
        node,
        id,
        name,
        status,
        notes,
        output,
        serviceId,
        serviceName,
        serviceTags,
        type,
        interval,
        timeout,
        exposedPort,
        definition,
        createIndex,
        modifyIndex);
  }
}
