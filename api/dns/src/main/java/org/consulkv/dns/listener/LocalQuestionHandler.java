package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.DnsConfig;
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
import org.consulkv.rpc.SocketTransport;
import org.consulkv.server.discovery.catalog.CatalogLookup;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.operation.OperationExecutor;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/// Answers the questions of one event loop on a server: from the cache, from the state, or with the
/// help of other datacenters or recursors.
///
/// Threading: confined to its event loop.
final class LocalQuestionHandler implements QuestionHandler {
  private static final Logger LOG = LoggerFactory.getLogger("agent.dns");

  private final AnswerSource.Local source;
  private final RecursionHandler recursion;
  private final ExternalAliasResolver aliases;
  private final ForwardedAnswers forwarded;
  private final AnswerCache cache = new AnswerCache();
  private @Nullable AgentConfig config;
  private Zone zone;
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
                    new AnswerSource.Remote(source.config(), servers), loop, transport, random));
    config = source.config().get();
    zone = Zone.of(config);
  }

  @Override
  public void handle(ByteBuf message, InetAddress sender, boolean tcp, Responder responder) {
    if (message.readableBytes() <= 2) {
      responder.ignore();
      return;
    }
    AgentConfig current = source.config().get();
    updateConfig(current);
    if (source.server().operations().needsOtherServer()) {
      askOtherServers(message, sender, tcp, responder);
      return;
    }
    CompletableFuture<Void> barrier = source.barrier(current.dns());
    if (barrier.isDone() && !barrier.isCompletedExceptionally()) {
      try {
        answerNow(message, sender, tcp, responder);
      } catch (UnusableStateException _) {
        askOtherServers(message, sender, tcp, responder);
      }
    } else {
      answerAfter(barrier, ByteBufUtil.getBytes(message), sender, tcp, responder);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Each reload creates a new object; comparing all is slow.
  private void updateConfig(AgentConfig current) {
    if (current != config) {
      config = current;
      zone = Zone.of(current);
    }
  }

  private void answerNow(ByteBuf message, InetAddress sender, boolean tcp, Responder responder) {
    Caller caller = source.caller();
    cache.setVersion(zone, caller, lastChange(caller));
    DnsResponse cached = cache.find(message, tcp);
    if (cached != null) {
      warnIfRestricted(cached);
      responder.reply(cached, message.getUnsignedShort(message.readerIndex()));
      return;
    }
    answer(caller, ByteBufUtil.getBytes(message), sender, tcp, responder);
  }

  private Indexed<Long> lastChange(Caller caller) {
    OperationExecutor operations = source.server().operations();
    long index = operations.index();
    if (index != stateIndex || operations.generation() != lastChange.value()) {
      lastChange = operations.read(caller, new CatalogLookup.LastChange());
      stateIndex = index;
    }
    return lastChange;
  }

  /// Waits until the leader confirms that the state is up to date.
  private void answerAfter(
      CompletableFuture<Void> barrier,
      byte[] message,
      InetAddress sender,
      boolean tcp,
      Responder responder) {
    boolean waits =
        waiting.await(
            WaitingQuestions.LOCAL,
            () -> barrier,
            passed -> {
              try {
                passed.join();
                answer(source.caller(), message, sender, tcp, responder);
              } catch (CompletionException | UnusableStateException e) {
                if (UnusableStateException.caused(e)) {
                  askOtherServers(Unpooled.wrappedBuffer(message), sender, tcp, responder);
                } else {
                  fail(message, tcp, responder);
                }
              }
            });
    if (!waits) {
      fail(message, tcp, responder);
    }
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
    var pending = new PendingQuestion(query, asked, message, caller, lastChange(caller));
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
      DnsQuery query, Record question, byte[] message, Caller caller, Indexed<Long> lastChange) {}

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
            WaitingQuestions.QUERIES,
            () -> ready,
            _ -> whenReady(ready, question, asked, responder))) {
      responder.reply(responses().refusal(asked.query(), Rcode.SERVFAIL), asked.message());
    }
  }

  @SuppressWarnings("ReferenceEquality") // there is one object for unknown tokens
  private void answer(
      Lookup lookup, Question question, PendingQuestion asked, Responder responder) {
    // The cache may have seen a later state while this question was waiting.
    Caller caller = asked.caller();
    cache.setVersion(zone, caller, asked.lastChange());
    if (caller == AnswerSource.Local.UNKNOWN_TOKEN && zone.contains(question.name())) {
      source.warnings().report(TokenProblem.UNKNOWN);
      responder.reply(responses().unknownToken(asked.query()), asked.message());
      return;
    }
    Optional<Answer> found;
    try {
      found = source.server().operations().read(caller, lookup.of(question)).value();
    } catch (ApiException refused) {
      LOG.atDebug()
          .addKeyValue("name", question.name())
          .addKeyValue("error", refused.getMessage())
          .log("refused a DNS question");
      responder.reply(responses().refusal(asked.query(), Rcode.SERVFAIL), asked.message());
      return;
    } catch (RuntimeException e) {
      LOG.atError()
          .addKeyValue("name", question.name())
          .setCause(e)
          .log("failed to answer a DNS question; this is a bug");
      responder.reply(responses().refusal(asked.query(), Rcode.SERVFAIL), asked.message());
      return;
    }
    if (found.isEmpty()) {
      recursion.answer(zone, asked.query(), question.name(), asked.message(), responder);
    } else {
      complete(asked.query(), asked.question(), found.get(), asked.message(), responder);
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
    DnsConfig dns = zone.config();
    if (!dns.recursors().isEmpty() && ExternalAliasResolver.mayBeIncomplete(asked.getType())) {
      var unresolved = answer.externalTargets(zone);
      if (!unresolved.isEmpty()) {
        aliases.complete(
            dns,
            answer,
            unresolved,
            asked.getType(),
            completed -> responder.reply(responses().answer(query, asked, completed), message));
        return;
      }
    }
    DnsResponse response = responses().answer(query, asked, answer);
    if (answer.order() != Answer.Order.NEAREST) {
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
    DnsConfig dns = zone.config();
    return new ResponseBuilder(dns, !dns.recursors().isEmpty());
  }
}
