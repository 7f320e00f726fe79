package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.AddressFormat;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.DnsConfig;
import org.consulkv.dns.forward.ServiceResponses;
import org.consulkv.dns.forward.StalenessPolicy;
import org.consulkv.dns.listener.QuestionHandler.Responder;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.dns.message.TokenProblem;
import org.consulkv.dns.recursion.Recursor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.rpc.SocketTransport;
import org.consulkv.server.discovery.catalog.CatalogLookup;
import org.consulkv.server.discovery.catalog.CatalogReader;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/// Answers the questions of one event loop on a server: from the cache, from the state, or with the
/// help of other datacenters or recursors.
///
/// Threading: confined to its event loop.
final class LocalQuestionHandler implements QuestionHandler {
  private static final Logger LOG = LoggerFactory.getLogger("agent.dns");

  /// The caller while the agent's token for DNS does not exist.
  private static final Caller UNKNOWN_TOKEN = Caller.unauthenticated(AuditTrail.NONE);

  private final AnswerSource.Local source;
  private final Gateway gateway;
  private final ReplicaStatus replica;
  private final EventLoop loop;
  private final RecursionHandler recursion;
  private final ExternalAliasResolver aliases;
  private final ForwardedAnswers forwarded;
  private final AnswerCache cache = new AnswerCache();
  private @Nullable AgentConfig config;
  private Zone zone;
  private QueryOptions options;
  private final WaitingQuestions waiting;
  private Indexed<Long> lastChange = new Indexed<>(0, 0L);

  /// The index of the state in which `lastChange` was read.
  private long stateIndex = -1;

  /// Answers the questions that this server cannot serve promptly.
  private final Optional<QuestionHandler> otherServers;

  LocalQuestionHandler(
      AnswerSource.Local source,
      EventLoop loop,
      SocketTransport transport,
      RandomGenerator random) {
    this.source = source;
    gateway = source.server().gateway();
    replica = source.server().replica();
    this.loop = loop;
    waiting = new WaitingQuestions(loop);
    Recursor recursor = new Recursor(loop, transport, random);
    recursion = new RecursionHandler(recursor);
    aliases = new ExternalAliasResolver(recursor, random);
    forwarded = new ForwardedAnswers(aliases);
    otherServers =
        source
            .servers()
            .map(servers ->
                new RemoteQuestionHandler(
                    new AnswerSource.Remote(source.config(), servers, Optional.empty()),
                    loop,
                    transport,
                    random));
    config = source.config().get();
    zone = Zone.of(config);
    options = StalenessPolicy.options(config.dns());
  }

  @Override
  public void handle(ByteBuf message, InetAddress sender, boolean tcp, Responder responder) {
    if (message.readableBytes() <= 2) {
      responder.ignore();
      return;
    }
    updateConfig(source.config().get());
    String token = source.token().get();
    long index = replica.index();
    Caller caller = gateway.immediateCaller(token, options);
    if (caller != null && index == stateIndex && replica.generation() == lastChange.value()) {
      answerNow(caller, message, sender, tcp, responder);
      return;
    }
    Envelope envelope = Envelope.of(token, addressOf(sender), loop);
    CompletableFuture<Indexed<Long>> change =
        gateway.read(envelope, new CatalogLookup.LastChange(), options);
    if (change.isDone()) {
      proceed(change, index, envelope, message, sender, tcp, responder);
      return;
    }
    byte[] copy = ByteBufUtil.getBytes(message);
    if (!waiting.await(
        responder.caller(),
        WaitingQuestions.LOCAL,
        () -> change,
        _ ->
            proceed(
                change, index, envelope, Unpooled.wrappedBuffer(copy), sender, tcp, responder))) {
      fail(copy, tcp, responder);
    }
  }

  /// Continues when the gateway has read the last change, or has refused to.
  ///
  /// @param index of the state before that read
  private void proceed(
      CompletableFuture<Indexed<Long>> change,
      long index,
      Envelope envelope,
      ByteBuf message,
      InetAddress sender,
      boolean tcp,
      Responder responder) {
    if (!change.isCompletedExceptionally()) {
      lastChange = change.resultNow();
      stateIndex = index;
      answerNow(Objects.requireNonNull(envelope.caller()), message, sender, tcp, responder);
    } else if (UnusableStateException.caused(change.exceptionNow())) {
      askOtherServers(message, sender, tcp, responder);
    } else if (PermissionDeniedException.isDenial(change.exceptionNow())) {
      answer(UNKNOWN_TOKEN, ByteBufUtil.getBytes(message), sender, tcp, responder);
    } else {
      fail(ByteBufUtil.getBytes(message), tcp, responder);
    }
  }

  private static CallerId addressOf(InetAddress sender) {
    return CallerId.ofAddress(AddressFormat.ip(sender));
  }

