package org.consulkv.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.dns.answer.CatalogAnswers;
import org.consulkv.dns.answer.MissingNames;
import org.consulkv.dns.answer.RemoteLookup;
import org.consulkv.dns.answer.SharedAnswers;
import org.consulkv.dns.answer.TokenWarnings;
import org.consulkv.dns.answer.ViewAnswers;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.listener.AnswerSource;
import org.consulkv.dns.listener.DnsListener;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.runtime.Agent;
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
    AnswerSource source = source(agent, clock);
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

  /// A server also runs the lookups of other agents, even if its own port is disabled.
  private static AnswerSource source(Agent agent, Clock clock) {
    LongSupplier serial = () -> clock.now().getEpochSecond();
    Server server = agent.server().orElse(null);
    var shared = new SharedAnswers(clock::nanos, () -> DnsLimits.sharedBytes(server != null));
    CatalogAnswers catalog = null;
    if (server != null) {
      CatalogAnswers.Queries queries =
          (caller, node, token) -> new PreparedQueryExecutor(server.gateway(), caller, node, token);
      catalog = new CatalogAnswers(server, shared, serial, queries);
      server.provide(CatalogAnswers.class, catalog);
    }
    agent.declare(List.of(RemoteLookup.DECLARATION));
    String node = agent.config().node().name();
    Executor workers = WorkerThreads.of("dns-responses", 1);
    var missing = new MissingNames(agent.views(), workers);
    var views =
        new ViewAnswers(agent.views(), agent.cluster(), node, shared, missing, serial, workers);
    return new AnswerSource(
        agent::config,
        agent.tokens()::dns,
        catalog,
        views,
        shared,
        new TokenWarnings(clock::nanos));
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
