package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.consulkv.base.text.Redaction;
import org.consulkv.cache.view.NoViewException;
import org.consulkv.config.AgentConfig;
import org.consulkv.dns.answer.CatalogAnswers;
import org.consulkv.dns.answer.EncodedAnswer;
import org.consulkv.dns.answer.LookupRequest;
import org.consulkv.dns.answer.StalenessPolicy;
import org.consulkv.dns.answer.ViewAnswers;
import org.consulkv.dns.listener.AnswerCache.Version;
import org.consulkv.dns.listener.QueryHandler.Responder;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Topic;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.dns.message.TokenProblem;
import org.consulkv.dns.recursion.Recursor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.rpc.SocketTransport;
import org.consulkv.server.discovery.catalog.CatalogLookup;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Answers the queries of one event loop. Only the source of an answer differs between agents:
///
/// | name | server | client agent |
/// | --- | --- | --- |
/// | outside the agent's domains | recursors | recursors |
/// | a service | its state; a lookup on another server while it is degraded | the view of the service |
/// | a service of another datacenter | the view of the service | the view of the service |
/// | any other | its state; a lookup if it is degraded, or for another datacenter | a lookup on a server |
///
/// A lookup also answers for a service whose view cannot. An `addr` name needs no server.
///
/// Threading: confined to its event loop.
final class AgentQueryHandler implements QueryHandler {
  private static final Logger LOG = LoggerFactory.getLogger("agent.dns");

  private final AnswerSource source;
  private final EventLoop loop;
  private final RandomGenerator random;
  private final RecursionHandler recursion;
  private final ExternalAliasResolver aliases;
  private final WaitingQueries waiting;
  private final AnswerCache cache = new AnswerCache();
  private AgentConfig config;
  private Zone zone;
  private QueryOptions options;
  private Indexed<Long> lastChange = new Indexed<>(0, 0L);

  /// The index of the state in which `lastChange` was read.
  private long stateIndex = -1;

  /// A query that has no response yet.
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Pending(
      LookupRequest request, Record question, byte[] message, Responder responder) {
    DnsQuery query() {
      return request.query();
    }

    ResponseBuilder responses() {
      return new ResponseBuilder(request.config(), false);
    }
  }

  AgentQueryHandler(
      AnswerSource source, EventLoop loop, SocketTransport transport, RandomGenerator random) {
    this.source = source;
    this.loop = loop;
    this.random = random;
    waiting = new WaitingQueries(loop);
    Recursor recursor = new Recursor(loop, transport, random);
    recursion = new RecursionHandler(recursor);
    aliases = new ExternalAliasResolver(loop, recursor, source.shared());
    config = source.config().get();
    zone = Zone.of(config);
    options = StalenessPolicy.options(config.dns());
  }

  @Override
  public void handle(ByteBuf message, InetAddress sender, boolean tcp, Responder responder) {
    updateConfig(source.config().get());
    if (LOG.isDebugEnabled()) {
      logQuery(message, sender, tcp);
    }
    Caller caller = immediateCaller();
    if (caller != null && repliesFromCache(caller, message, tcp, responder)) {
      return;
    }
    byte[] bytes = ByteBufUtil.getBytes(message);
    DnsQuery query = DnsQuery.read(bytes, tcp).orElse(null);
    Record record = query == null ? null : query.question();
    if (query == null) {
      responder.ignore();
    } else if (record == null || query.rcode() != Rcode.NOERROR) {
      responder.reply(
          new ResponseBuilder(config.dns(), false).refusal(query, query.rcode()), bytes);
    } else {
      var question = new Question(record.getName(), record.getType(), query.asker(sender));
      var request =
          new LookupRequest(zone, config.dns(), query, question, Topic.of(zone, question));
      answer(new Pending(request, record, bytes, responder), caller);
    }
  }

  /// Parses the message itself, because a cached response needs no parsing. Names print with
  /// escapes.
  private static void logQuery(ByteBuf message, InetAddress sender, boolean tcp) {
    DnsQuery.read(ByteBufUtil.getBytes(message), tcp)
        .map(DnsQuery::question)
        .ifPresent(question ->
            LOG.atDebug()
                .addKeyValue("name", Redaction.withoutIds(question.getName().toString()))
                .addKeyValue("type", Type.string(question.getType()))
                .addKeyValue("address", AddressFormat.ip(sender))
                .log("DNS query received"));
  }