  @SuppressWarnings("ReferenceEquality") // Each reload creates a new object; comparing all is slow.
  private void updateConfig(AgentConfig current) {
    if (current != config) {
      config = current;
      zone = Zone.of(current);
      options = StalenessPolicy.options(current.dns());
    }
  }

  private void answerNow(
      Caller caller, ByteBuf message, InetAddress sender, boolean tcp, Responder responder) {
    cache.setVersion(zone, caller, lastChange);
    DnsResponse cached = cache.find(message, tcp);
    if (cached != null) {
      warnIfRestricted(cached);
      responder.reply(cached, message.getUnsignedShort(message.readerIndex()));
      return;
    }
    answer(caller, ByteBufUtil.getBytes(message), sender, tcp, responder);
  }

  private void askOtherServers(
      ByteBuf message, InetAddress sender, boolean tcp, Responder responder) {
    otherServers.ifPresentOrElse(
        servers -> servers.handle(message, sender, tcp, responder),
        () -> fail(ByteBufUtil.getBytes(message), tcp, responder));
  }

  private void fail(byte[] message, boolean tcp, Responder responder) {
    Optional<DnsQuery> query = DnsQuery.read(message, tcp);
    if (query.isEmpty()) {
      responder.ignore();
      return;
    }
    responder.reply(responses().refusal(query.get(), Rcode.SERVFAIL), message);
  }

  private void answer(
      Caller caller, byte[] message, InetAddress sender, boolean tcp, Responder responder) {
    Optional<DnsQuery> read = DnsQuery.read(message, tcp);
    if (read.isEmpty()) {
      responder.ignore();
      return;
    }
    DnsQuery query = read.get();
    Record asked = query.question();
    if (asked == null) {
      responder.reply(responses().refusal(query, query.rcode()), message);
      return;
    }
    Question question = new Question(asked.getName(), asked.getType(), query.asker(sender));
    var pending = new PendingQuestion(query, asked, message, zone, caller, lastChange);
    Lookup lookup = new Lookup(zone, source.queries(), source.serial().getAsLong());
    Optional<String> datacenter = lookup.otherDatacenter(question);
    if (datacenter.isPresent() && isKnown(datacenter.get())) {
      askDatacenter(datacenter, pending, sender, responder);
      return;
    }
    Optional<String> prepared = lookup.query(question);
    if (prepared.isEmpty()) {
      answer(lookup, question, pending, responder);
      return;
    }
    CompletableFuture<QueryExecutor> ready =
        source.queries().ready(prepared.get(), question.asker());
    whenReady(ready, question, pending, responder);
  }

  /// A question with its message.
  ///
  /// @param lastChange from before anything was read for the answer, so that the cache never keeps
  ///   it for a later state
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record PendingQuestion(
      DnsQuery query,
      Record question,
      byte[] message,
      Zone zone,
      Caller caller,
      Indexed<Long> lastChange) {}

  /// Answers as soon as the prepared query was executed, which may involve other datacenters.
  private void whenReady(
      CompletableFuture<QueryExecutor> ready,
      Question question,
      PendingQuestion asked,
      Responder responder) {
    if (ready.isDone() && !ready.isCompletedExceptionally()) {
      Lookup lookup = new Lookup(zone, ready.join(), source.serial().getAsLong());
      answer(lookup, question, asked, responder);
    } else if (ready.isDone()
        || !waiting.await(
            responder.caller(),
            WaitingQuestions.QUERIES,
            () -> ready,
            _ -> whenReady(ready, question, asked, responder))) {
      responder.reply(responses().refusal(asked.query(), Rcode.SERVFAIL), asked.message());
    }
  }

  @SuppressWarnings("ReferenceEquality") // there is one object for unknown tokens
  private void answer(
      Lookup lookup, Question question, PendingQuestion asked, Responder responder) {
    Caller caller = asked.caller();
    if (caller == UNKNOWN_TOKEN && zone.contains(question.name())) {
      source.warnings().report(TokenProblem.UNKNOWN);
      responder.reply(responses().unknownToken(asked.query()), asked.message());
      return;
    }
    Envelope envelope = Envelope.of(caller.from(addressOf(question.asker())), loop);
    Optional<ServiceResponses.Request> shared =
        lookup.service(question).map(service -> request(service, asked));
    var read = new CatalogLookup<>(catalog -> look(catalog, lookup, question, asked, shared));
    // The read completes on this event loop, and a long one only after its turn.
    AsyncErrors.whenDone(
        gateway.read(envelope, read, QueryOptions.STALE),
        (found, failure) -> {
          if (failure == null) {
            reply(found.value(), question, asked, responder);
          } else {
            report(failure, question);
            responder.reply(responses().refusal(asked.query(), Rcode.SERVFAIL), asked.message());
          }
        });
  }

  private ServiceResponses.Request request(String service, PendingQuestion asked) {
    var key =
        new ServiceResponses.Key(
            Bytes.owning(asked.query().canonical()),
            asked.query().tcp(),
            asked.zone().domain().toString(),
            asked.zone().config(),
            "",
            false);
    return new ServiceResponses.Request(key, service, asked.caller(), asked.lastChange());
  }

