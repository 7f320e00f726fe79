package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AgentConfig;
import org.consulkv.dns.forward.RemoteServers;
import org.consulkv.dns.forward.ViewResponses;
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
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/// Answers the questions of one event loop on a client agent: those about services from its views.
/// It forwards the others about the agent's domains to servers, and asks recursors about other
/// names.
///
/// Threading: confined to its event loop.
final class RemoteQuestionHandler implements QuestionHandler {
  private final AnswerSource.Remote source;
  private final RecursionHandler recursion;
  private final ExternalAliasResolver aliases;
  private final ForwardedAnswers forwarded;
  private Lookup names;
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

    Recursor recursor = new Recursor(loop, transport, random);
    recursion = new RecursionHandler(recursor);
    aliases = new ExternalAliasResolver(recursor, random);
    forwarded = new ForwardedAnswers(aliases);
    config = source.config().get();
    zone = Zone.of(config);
    names = new Lookup(zone, QueryExecutor.NONE, 0);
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
    Optional<String> service =
        source
            .views()
            .flatMap(_ -> names.service(new Question(record.getName(), record.getType(), sender)));
    if (service.isPresent()) {
      answerFromView(service.get(), asked);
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
      names = new Lookup(zone, QueryExecutor.NONE, 0);
    }
  }

  private void answerFromView(String service, PendingQuestion asked) {
    CompletableFuture<Optional<ViewResponses.Found>> found =
        source.views().orElseThrow().find(zone, service, asked.query());
    Consumer<CompletableFuture<Optional<ViewResponses.Found>>> then =
        done ->
            done.join().ifPresentOrElse(result -> reply(result, asked), () -> askServers(asked));
    if (found.isDone()) {
      then.accept(found);
    } else if (!waiting.await(
        asked.responder().caller(), WaitingQuestions.LOCAL, () -> found, then)) {
      fail(asked);
    }
  }

  private void reply(ViewResponses.Found found, PendingQuestion asked) {
    if (found.response().restricted()) {
      source.servers().warnings().report(TokenProblem.RESTRICTED);
    }
    if (found.incomplete().isEmpty() || !ForwardedAnswers.mayBeIncomplete(zone, asked.record())) {
      asked.reply(ResponseBuilder.addressed(found.response(), asked.query(), asked.record()));
      return;
    }
    Answer answer = found.incomplete().get();
    aliases.complete(
        asked.responder().caller(),
        zone.config(),
        answer,
        answer.externalTargets(zone),
        asked.record().getType(),
        complete -> asked.reply(found.builder().answer(asked.query(), asked.record(), complete)));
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

    var question = new Question(asked.name(), asked.record().getType(), asked.sender());
    return names
        .otherDatacenter(question)
        .orElseGet(() ->
            names.query(question).isPresent() ? WaitingQuestions.QUERIES : WaitingQuestions.LOCAL);
  }

  private void fail(PendingQuestion asked) {
    asked.reply(responses().refusal(asked.query(), Rcode.SERVFAIL));
  }

  private ResponseBuilder responses() {
    return new ResponseBuilder(zone.config(), !zone.config().recursors().isEmpty());
  }
}
