package org.consulkv.dns.forward;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.forward.DnsCalls.DnsMessage;
import org.consulkv.dns.forward.DnsCalls.LocalInstance;
import org.consulkv.dns.forward.DnsCalls.ServiceWatch;
import org.consulkv.dns.forward.DnsCalls.WatchedAnswer;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.CatalogLookup;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.xbill.DNS.Record;

/// Answers questions that other agents forward to this server.
///
/// A question carries the domain and the `dns_config` of the agent that received it. Those apply,
/// and not the settings of this server.
///
/// Threading: thread-safe.
public final class ForwardedQuestionHandler {
  /// The longest DNS message, and the agent's settings.
  private static final int MAX_REQUEST_BYTES = 128 << 10;

  /// After this time a watch gets the current answer.
  static final Duration MAX_WAIT = Duration.ofMinutes(5);

  private final Server server;
  private final BiFunction<String, String, QueryExecutor> queries;
  private final LongSupplier serial;
  private final RemoteServers servers;
  private final ServiceResponses responses;

  /// @param queries returns the executor of prepared queries for the agent with the given name, and
  ///   the secret of its token
  public ForwardedQuestionHandler(
      Server server,
      BiFunction<String, String, QueryExecutor> queries,
      LongSupplier serial,
      RemoteServers servers,
      ServiceResponses responses) {
    this.server = server;
    this.queries = queries;
    this.serial = serial;
    this.servers = servers;
    this.responses = responses;
  }

  public void addTo(RpcMethods services) {
    services
        .accepting(MAX_REQUEST_BYTES)
        .on(DnsCalls.ASK.name(), this::answer)
        .on(DnsCalls.WATCH.name(), this::watch);
  }

  private CompletableFuture<Bytes> watch(Bytes encoded) {
    ServiceWatch call = DnsCalls.WATCH.decodeRequest(encoded);
    ForwardedQuestion asked = DnsCalls.FORWARDED_QUESTION.decodeRequest(call.question());
    var read = new CatalogLookup<>(new ServiceQuestionQuery(asked, datacenter(), serial));
    QueryOptions options =
        call.index() == 0
            ? StalenessPolicy.options(asked.config())
            : QueryOptions.STALE.blocking(call.index(), MAX_WAIT);
    return RpcErrors.translateBlocking(
        server.gateway().read(CallWorkers.envelope(asked.token()), read, options),
        ForwardedQuestionHandler::encode);
  }

  private static Bytes encode(Indexed<Bytes> answer) {
    return DnsCalls.WATCH.encodeResponse(new WatchedAnswer(answer.value(), answer.index()));
  }

  private String datacenter() {
    return server.config().datacenter();
  }

  private CompletableFuture<Bytes> answer(Bytes encoded) {
    ForwardedQuestion asked = DnsCalls.FORWARDED_QUESTION.decodeRequest(encoded);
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
      return servers.ask(otherDatacenter, asked.withoutForwarding());
    }
    Envelope envelope = CallWorkers.envelope(asked.token());
    CompletableFuture<Indexed<Long>> change =
        server
            .gateway()
            .read(
                envelope, new CatalogLookup.LastChange(), StalenessPolicy.options(asked.config()));
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is awaited below.
    CompletableFuture<CompletableFuture<QueryExecutor>> started =
        change.thenApply(_ -> ready(lookup, runner, question));
    RunningCall call =
        RpcErrors.translate(() ->
            started
                .thenCompose(execution -> execution)
                .thenCompose(ready -> {
                  var prepared = new Lookup(zone, ready, serial.getAsLong());
                  Caller caller = Objects.requireNonNull(envelope.caller());
                  var builder =
                      new ResponseBuilder(asked.config(), !asked.config().recursors().isEmpty());
                  Function<Answer, DnsResponse> encoder =
                      answer -> builder.answer(query.get(), record, answer);
                  var read =
                      new CatalogLookup<>(catalog -> {
                        Optional<String> service = prepared.service(question);
                        if (service.isEmpty()) {
                          return uncached(prepared, catalog, question, asked, encoder);
                        }
                        var request =
                            new ServiceResponses.Request(
                                asked.key(query.get()), service.get(), caller, change.resultNow());
                        ServiceResponses.Found found =
                            responses
                                .find(
                                    request,
                                    catalog,
                                    () -> prepared.answer(catalog, question).map(encoder))
                                .orElseThrow();
                        return ServiceResponses.written(found.response(), asked);
                      });
                  return server.gateway().read(envelope, read, QueryOptions.STALE);
                })
                .thenApply(found -> encodeWithAge(found.value())));
    // A prepared query may wait for another datacenter, which must not delay the agent's calls.
    var _ =
        started.thenAccept(execution -> {
          if (!execution.isDone()) {
            call.beginUncancellableWait();
          }
        });
    return call;
  }

  private static DnsMessage uncached(
      Lookup lookup,
      CatalogReader catalog,
      Question question,
      ForwardedQuestion asked,
      Function<Answer, DnsResponse> encoder) {
    List<LocalInstance> local = new ArrayList<>();
    Optional<DnsResponse> response =
        lookup
            .reporting(
                asked.node(),
                (id, record) ->
                    local.add(new LocalInstance(id, Bytes.owning(record.rdataToWireCanonical()))))
            .answer(catalog, question)
            .map(encoder);
    DnsMessage message =
        response
            .map(built -> ServiceResponses.written(built, asked))
            .orElseGet(() -> new DnsMessage(Bytes.EMPTY, false, 0, List.of()));
    return new DnsMessage(message.message(), message.restricted(), 0, local);
  }

  private Bytes encodeWithAge(DnsMessage message) {
    long lastContactMillis = Math.max(0, server.replica().contact().last().toMillis());
    return DnsCalls.ASK.encodeResponse(
        new DnsMessage(
            message.message(), message.restricted(), lastContactMillis, message.localInstances()));
  }

  private CompletableFuture<QueryExecutor> ready(
      Lookup lookup, QueryExecutor runner, Question question) {
    return lookup
        .query(question)
        .map(name -> runner.ready(name, question.asker()))
        .orElseGet(() -> CompletableFuture.completedFuture(runner));
  }

  private static InetAddress sender(ForwardedQuestion asked) {
    try {
      return InetAddress.getByAddress(asked.sender().shared());
    } catch (UnknownHostException e) {
      throw new RpcException(Reason.REFUSED, "malformed address", e);
    }
  }
}
