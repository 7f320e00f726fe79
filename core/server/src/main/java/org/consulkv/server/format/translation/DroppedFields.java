package org.consulkv.server.format.translation;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides for each field that a translation cannot carry whether losing it is harmless. A loss is
/// harmless if it cannot admit a caller, weaken encryption, or select other data.
///
/// A row applies only where a field of that name is dropped and has a value, and it covers
/// everything inside the field.
public final class DroppedFields {
  /// The reaction to the loss of a field.
  public enum Verdict {
    HARMLESS,
    /// The enclosing permission denies. An error would leave a running proxy with its earlier
    /// intentions. An export is refused, because its change would be permanent.
    DENY,
    REFUSE,
    /// Refused unless the value is `default`.
    ONLY_DEFAULT
  }

  private record Row(Verdict verdict, String names) {}

  private static final Map<String, Verdict> TO_CONSUL =
      table(
          // Conditions of intentions.
          new Row(Verdict.DENY, "Contains IgnoreCase"),
          // A listener would accept weaker encryption, or none.
          new Row(Verdict.REFUSE, "TLS SDS TLSMinVersion TLSMaxVersion CipherSuites ECDHCurves"),
          // Forged headers and paths would pass, or a request would bypass its route.
          new Row(Verdict.REFUSE, "HTTP Incoming CaseInsensitive"),
          new Row(Verdict.REFUSE, "RequestHeaders ResponseHeaders ChangesHeaders"),
          // An extension may authorize requests.
          new Row(Verdict.REFUSE, "EnvoyExtensions"),
          // Tokens would not expire, or would lose rules that restrict their other rules.
          new Row(Verdict.REFUSE, "MaxTokenTTL BindType mesh"),
          // These only grant, or relax a protection.
          harmless("TemplatedPolicies BindVars NodeIdentities TokenLocality"),
          harmless("MutualTLSMode AllowEnablingPermissiveMutualTLS"),
          // Timeouts, capacity and balancing: the proxy's defaults apply.
          harmless("IdleTimeout RequestTimeout LocalConnectTimeoutMs LocalRequestTimeoutMs"),
          harmless("Defaults MaxConnections MaxPendingRequests MaxConcurrentRequests"),
          harmless("MaxInboundConnections MaxRequestHeadersKB RetryOn ValidateClusters"),
          harmless("LoadBalancer BalanceInboundConnections BalanceOutboundConnections"),
          harmless("PassiveHealthCheck MaxEjectionPercent BaseEjectionTime"),
          harmless("Consecutive5xx ConsecutiveGatewayFailure"),
          harmless("EnforcingConsecutive5xx EnforcingConsecutiveGatewayFailure"),
          // Ways to reach a service, whose intentions still apply.
          harmless("Destination Targets Mode TransparentProxy UpstreamConfig"),
          harmless("DisableAutoHostRewrite Ports ServicePorts Locality ServiceLocality"),
          // Definitions of checks in the catalog; their status is carried.
          harmless("TCPUseTLS H2PingUseTLS UDP OSService SessionName"),
          // Information.
          harmless("AccessLogs Meta ServiceMeta DisplayName"));

  private static final Map<String, Verdict> FROM_CONSUL =
      table(
          // The call would read or change the local object of the same name.
          new Row(Verdict.REFUSE, "Peer PeerName SourcePeer DestinationPeer"),
          new Row(Verdict.REFUSE, "SamenessGroup SourceSamenessGroup PeerMeta"),
          // Only Health.ServiceNodes filters by health; another method would return failing
          // instances.
          new Row(Verdict.REFUSE, "HealthFilterType"),
          new Row(Verdict.ONLY_DEFAULT, "Partition SourcePartition DestinationPartition"),
          new Row(Verdict.ONLY_DEFAULT, "EvaluateInPartition Namespace"),
          // A condition, or the defaults of a proxy, would be missing.
          new Row(Verdict.REFUSE, "JWT MergeCentralConfig"),
          // These concern the agent's cache.
          harmless("UseCache MaxAge MustRevalidate StaleIfError MaxStaleDuration"),
          // These permit a shorter answer, or change only its order.
          harmless("AllowNotModifiedResponse NodePartition DisableNode"),
          // No sameness group exists, and servers assign these indexes.
          harmless("WithSamenessGroups CreateIndex LockIndex"));

  private DroppedFields() {}

  /// Looks up a field that an agent or a snapshot of Consul lacks.
  public static Optional<Verdict> toConsul(String name) {
    return Optional.ofNullable(TO_CONSUL.get(name));
  }

  /// Looks up a field that a call of Consul's agent has and its method does not.
  public static Optional<Verdict> fromConsul(String name) {
    return Optional.ofNullable(FROM_CONSUL.get(name));
  }

  private static Row harmless(String names) {
    return new Row(Verdict.HARMLESS, names);
  }

  private static Map<String, Verdict> table(Row... rows) {
    return Stream.of(rows)
        .flatMap(
            row -> Stream.of(row.names.split(" ", -1)).map(name -> Map.entry(name, row.verdict)))
        .collect(
            Collectors.collectingAndThen(
                Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue),
                Collections::unmodifiableMap));
  }
}