  @SuppressWarnings("ReferenceEquality") // Each reload creates a new object; comparing all is slow.
  private void updateConfig(AgentConfig current) {
    if (current != config) {
      config = current;
      zone = Zone.of(current);
      options = StalenessPolicy.options(current.dns());
    }
  }

  /// Returns null unless this is a server that may answer at once, and `lastChange` is current.
  private @Nullable Caller immediateCaller() {
    CatalogAnswers catalog = source.catalog();
    if (catalog == null) {
      return null;
    }
    ReplicaStatus replica = catalog.server().replica();
    return replica.index() == stateIndex && replica.generation() == lastChange.value()
        ? catalog.server().gateway().immediateCaller(source.token().get(), options)
        : null;
  }

  private boolean repliesFromCache(
      Caller caller, ByteBuf message, boolean tcp, Responder responder) {
    cache.setVersion(zone, caller, lastChange);
    DnsResponse cached = cache.find(message, tcp);
    if (cached != null) {
      warnIfRestricted(cached);
      responder.reply(cached, message.getUnsignedShort(message.readerIndex()));
    }
    return cached != null;
  }

  /// @param caller from [#immediateCaller]
  private void answer(Pending asked, @Nullable Caller caller) {
    Topic topic = asked.request().topic();
    CatalogAnswers catalog = source.catalog();
    ViewAnswers views = source.views();
    if (!zone.contains(asked.question().getName()) && !Zone.isReverse(asked.question().getName())) {
      recurse(asked);
    } else if (catalog != null && !isKnownDatacenter(topic.datacenter())) {
      if (caller == null) {
        confirmState(catalog, asked);
      } else {
        readState(catalog, asked, caller);
      }
    } else if (views != null && topic.service().isPresent()) {
      whenDone(
          asked,
          views.ofService(asked.request(), source.token().get()),
          this::fail,
          found -> found.ifPresentOrElse(it -> reply(asked, it, null), () -> lookUp(asked)));
    } else {
      lookUp(asked);
    }
  }

  private boolean isKnownDatacenter(String other) {
    ViewAnswers views = source.views();
    return !other.isEmpty() && views != null && views.cluster().router().knows(other);
  }

  /// Takes the query through the gateway, which authenticates the token and waits for the read
  /// barrier.
  private void confirmState(CatalogAnswers catalog, Pending asked) {
    long index = catalog.server().replica().index();
    var reader = new AtomicReference<Caller>();
    Envelope envelope =
        Envelope.of(source.token().get(), asked.responder().caller(), loop).guardedBy(reader::set);
    var read = catalog.server().gateway().read(envelope, new CatalogLookup.LastChange(), options);
    whenDone(
        asked,
        read,
        this::recover,
        change -> {
          lastChange = change;
          stateIndex = index;
          Caller caller = Objects.requireNonNull(reader.get());
          if (!repliesFromCache(
              caller,
              Unpooled.wrappedBuffer(asked.message()),
              asked.query().tcp(),
              asked.responder())) {
            readState(catalog, asked, caller);
          }
        });
  }

  private void readState(CatalogAnswers catalog, Pending asked, Caller caller) {
    LookupRequest request = asked.request();
    // Taken before anything is read, so that the cache never keeps the answer for a later state.
    var version = new Version(request.zone(), caller, lastChange);
    Caller client = caller.from(CallerId.ofAddress(AddressFormat.ip(request.question().asker())));
    whenDone(
        asked,
        catalog.answer(request, client, source.token().get(), lastChange),
        this::recover,
        found ->
            found
                .answer()
                .ifPresentOrElse(
                    it -> reply(asked, it, found.isCurrent() ? version : null),
                    () -> recurse(asked)));
  }