  /// The result of a lookup: a finished response, or else an answer, or neither if the name is not
  /// in the agent's domains.
  private record Result(Optional<ServiceResponses.Found> response, Optional<Answer> answer) {}

  /// Runs on any thread.
  private Result look(
      CatalogReader catalog,
      Lookup lookup,
      Question question,
      PendingQuestion asked,
      Optional<ServiceResponses.Request> shared) {
    if (shared.isEmpty()) {
      return new Result(Optional.empty(), lookup.answer(catalog, question));
    }
    var built = new AtomicReference<Answer>();
    Supplier<Optional<DnsResponse>> build =
        () -> {
          Answer answer = lookup.answer(catalog, question).orElseThrow();
          built.set(answer);
          return unresolved(asked.zone(), asked.question(), answer).isEmpty()
              ? Optional.of(responses(asked.zone()).answer(asked.query(), asked.question(), answer))
              : Optional.empty();
        };
    Optional<ServiceResponses.Found> found = source.responses().find(shared.get(), catalog, build);
    return new Result(found, Optional.ofNullable(built.get()));
  }

  /// The names outside the agent's domains that recursors have to resolve for the answer.
  private static List<Name> unresolved(Zone zone, Record asked, Answer answer) {
    return !zone.config().recursors().isEmpty()
            && ExternalAliasResolver.mayBeIncomplete(asked.getType())
        ? answer.externalTargets(zone)
        : List.of();
  }

  private static void report(Throwable failure, Question question) {
    if (failure instanceof ApiException) {
      LOG.atDebug()
          .addKeyValue("name", question.name())
          .addKeyValue("error", failure.getMessage())
          .log("refused a DNS question");
    } else {
      LOG.atError()
          .addKeyValue("name", question.name())
          .setCause(failure)
          .log("failed to answer a DNS question; this is a bug");
    }
  }

  private void reply(Result found, Question question, PendingQuestion asked, Responder responder) {
    // The cache may have seen a later state while this question was waiting.
    cache.setVersion(asked.zone(), asked.caller(), asked.lastChange());
    if (found.response().isPresent()) {
      ServiceResponses.Found shared = found.response().get();
      send(shared.response(), shared.isCurrent(), asked.query(), asked.message(), responder);
    } else if (found.answer().isEmpty()) {
      recursion.answer(zone, asked.query(), question.name(), asked.message(), responder);
    } else {
      complete(asked.query(), asked.question(), found.answer().get(), asked.message(), responder);
    }
  }

  private boolean isKnown(String datacenter) {
    return source.servers().filter(servers -> servers.knows(datacenter)).isPresent();
  }

  private void askDatacenter(
      Optional<String> datacenter, PendingQuestion asked, InetAddress sender, Responder responder) {
    Runnable fail =
        () -> responder.reply(responses().refusal(asked.query(), Rcode.SERVFAIL), asked.message());
    boolean waits =
        waiting.await(
            responder.caller(),
            datacenter.orElseThrow(),
            () ->
                source
                    .servers()
                    .orElseThrow()
                    .ask(datacenter, asked.message(), asked.query().tcp(), sender),
            answer -> {
              if (answer.isCompletedExceptionally() || answer.join().isEmpty()) {
                fail.run();
              } else {
                forwarded.relay(
                    zone,
                    asked.query(),
                    asked.question(),
                    asked.message(),
                    answer.join(),
                    responder);
              }
            });
    if (!waits) {
      fail.run();
    }
  }

  /// Resolves the names outside the agent's domains that the answer points to, and replies.
  private void complete(
      DnsQuery query, Record asked, Answer answer, byte[] message, Responder responder) {
    List<Name> unresolved = unresolved(zone, asked, answer);
    if (!unresolved.isEmpty()) {
      aliases.complete(
          responder.caller(),
          zone.config(),
          answer,
          unresolved,
          asked.getType(),
          completed -> responder.reply(responses().answer(query, asked, completed), message));
      return;
    }
    DnsResponse response = responses().answer(query, asked, answer);
    send(response, answer.order() != Answer.Order.NEAREST, query, message, responder);
  }

  /// @param reusable whether the response is valid for all clients until the catalog changes
  private void send(
      DnsResponse response, boolean reusable, DnsQuery query, byte[] message, Responder responder) {
    if (reusable) {
      cache.put(message, query.tcp(), response);
    }
    warnIfRestricted(response);
    responder.reply(response, message);
  }

  private void warnIfRestricted(DnsResponse response) {
    if (response.restricted()) {
      source.warnings().report(TokenProblem.RESTRICTED);
    }
  }

  private ResponseBuilder responses() {
    return responses(zone);
  }

  private static ResponseBuilder responses(Zone zone) {
    DnsConfig dns = zone.config();
    return new ResponseBuilder(dns, !dns.recursors().isEmpty());
  }
}
