package org.consulkv.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.consulkv.config.ListenAddress;
import org.consulkv.dns.forward.ForwardedQuestionHandler;
import org.consulkv.dns.forward.RemoteServers;
import org.consulkv.dns.forward.ServiceResponses;
import org.consulkv.dns.forward.ViewResponses;
import org.consulkv.dns.listener.AnswerSource;
import org.consulkv.dns.listener.DnsListener;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.turns.WorkerThreads;
import org.consulkv.node.Agent;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.Server;

/// The DNS interface of an agent, on the addresses in its configuration.
///
/// Threading: thread-safe.
public final class DnsServer implements AutoCloseable {
  private final DnsListener listener;

  private DnsServer(DnsListener listener) {
    this.listener = listener;
  }

  /// Starts to listen; on no address if the port is disabled.
  ///
  /// @throws IOException if an address cannot be bound
  public static DnsServer start(Agent agent, Clock clock, RandomSource randomSource)
      throws IOException {
    return start(agent, agent.config().addresses().dns(), clock, randomSource);
  }

  static DnsServer start(
      Agent agent, List<ListenAddress> addresses, Clock clock, RandomSource randomSource)
      throws IOException {
    RemoteServers servers = new RemoteServers(agent.router(), agent::config, agent.tokens()::dns);
    LongSupplier serial = () -> clock.now().getEpochSecond();
    AnswerSource source =
        agent
            .server()
            .<AnswerSource>map(server -> localSource(agent, server, serial, servers, clock))
            .orElseGet(() ->
                new AnswerSource.Remote(
                    agent::config,
                    servers,
                    Optional.of(agent.views())
                        .map(views ->
                            new ViewResponses(
                                views,
                                agent.tokens()::dns,
                                serial,
                                WorkerThreads.of("dns-responses", 1)))));
    DnsMetrics metrics =
        new DnsMetrics(
            agent.metrics(),
            agent.config().node().name(),
            () -> agent.config().dns(),
            () ->
                agent
                    .server()
                    .map(server -> server.replica().contact().last())
                    .orElse(Duration.ZERO),
            clock.nanos());
    return new DnsServer(
        DnsListener.start(source, addresses, randomSource, clock, metrics, agent.eventLoops()));
  }

  /// Answers from this server's state. A server also answers the questions that other agents
  /// forward to it.
  private static AnswerSource localSource(
      Agent agent, Server server, LongSupplier serial, RemoteServers servers, Clock clock) {
    BiFunction<String, String, QueryExecutor> queries =
        (node, token) -> new PreparedQueryExecutor(server.gateway(), node, () -> token);
    var responses = new ServiceResponses(clock::nanos, HeapShare.DNS_SERVICES::bytes);
    new ForwardedQuestionHandler(server, queries, serial, servers, responses).addTo(agent.rpc());
    Supplier<String> token = agent.tokens()::dns;
    return new AnswerSource.Local(
        agent::config,
        server,
        new PreparedQueryExecutor(server.gateway(), agent.config().node().name(), token),
        token,
        serial,
        Optional.of(servers),
        servers.warnings(),
        responses);
  }

  /// The addresses on which it listens.
  public List<InetSocketAddress> addresses() {
    return listener.addresses();
  }

  /// Stops at once.
  @Override
  public void close() {
    listener.close();
  }
}
