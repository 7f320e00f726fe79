package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AgentConfig;
import org.consulkv.dns.forward.RemoteServers;
import org.consulkv.dns.listener.QuestionHandler.Responder;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.lookup.QueryExecutor;
import org.consulkv.dns.lookup.Question;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.dns.recursion.Recursor;
import org.consulkv.node.cache.CachedResponse;
import org.consulkv.rpc.SocketTransport;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/// Answers the questions of one event loop on a client agent: forwards those about the agent's
/// domains to servers, and asks recursors about other names.
///
/// Threading: confined to its event loop.
final class RemoteQuestionHandler implements QuestionHandler {
  private final AnswerSource.Remote source;
  private final RecursionHandler recursion;
  private final ForwardedAnswers forwarded;
  private final RandomGenerator random;
  private AgentConfig config;
  private Zone zone;
  private final WaitingQuestions waiting;

  RemoteQuestionHandler(
      AnswerSource.Remote source,
      EventLoop loop,
      SocketTransport transport,
      RandomGenerator random) {
    this.source = source;
    waiting = new WaitingQuestions(loop);
    this.random = random;
    Recursor recursor = new Recursor(loop, transport, random);
    recursion = new RecursionHandler(recursor);
    forwarded = new ForwardedAnswers(new ExternalAliasResolver(recursor, random));
    config = source.config().get();
    zone = Zone.of(config);
  }

  @Override
  public void handle(ByteBuf message, InetAddress sender, boolean tcp, Responder responder) {
    updateConfig(source.config().get());
    byte[] bytes = ByteBufUtil.getBytes(message);
    Optional<DnsQuery> query = DnsQuery.read(bytes, tcp);
    if (query.isEmpty()) {
      responder.ignore();
      return;
    }
    Record record = query.get().question();
    if (record == null) {
      responder.reply(responses().refusal(query.get(), query.get().rcode()), bytes);
      return;
    }
    PendingQuestion asked = new PendingQuestion(query.get(), record, bytes, sender, responder);
    if (isCacheable(asked)) {
      answerFromCache(asked);
    } else if (zone.contains(asked.name()) || Zone.isReverse(asked.name())) {
      askServers(asked);
    } else {
      recursion.answer(zone, asked.query(), asked.name(), bytes, responder);
    }
  }

  /// A question with its message, and the callback for its response.
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record PendingQuestion(
      DnsQuery query, Record record, byte[] message, InetAddress sender, Responder responder) {
    Name name() {
      return record.getName();
    }

    void reply(DnsResponse response) {
      responder.reply(response, message);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Each reload creates a new object; comparing all is slow.
  private void updateConfig(AgentConfig current) {
    if (current != config) {
      config = current;
      zone = Zone.of(current);
    }
  }

  /// Not cached with access control, because a cached answer would remain after its permission was
  /// revoked.
  private boolean isCacheable(PendingQuestion asked) {
    InetAddress asker = asked.query().asker(asked.sender());
    return zone.config().useCache()
        && !config.acl().enabled()
        && new Lookup(zone, QueryExecutor.NONE, 0)
            .isAboutService(new Question(asked.name(), asked.record().getType(), asker));
  }

  private void answerFromCache(PendingQuestion asked) {
    CompletableFuture<CachedResponse<Bytes>> cached =
        source.servers().cached(asked.query().general().canonical(), asked.query().tcp());
    if (cached.isDone()) {
      receiveCached(cached, asked);
    } else if (!waiting.await(
        asked.responder().caller(),
        WaitingQuestions.LOCAL,
        () -> cached,
        _ -> receiveCached(cached, asked))) {
      fail(asked);
    }
  }

  private void receiveCached(
      CompletableFuture<CachedResponse<Bytes>> cached, PendingQuestion asked) {
    try {
      CachedResponse<Bytes> found = cached.join();
      Duration maxAge = zone.config().cacheMaxAge();
      if (!maxAge.isZero() && found.age().compareTo(maxAge) > 0) {
        askServers(asked);
      } else {
        DnsResponse general = DnsResponse.decode(found.answer());
        answerCached(ResponseBuilder.addressed(general, asked.query(), asked.record()), asked);
      }
    } catch (IOException | RuntimeException _) {
      fail(asked);
    }
  }

  private void answerCached(DnsResponse cached, PendingQuestion asked) {
    if (ForwardedAnswers.mayBeIncomplete(zone, asked.record())) {
      relay(cached.written(Bytes.owning(asked.message()), random), asked);
    } else {
      asked.reply(cached);
    }
  }

  private void relay(Bytes answer, PendingQuestion asked) {
    forwarded.relay(
        zone, asked.query(), asked.record(), asked.message(), answer, asked.responder());
  }

  private void askServers(PendingQuestion asked) {
    String destination = destination(asked);
    boolean waits =
        waiting.await(
            asked.responder().caller(),
            destination,
            () ->
                source
                    .servers()
                    .askOrRecall(asked.query(), asked.message(), asked.sender(), destination),
            answer -> {
              if (RemoteServers.refusedToken(answer)) {
                asked.reply(responses().unknownToken(asked.query()));
              } else if (answer.isCompletedExceptionally()) {
                fail(asked);
              } else {
                reply(answer.join(), asked);
              }
            });
    if (!waits) {
      fail(asked);
    }
  }

  private void reply(RemoteServers.Reply reply, PendingQuestion asked) {
    if (reply.message().isEmpty()) {
      recursion.answer(zone, asked.query(), asked.name(), asked.message(), asked.responder());
    } else if (reply.lastKnown()) {
      forwarded.recall(
          zone, asked.query(), asked.record(), asked.message(), reply, asked.responder());
    } else {
      relay(reply.message(), asked);
    }
  }

  /// Which servers the answer may depend on, as [WaitingQuestions] names them.
  private String destination(PendingQuestion asked) {
    var lookup = new Lookup(zone, QueryExecutor.NONE, 0);
    var question = new Question(asked.name(), asked.record().getType(), asked.sender());
    return lookup
        .otherDatacenter(question)
        .orElseGet(() ->
            lookup.query(question).isPresent() ? WaitingQuestions.QUERIES : WaitingQuestions.LOCAL);
  }

  private void fail(PendingQuestion asked) {
    asked.reply(responses().refusal(asked.query(), Rcode.SERVFAIL));
  }

  private ResponseBuilder responses() {
    return new ResponseBuilder(zone.config(), !zone.config().recursors().isEmpty());
  }
}
