package org.consulkv.runtime.diagnostics;

import static org.consulkv.membership.pool.MemberCalls.DESCRIBE;
import static org.consulkv.runtime.diagnostics.DiagnosticsCalls.EXAMINE;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import javax.net.ssl.SSLException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.membership.Member;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.MemberTags;
import org.consulkv.net.AddressFormat;
import org.consulkv.net.CertificateRefusal;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.router.AgentCalls;
import org.consulkv.runtime.diagnostics.Diagnostics.ServerDiagnostics;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.DiagnosticsQuery;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Link;
import org.consulkv.state.codec.CallMethod;

/// Contacts all other servers of the datacenter at the same time.
///
/// Threading: immutable.
///
/// @param verified the servers that may receive tokens
public record ServerLinks(
    ClusterMembership cluster, ServerDirectory verified, RpcClient rpc, Clock clock) {
  /// Anybody who can gossip can claim to be a server.
  private static final int MAX_SERVERS = 64;

  private static final int LEFT = 3;
  private static final int FAILED = 4;
  private static final int ATTEMPTS = 10;

  /// Shorter than the time after which TCP repeats its first packet.
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(500);

  private static final String EXPIRED = "certificate-expired";

  /// Both are empty if the call has succeeded.
  private record CallError(String fault, String text) {}

  private record Connections(String error, int attempts, int lost, long fastestMicros) {}

  /// Tries the server port with a call, which includes TLS, and the gossip port with a connection.
  CompletableFuture<List<Link>> probe(Duration timeout) {
    return AsyncErrors.all(others().stream().map(server -> probe(server, timeout)).toList());
  }

  CompletableFuture<List<ServerDiagnostics>> examine(String token, Duration timeout) {
    Instant sent = clock.now();
    return callAll(
        EXAMINE,
        new DiagnosticsQuery(token),
        timeout,
        (node, diagnostics) -> {
          long offset = leastOffsetMillis(sent, diagnostics.timeMillis(), clock.now());
          return new ServerDiagnostics(node, diagnostics, offset, "");
        },
        (node, error) -> new ServerDiagnostics(node, null, 0, error));
  }

  /// Sends a request, which may contain a token, to each server.
  ///
  /// @param answered receives the name of a server and its response
  /// @param failed receives the name of a server and the reason
  public <Q, R, T> CompletableFuture<List<T>> callAll(
      CallMethod<Q, R> method,
      Q request,
      Duration timeout,
      BiFunction<String, R, T> answered,
      BiFunction<String, String, T> failed) {
    return AsyncErrors.all(
        others().stream()
            .map(server ->
                callVerified(server, method, request, timeout)
                    .thenApply(response -> answered.apply(server.name(), response))
                    .exceptionally(failure -> failed.apply(server.name(), reason(failure))))
            .toList());
  }

  /// Whether TLS refuses a server for the dates of its certificate.
  CompletableFuture<Boolean> anyCertificateExpired(Duration timeout) {
    return AsyncErrors.all(others().stream().map(server -> callError(server, timeout)).toList())
        .thenApply(errors -> errors.stream().anyMatch(it -> it.fault().equals(EXPIRED)));
  }

  private CompletableFuture<CallError> callError(Member server, Duration timeout) {
    return rpc.call(address(server, serverPort(server)), DESCRIBE.name(), Bytes.EMPTY, timeout)
        .handle((_, failure) ->
            failure == null
                ? new CallError("", "")
                : new CallError(fault(failure), reason(failure)));
  }

  private static String fault(Throwable failure) {
    if (AsyncErrors.find(failure, CertificateRefusal.class)
        .filter(it -> it.reason() == CertificateRefusal.Reason.EXPIRED)
        .isPresent()) {
      return EXPIRED;
    }
    return AsyncErrors.find(failure, SSLException.class).isPresent() ? "tls" : "other";
  }

  private List<Member> others() {
    String self = cluster.self().name();
    return cluster.members(false).stream()
        .filter(member -> MemberTags.isServer(member.tags()) && serverPort(member) > 0)
        .filter(member -> !member.ofConsul())
        .filter(member -> member.status() != LEFT && !member.name().equals(self))
        .sorted(Comparator.comparingInt(Member::status).thenComparing(Member::name))
        .limit(MAX_SERVERS)
        .toList();
  }

  private CompletableFuture<Link> probe(Member server, Duration timeout) {
    CompletableFuture<CallError> call = callError(server, timeout);
    CompletableFuture<Connections> gossip =
        CompletableFuture.supplyAsync(
            () -> measure(address(server, server.port()), timeout), Thread::startVirtualThread);
    return call.thenCombine(
        gossip,
        (callError, connections) ->
            new Link(
                server.name(),
                server.status() == FAILED,
                AddressFormat.hostPort(server.address(), serverPort(server)),
                callError.text(),
                AddressFormat.hostPort(server.address(), server.port()),
                connections.error(),
                connections.attempts(),
                connections.lost(),
                connections.fastestMicros(),
                callError.fault()));
  }

  /// The other kernel accepts a connection, so a busy server does not look like a bad network.
  private Connections measure(InetSocketAddress address, Duration timeout) {
    long lastStart = clock.nanos() + timeout.minus(ATTEMPT_TIMEOUT).toNanos();
    var nanos = new LongSummaryStatistics();
    int lost = 0;
    do {
      long start = clock.nanos();
      try (var socket = new Socket(Proxy.NO_PROXY)) {
        socket.connect(address, (int) ATTEMPT_TIMEOUT.toMillis());
        nanos.accept(clock.nanos() - start);
      } catch (SocketTimeoutException _) {
        lost++;
      } catch (IOException e) {
        return new Connections(reason(e), 0, 0, 0);
      }
    } while (nanos.getCount() + lost < ATTEMPTS && clock.nanos() - lastStart < 0);
    return nanos.getCount() == 0
        ? new Connections("connect timed out", 0, 0, 0)
        : new Connections("", (int) nanos.getCount() + lost, lost, nanos.getMin() / 1000);
  }

  private <Q, R> CompletableFuture<R> callVerified(
      Member server, CallMethod<Q, R> method, Q request, Duration timeout) {
    InetSocketAddress address = address(server, serverPort(server));
    return verified.servers().stream().anyMatch(known -> known.address().equals(address))
        ? AgentCalls.call(rpc, address, method, request, timeout)
        : CompletableFuture.failedFuture(new IOException("it has not answered this agent yet"));
  }

  /// The other clock was read at some time during the call, so a slow call shows no offset.
  static long leastOffsetMillis(Instant sent, long otherMillis, Instant received) {
    long ahead = otherMillis - received.toEpochMilli();
    return ahead > 0 ? ahead : Math.min(0, otherMillis - sent.toEpochMilli());
  }

  private static InetSocketAddress address(Member member, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(member.address()), port);
  }

  /// Returns 0 if the tag is invalid.
  private static int serverPort(Member member) {
    String text = member.tags().getOrDefault("port", "");
    int port = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
    return port <= 0xffff ? port : 0;
  }

  /// Leaves out the address, which the caller names.
  private static String reason(Throwable failure) {
    Throwable cause = AsyncErrors.cause(failure);
    return cause instanceof RpcException call
        ? call.problem()
        : Objects.requireNonNullElse(cause.getMessage(), "the connection failed");
  }
}
