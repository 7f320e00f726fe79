package org.consulkv.checks.definition;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.result.CheckStatus;
import org.jspecify.annotations.Nullable;

/// A check as its user defined it, with the fields of the API and of configuration files. Missing
/// fields are empty, zero or null.
///
/// @param id unique on the agent
/// @param serviceId the service that it checks; empty for the node
/// @param token the ACL token for writing its results
/// @param status the status before the first result; null for critical
/// @param interval as defined; the actual interval is at least [#MIN_INTERVAL]
/// @param timeout of one run; zero for the default of its type
/// @param deregisterAfter zero to never deregister the service
/// @param gracePeriod see `GracePeriod`; zero for none
/// @param expectStatus this and the next three fields are the [HttpExpectations]
/// @param failuresBeforeWarning zero for the value of `failuresBeforeCritical`
/// @param shell has no effect, because `args` are executed as they are
/// @param outputMaxSize zero for the agent's setting
public record CheckDefinition(
    String id,
    String name,
    String notes,
    String serviceId,
    String token,
    @Nullable CheckStatus status,
    Duration ttl,
    Duration interval,
    Duration timeout,
    Duration deregisterAfter,
    Duration gracePeriod,
    int successBeforePassing,
    int failuresBeforeWarning,
    int failuresBeforeCritical,
    int outputMaxSize,
    String http,
    String method,
    Map<String, List<String>> header,
    String body,
    boolean disableRedirects,
    List<Integer> expectStatus,
    String expectBody,
    String rejectBody,
    int certificateWarningDays,
    String tcp,
    boolean tcpUseTls,
    String udp,
    String grpc,
    boolean grpcUseTls,
    String h2ping,
    boolean h2pingUseTls,
    List<String> args,
    String shell,
    String dockerContainerId,
    String osService,
    String aliasNode,
    String aliasService,
    String tlsServerName,
    boolean tlsSkipVerify,
    String proxyHttp) {

  /// A definition without fields. As in the API, H2PING uses TLS by default.
  public static final CheckDefinition EMPTY = of("", "", Duration.ZERO, "");

  /// The minimum interval.
  public static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  public CheckDefinition {
    header = copyOf(header);
    expectStatus = List.copyOf(expectStatus);
    args = List.copyOf(args);
  }

  /// A check that connects to `host:port`.
  public static CheckDefinition ofTcp(String name, String address, Duration interval) {
    return of(name, address, interval, "");
  }

  /// A check that mirrors the health of a service on the same node.
  public static CheckDefinition ofAlias(String name, String serviceId) {
    return of(name, "", Duration.ZERO, serviceId);
  }

  private static CheckDefinition of(
      String name, String tcp, Duration interval, String aliasService) {
    return new CheckDefinition(
        "",
        name,
        "",
        "",
        "",
        null,
        Duration.ZERO,
        interval,
        Duration.ZERO,
        Duration.ZERO,
        Duration.ZERO,
        0,
        0,
        0,
        0,
        "",
        "",
        Map.of(),
        "",
        false,
        List.of(),
        "",
        "",
        0,
        tcp,
        false,
        "",
        "",
        false,
        "",
        true,
        List.of(),
        "",
        "",
        "",
        "",
        aliasService,
        "",
        false,
        "");
  }

  /// Uses the name as the id if there is none.
  public CheckDefinition withDefaultId() {
    return id.isEmpty() ? withIdentity(name, name, serviceId) : this;
  }

  /// Uses this token if there is none.
  public CheckDefinition withDefaultToken(String fallback) {
    return token.isEmpty() ? copy(id, name, serviceId, fallback) : this;
  }

  public CheckDefinition withIdentity(String newId, String newName, String newServiceId) {
    return copy(newId, newName, newServiceId, token);
  }

  private CheckDefinition copy(String newId, String newName, String newServiceId, String newToken) {
    return new CheckDefinition(
        newId,
        newName,
        notes,
        newServiceId,
        newToken,
        status,
        ttl,
        interval,
        timeout,
        deregisterAfter,
        gracePeriod,
        successBeforePassing,
        failuresBeforeWarning,
        failuresBeforeCritical,
        outputMaxSize,
        http,
        method,
        header,
        body,
        disableRedirects,
        expectStatus,
        expectBody,
        rejectBody,
        certificateWarningDays,
        tcp,
        tcpUseTls,
        udp,
        grpc,
        grpcUseTls,
        h2ping,
        h2pingUseTls,
        args,
        shell,
        dockerContainerId,
        osService,
        aliasNode,
        aliasService,
        tlsServerName,
        tlsSkipVerify,
        proxyHttp);
  }

  /// Why the definition is invalid, as an error message of the API without its first words,
  /// "Invalid check"; empty if it is valid.
  public Optional<String> fault() {
    return FoldedName.problem("ID", id.isEmpty() ? name : id)
        .or(() -> FoldedName.problem("ServiceID", serviceId))
        .or(this::scheduleFault)
        .or(this::graceFault)
        .or(() -> expectations().fault(probe()));
  }

  private Optional<String> graceFault() {
    if (gracePeriod.isNegative()) {
      return Optional.of("GracePeriod cannot be negative");
    }
    return isAlias() && gracePeriod.isPositive()
        ? Optional.of("GracePeriod cannot be set for Alias checks")
        : Optional.empty();
  }

  private HttpExpectations expectations() {
    return new HttpExpectations(expectStatus, expectBody, rejectBody, certificateWarningDays);
  }

  private Optional<String> scheduleFault() {
    boolean hasInterval = interval.isPositive();
    boolean hasTtl = ttl.isPositive();
    if (isAlias()) {
      return aliasFault(hasInterval, hasTtl);
    } else if (hasInterval && hasTtl) {
      return Optional.of("Interval and TTL cannot both be specified");
    } else if (isPeriodic() && !hasInterval) {
      return Optional.of("Interval must be > 0 for Script, HTTP, H2PING, or TCP checks");
    } else if (!isPeriodic() && !hasTtl) {
      return Optional.of("TTL must be > 0 for TTL checks");
    } else if (outputMaxSize < 0) {
      return Optional.of("MaxOutputMaxSize must be positive");
    } else if (failuresBeforeWarning > failuresBeforeCritical && failuresBeforeCritical > 0) {
      return Optional.of("FailuresBeforeWarning can't be higher than FailuresBeforeCritical");
    }
    return Optional.empty();
  }

  private static Optional<String> aliasFault(boolean hasInterval, boolean hasTtl) {
    if (hasInterval) {
      return Optional.of("Interval cannot be set for Alias checks");
    }
    return hasTtl ? Optional.of("TTL must be not be set for Alias checks") : Optional.empty();
  }

  /// The probe of the check. If several types are defined, the first one counts of: alias, gRPC,
  /// H2PING, HTTP, TCP, UDP, Docker, script, OS service, TTL.
  public Probe probe() {
    Probe.Tls tls = new Probe.Tls(tlsServerName, tlsSkipVerify);
    if (isAlias()) {
      return new Probe.Alias(aliasNode, aliasService);
    } else if (!grpc.isEmpty()) {
      return new Probe.Grpc(grpc, grpcUseTls, tls);
    } else if (!h2ping.isEmpty()) {
      return new Probe.H2Ping(h2ping, h2pingUseTls, tls);
    } else if (!http.isEmpty()) {
      String url = proxyHttp.isEmpty() ? http : proxyHttp;
      return new Probe.Http(url, method, header, body, disableRedirects, tls, expectations());
    } else if (!tcp.isEmpty()) {
      return new Probe.Tcp(tcp, tcpUseTls, tls);
    } else if (!udp.isEmpty()) {
      return new Probe.Udp(udp);
    } else if (!args.isEmpty()) {
      return dockerContainerId.isEmpty()
          ? new Probe.Script(args)
          : new Probe.Docker(dockerContainerId, args);
    } else if (!osService.isEmpty()) {
      return new Probe.OsService(osService);
    }
    return new Probe.Ttl();
  }

  /// Whether it defines several probes, of which only [#probe] runs.
  public boolean hasSeveralProbes() {
    long targets =
        Stream.of(grpc, h2ping, http, tcp, udp, osService).filter(it -> !it.isEmpty()).count();
    return targets + (args.isEmpty() && dockerContainerId.isEmpty() ? 0 : 1) + (isAlias() ? 1 : 0)
        > 1;
  }

  /// The API's name of its type: `http`, `ttl`, …
  public String type() {
    return probe().type();
  }

  boolean isAlias() {
    return !aliasNode.isEmpty() || !aliasService.isEmpty();
  }

  /// Whether it runs at an interval.
  boolean isPeriodic() {
    return probe() instanceof Probe.Active;
  }

  /// The status before the first result.
  public CheckStatus initialStatus() {
    return status == null ? CheckStatus.CRITICAL : status;
  }

  /// An immutable copy of HTTP headers, in their order.
  static Map<String, List<String>> copyOf(Map<String, List<String>> header) {
    Map<String, List<String>> copy = new LinkedHashMap<>();
    header.forEach((name, values) -> copy.put(name, List.copyOf(values)));
    return Collections.unmodifiableMap(copy);
  }
}
