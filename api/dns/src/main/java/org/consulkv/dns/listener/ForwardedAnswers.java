package org.consulkv.dns.listener;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.DnsConfig;
import org.consulkv.dns.forward.RemoteServers;
import org.consulkv.dns.listener.QuestionHandler.Responder;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Zone;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Returns responses of other servers to clients. If an answer points to names outside the agent's
/// domains, the recursors of this agent are asked for their addresses first.
///
/// Threading: confined to one event loop.
final class ForwardedAnswers {
  private final ExternalAliasResolver aliases;

  ForwardedAnswers(ExternalAliasResolver aliases) {
    this.aliases = aliases;
  }

  void relay(
      Zone zone, DnsQuery query, Record asked, byte[] message, Bytes encoded, Responder responder) {
    byte[] bytes = encoded.shared();
    Optional<Answer> read = mayBeIncomplete(zone, asked) ? read(bytes, asked) : Optional.empty();
    List<Name> unresolved = read.map(answer -> answer.externalTargets(zone)).orElse(List.of());
    if (unresolved.isEmpty()) {
      responder.relay(bytes);
      return;
    }
    DnsConfig dns = zone.config();
    aliases.complete(
        responder.caller(),
        dns,
        read.get(),
        unresolved,
        asked.getType(),
        completed ->
            responder.reply(
                new ResponseBuilder(dns, true).answer(query, asked, completed), message));
  }

  /// Replies with the response to an earlier question for the same name. Recursors are asked as for
  /// a new one.
  void recall(
      Zone zone,
      DnsQuery query,
      Record asked,
      byte[] message,
      RemoteServers.Reply last,
      Responder responder) {
    DnsConfig dns = zone.config();
    var responses = new ResponseBuilder(dns, !dns.recursors().isEmpty(), true);
    Message earlier;
    try {
      earlier = new Message(last.message().shared());
    } catch (IOException | IllegalArgumentException _) {
      responder.reply(responses.refusal(query, Rcode.SERVFAIL), message);
      return;
    }
    Answer answer = readdressed(answer(earlier, asked), asked.getName(), last.failing());
    boolean truncated = earlier.getHeader().getFlag(Flags.TC);
    Consumer<Answer> reply =
        complete -> {
          DnsResponse response = responses.answer(query, asked, complete);
          responder.reply(truncated ? response.truncated() : response, message);
        };
    List<Name> unresolved = mayBeIncomplete(zone, asked) ? answer.externalTargets(zone) : List.of();
    if (unresolved.isEmpty()) {
      reply.accept(answer);
    } else {
      aliases.complete(responder.caller(), dns, answer, unresolved, asked.getType(), reply);
    }
  }

  /// Gives the records the spelling of the new question, and leaves out those of failing instances.
  private static Answer readdressed(Answer earlier, Name name, Set<Bytes> failing) {
    List<Answer.RecordGroup> choices = new ArrayList<>();
    for (Answer.RecordGroup choice : earlier.choices()) {
      if (!failing.contains(Bytes.owning(choice.records().getFirst().rdataToWireCanonical()))) {
        List<Record> records =
            choice.records().stream()
                .map(record -> record.getName().equals(name) ? record.withName(name) : record)
                .toList();
        choices.add(new Answer.RecordGroup(records, choice.extras()));
      }
    }
    int rcode =
        choices.isEmpty() && !earlier.choices().isEmpty() ? Rcode.NXDOMAIN : earlier.rcode();
    return new Answer(rcode, choices, earlier.order(), 0, earlier.authority(), earlier.extras());
  }

  /// Whether answers to this question may point to names that only the recursors can resolve.
  static boolean mayBeIncomplete(Zone zone, Record asked) {
    return !zone.config().recursors().isEmpty()
        && ExternalAliasResolver.mayBeIncomplete(asked.getType());
  }

  /// @return empty if the answer cannot be completed because it is truncated: the client asks again
  private static Optional<Answer> read(byte[] bytes, Record asked) {
    try {
      Message message = new Message(bytes);
      return message.getHeader().getFlag(Flags.TC)
          ? Optional.empty()
          : Optional.of(answer(message, asked));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Answer answer(Message message, Record asked) {
    List<Record> extras =
        new ArrayList<>(
            message.getSection(Section.ADDITIONAL).stream()
                .filter(record -> record.getType() != Type.OPT)
                .toList());
    List<Answer.RecordGroup> choices = new ArrayList<>();
    List<Record> together = new ArrayList<>();
    for (Record record : message.getSection(Section.ANSWER)) {
      if (record.getName().equals(asked.getName()) && !together.isEmpty()) {
        choices.add(choice(together, extras));
        together.clear();
      }
      together.add(record);
    }
    if (!together.isEmpty()) {
      choices.add(choice(together, extras));
    }
    return new Answer(
        message.getRcode(),
        choices,
        Answer.Order.FIXED,
        0,
        message.getSection(Section.AUTHORITY),
        extras,
        false,
        ResponseBuilder.isBelowThreshold(message));
  }

  /// @param extras the additional records that do not belong to an earlier group
  private static Answer.RecordGroup choice(List<Record> records, List<Record> extras) {
    if (!(records.getFirst() instanceof SRVRecord service)) {
      return new Answer.RecordGroup(records, List.of());
    }
    List<Record> its =
        extras.stream().filter(record -> record.getName().equals(service.getTarget())).toList();
    extras.removeAll(its);
    return new Answer.RecordGroup(records, its);
  }
}
