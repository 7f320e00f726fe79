package org.consulkv.dns.forward;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.log.ReadBarrier;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Record;

/// Answers questions that other agents forward to this server.
///
/// Threading: thread-safe.
public final class ForwardedQuestionHandler {
  /// The longest DNS message, and the agent's settings.
  private static final int MAX_REQUEST_BYTES = 128 << 10;

  private final Server server;
  private final ReadBarrier reads;
  private final BiFunction<String, String, QueryExecutor> queries;
  private final LongSupplier serial;
  private final RemoteServers servers;

  /// @param queries returns the executor of prepared queries for the agent with the given name, and
  ///   the secret of its token
  public ForwardedQuestionHandler(
      Server server,
      BiFunction<String, String, QueryExecutor> queries,
      LongSupplier serial,
      RemoteServers servers) {
    this.server = server;
    reads = server.reads();
    this.queries = queries;
    this.serial = serial;
    this.servers = servers;
  }

  public void addTo(RpcMethods services) {
    services
        .accepting(MAX_REQUEST_BYTES)
        .on(RemoteServers.METHOD, this::answer)
        .on(RemoteServers.WATCH, this::watch);
  }

  private CompletableFuture<Bytes> watch(Bytes encoded) {
    ServiceWatchMessage call = ServiceWatchMessage.decode(encoded);
    ForwardedQuestion asked = ForwardedQuestion.decode(call.question());
    return server.withToken(asked.token(), () -> watch(call, asked));
  }

  private CompletableFuture<Bytes> watch(ServiceWatchMessage call, ForwardedQuestion asked) {
    ServiceQuestionQuery question =
        new ServiceQuestionQuery(asked, caller(reads.snapshot(), asked), datacenter(), serial);
    if (call.index() > 0) {
      return new ServiceWatchWait(() -> caller(reads.snapshot(), asked).equals(question.caller()))
          .ask(server.blockingQueries(), question, call.index());
    }
    return when(
        StalenessPolicy.barrier(reads, asked.config()),
        _ -> ServiceWatchMessage.answer(question.evaluate(reads.snapshot(), WatchSet.NONE)));
  }

  private String datacenter() {
    return server.config().datacenter();
  }

  /// Returns the permissions of the agent that received the question.
  private Authorizer caller(Snapshot snapshot, ForwardedQuestion asked) {
    try {
      return server.aclResolver().resolve(snapshot, asked.token()).authorizer();
    } catch (ApiException e) {
      throw new RpcException(Reason.REFUSED, String.valueOf(e.getMessage()), e);
    }
  }

  private CompletableFuture<Bytes> answer(Bytes encoded) {
    ForwardedQuestion asked = ForwardedQuestion.decode(encoded);
    byte[] message = asked.message().shared();
    Optional<DnsQuery> query = DnsQuery.read(message, asked.tcp());
    Record record = query.map(DnsQuery::question).orElse(null);
    if (query.isEmpty() || record == null) {
      throw new RpcException(Reason.REFUSED, "malformed DNS question");
    }
    Zone zone = Zone.of(asked.domain(), datacenter(), asked.config());
    QueryExecutor runner = queries.apply(asked.node(), asked.token());
    Lookup lookup = new Lookup(zone, runner, serial.getAsLong());
    Question question =
        new Question(record.getName(), record.getType(), query.get().asker(sender(asked)));
    Optional<String> otherDatacenter =
        asked.mayForward() ? lookup.otherDatacenter(question) : Optional.empty();
    if (otherDatacenter.filter(servers::knows).isPresent()) {
      return servers.ask(otherDatacenter, asked.withoutForwarding().encoded());
    }
    return when(
        StalenessPolicy.barrier(reads, asked.config())
            .thenCompose(
                _ -> server.withToken(asked.token(), () -> ready(lookup, runner, question))),
        ready ->
            answer(
                new Lookup(zone, ready, serial.getAsLong()), question, query.get(), record, asked));
  }

  /// Answers at once if nothing has to be awaited, and otherwise not on a thread of the log.
  private static <T extends @Nullable Object> CompletableFuture<Bytes> when(
      CompletableFuture<T> ready, Function<T, Bytes> answer) {
    return ready.isDone()
        ? ready.thenApply(answer)
        : RpcErrors.translate(() -> ready.thenApplyAsync(answer, CallWorkers::execute));
  }

  private CompletableFuture<QueryExecutor> ready(
      Lookup lookup, QueryExecutor runner, Question question) {
    return lookup
        .query(question)
        .map(name -> runner.ready(reads.snapshot(), name, question.asker()))
        .orElseGet(() -> CompletableFuture.completedFuture(runner));
  }

  private Bytes answer(
      Lookup lookup, Question question, DnsQuery query, Record record, ForwardedQuestion asked) {
    boolean recursion = !asked.config().recursors().isEmpty();
    Snapshot snapshot = reads.snapshot();
    return lookup
        .answer(snapshot, caller(snapshot, asked), question)
        .map(answer -> new ResponseBuilder(asked.config(), recursion).answer(query, record, answer))
        .map(response -> response.written(asked.message(), ThreadLocalRandom.current()))
        .orElse(Bytes.EMPTY);
  }

  private static InetAddress sender(ForwardedQuestion asked) {
    try {
      return InetAddress.getByAddress(asked.sender().shared());
    } catch (UnknownHostException e) {
      throw new RpcException(Reason.REFUSED, "malformed address", e);
    }
  }
}
