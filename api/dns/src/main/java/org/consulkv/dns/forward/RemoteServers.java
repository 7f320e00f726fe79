package org.consulkv.dns.forward;

import static org.consulkv.dns.forward.DnsCalls.ASK;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AgentConfig;
import org.consulkv.dns.forward.DnsCalls.DnsMessage;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.TokenProblem;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;

/// Forwards questions to servers that can answer them.
///
/// Threading: thread-safe. Futures complete on network threads.
public final class RemoteServers {

  /// DNS clients do not wait longer.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Router router;
  private final Supplier<AgentConfig> config;
  private final Supplier<String> token;
  private final TokenWarnings warnings;

  /// The response to a question.
  ///
  /// @param message empty if the question is not about the agent's domains
  /// @param lastKnown whether it is an earlier response, to a question with another ID
  /// @param failing the data of the records that must be left out of an earlier response
  public record Reply(Bytes message, boolean lastKnown, Set<Bytes> failing) {}

  /// @param token returns the secret of the agent's token for DNS
  public RemoteServers(Router router, Supplier<AgentConfig> config, Supplier<String> token) {
    this.router = router;
    this.token = token;
    warnings = new TokenWarnings(router::nanos);
    this.config = config;
  }

  /// Whether servers of the datacenter are known.
  public boolean knows(String datacenter) {
    return router.knows(datacenter);
  }

  /// Returns the response for the client; empty if the question is not about the agent's domains.
  /// The future can be cancelled.
  ///
  /// @param datacenter whose servers to ask; empty for this agent's own
  public CompletableFuture<Bytes> ask(
      Optional<String> datacenter, byte[] message, boolean tcp, InetAddress sender) {
    return decoded(
        ask(datacenter, question(message, tcp, sender, datacenter.isEmpty())), this::received);
  }

  /// Returns the response of a server of this datacenter, or else the last known one. The future
  /// can be cancelled.
  ///
  /// @param destination names the servers that the answer depends on
  public CompletableFuture<Reply> askOrRecall(
      DnsQuery query, byte[] message, InetAddress sender, String destination) {
    ForwardedQuestion question = question(message, query.tcp(), sender, true);
    return decoded(ask(Optional.empty(), question), this::fresh);
  }

  private Reply fresh(Bytes encoded) {
    return new Reply(received(encoded), false, Set.of());
  }

  private <T, R> CompletableFuture<R> decoded(
      CompletableFuture<T> response, Function<T, R> decoder) {
    CompletableFuture<R> decoded = response.thenApply(decoder);
    var _ =
        decoded.whenComplete((_, _) -> {
          response.cancel(false);
          if (refusedToken(response)) {
            warnings.report(TokenProblem.UNKNOWN);
          }
        });
    return decoded;
  }

  private Bytes received(Bytes encoded) {
    DnsMessage response = ASK.decodeResponse(encoded);
    if (response.restricted()) {
      warnings.report(TokenProblem.RESTRICTED);
    }
    return response.message();
  }

  /// Whether a question has failed because the server does not know the agent's token.
  public static boolean refusedToken(CompletableFuture<?> response) {
    return response.state() == Future.State.FAILED
        && RpcErrors.isUnknownToken(response.exceptionNow());
  }

  /// The warnings about this agent's token, which answers from its own state share.
  public TokenWarnings warnings() {
    return warnings;
  }

  private ForwardedQuestion question(
      byte[] message, boolean tcp, InetAddress sender, boolean mayForward) {
    AgentConfig now = config.get();
    return new ForwardedQuestion(
        Bytes.owning(message),
        tcp,
        Bytes.owning(sender.getAddress()),
        now.node().name(),
        token.get(),
        mayForward,
        now.node().domain(),
        now.dns().forwarded());
  }

  /// Returns the encoded response of the call.
  CompletableFuture<Bytes> ask(Optional<String> datacenter, ForwardedQuestion question) {
    RoutedCall routedCall = call(question);
    return datacenter.isEmpty()
        ? router.toServer(routedCall)
        : router.toDatacenter(datacenter.get(), routedCall);
  }

  private RoutedCall call(ForwardedQuestion question) {
    return new RoutedCall(
        ASK.name(), ASK.encodeRequest(question), true, TIMEOUT, router.nanos(), _ -> true);
  }
}
