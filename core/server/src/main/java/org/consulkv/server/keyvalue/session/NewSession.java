package org.consulkv.server.keyvalue.session;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A request for a new session.
///
/// @param lockDelay null if not given
/// @param behavior `release` or `delete`; empty for `release`
/// @param ttl a Go duration; empty if the session does not expire
/// @param checks the deprecated field `Checks`: further ids of checks that it depends on
/// @param nodeChecks null if the client sent `null`, which is also reported
/// @param serviceChecks null if not given
/// @param stopTime null unless it asks to be self-fencing
public record NewSession(
    String node,
    String name,
    @Nullable Duration lockDelay,
    String behavior,
    String ttl,
    List<String> checks,
    @Nullable List<String> nodeChecks,
    @Nullable List<String> serviceChecks,
    @Nullable Duration stopTime) {
  /// The lock delay of an ordinary session if the client gives none.
  public static final Duration DEFAULT_LOCK_DELAY = Duration.ofSeconds(15);

  /// The value of `NodeChecks` if the client gives none.
  public static final List<String> DEFAULT_NODE_CHECKS = List.of("serfHealth");

  public NewSession {
    checks = List.copyOf(checks);
    nodeChecks = nodeChecks == null ? null : List.copyOf(nodeChecks);
    serviceChecks = serviceChecks == null ? null : List.copyOf(serviceChecks);
  }

  /// An ordinary session.
  public NewSession(
      String node,
      String name,
      @Nullable Duration lockDelay,
      String behavior,
      String ttl,
      List<String> checks,
      @Nullable List<String> nodeChecks,
      @Nullable List<String> serviceChecks) {
    this(node, name, lockDelay, behavior, ttl, checks, nodeChecks, serviceChecks, null);
  }

  /// The ids of all checks that it depends on.
  List<String> dependencies() {
    return Stream.of(
            checks,
            nodeChecks == null ? List.<String>of() : nodeChecks,
            serviceChecks == null ? List.<String>of() : serviceChecks)
        .flatMap(List::stream)
        .toList();
  }

  /// A session with default values.
  public static NewSession of(String node) {
    return new NewSession(node, "", null, "", "", List.of(), DEFAULT_NODE_CHECKS, null);
  }
}