  /// Handles a failure of this server's own gateway.
  private void recover(Pending asked, Throwable cause) {
    if (UnusableStateException.caused(cause)) {
      lookUp(asked);
    } else {
      fail(asked, PermissionDeniedException.isDenial(cause) ? new UnknownTokenException() : cause);
    }
  }

  /// Sends nothing to a server unless the query may wait.
  private void lookUp(Pending asked) {
    ViewAnswers views = source.views();
    if (views == null) {
      refuse(asked);
    } else {
      await(
          asked,
          () -> views.lookUp(asked.request(), source.token().get()),
          this::fail,
          found -> found.ifPresentOrElse(it -> reply(asked, it, null), () -> recurse(asked)));
    }
  }

  /// As [#await], without a place among the waiting queries if the result is there.
  private <T> void whenDone(
      Pending asked,
      CompletableFuture<T> result,
      BiConsumer<Pending, Throwable> failed,
      Consumer<T> then) {
    if (result.state() == Future.State.SUCCESS) {
      then.accept(result.resultNow());
    } else {
      await(asked, () -> result, failed, then);
    }
  }

  private <T> void await(
      Pending asked,
      Supplier<CompletableFuture<T>> call,
      BiConsumer<Pending, Throwable> failed,
      Consumer<T> then) {
    BiConsumer<T, Throwable> done =
        (value, failure) -> {
          if (failure == null) {
            then.accept(value);
          } else {
            failed.accept(asked, AsyncErrors.cause(failure));
          }
        };
    String destination = WaitingQueries.destination(asked.request().topic());
    if (!waiting.await(
        asked.responder().caller(), destination, call, it -> AsyncErrors.whenDone(it, done))) {
      refuse(asked);
    }
  }

  /// Resolves the names outside the agent's domains that the answer points to, and replies.
  ///
  /// @param version of the state for which the event loop may keep the response; null if it must
  ///   not
  private void reply(Pending asked, EncodedAnswer found, @Nullable Version version) {
    DnsQuery query = asked.query();
    Record question = asked.question();
    warnIfRestricted(found.response());
    if (found.incomplete().isPresent()
        && ExternalAliasResolver.mayBeIncomplete(question.getType())) {
      Answer answer = found.incomplete().get();
      ResponseBuilder builder = found.builder();
      int offered = answer.offered();
      aliases.complete(
          asked.responder().caller(),
          asked.request(),
          builder.select(query, answer, random),
          complete -> send(asked, builder.answer(query, question, complete, offered)));
      return;
    }
    DnsResponse response = ResponseBuilder.addressed(found.response(), query, found.isNearest());
    if (version != null && !found.isNearest()) {
      // The cache may have seen a later state while this query was waiting.
      cache.setVersion(version.zone(), version.caller(), version.lastChange());
      cache.put(asked.message(), query.tcp(), response);
    }
    send(asked, response);
  }

  private void recurse(Pending asked) {
    recursion.answer(
        config.dns(),
        asked.query(),
        asked.question().getName(),
        asked.message(),
        asked.responder());
  }

  private void fail(Pending asked, Throwable cause) {
    if (cause instanceof UnknownTokenException) {
      source.warnings().report(TokenProblem.UNKNOWN);
      if (zone.contains(asked.question().getName())) {
        send(asked, asked.responses().unknownToken(asked.query()));
      } else {
        recurse(asked);
      }
      return;
    }
    boolean isExpected =
        cause instanceof ApiException
            || cause instanceof NoViewException
            || cause instanceof RpcException;
    (isExpected
            ? LOG.atDebug().addKeyValue("error", cause.getMessage())
            : LOG.atError().setCause(cause))
        .addKeyValue("name", Redaction.withoutIds(asked.question().getName().toString()))
        .log("failed to answer a DNS query");
    refuse(asked);
  }

  private static void refuse(Pending asked) {
    send(asked, asked.responses().refusal(asked.query(), Rcode.SERVFAIL));
  }

  private static void send(Pending asked, DnsResponse response) {
    asked.responder().reply(response, asked.message());
  }

  private void warnIfRestricted(DnsResponse response) {
    if (response.restricted()) {
      source.warnings().report(TokenProblem.RESTRICTED);
    }
  }
}
