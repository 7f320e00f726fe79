package org.consulkv.dns.listener;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.lookup.Lookup;
import org.consulkv.dns.recursion.Recursor;
import org.consulkv.limits.caller.CallerId;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Resolves aliases in answers that point outside the agent's domains, so that clients need not ask
/// again.
///
/// Threading: confined to one event loop.
final class ExternalAliasResolver {
  /// Maximum number of names that are resolved for one answer.
  private static final int MAX_NAMES = 5;

  private final Recursor recursor;
  private final RandomGenerator random;

  ExternalAliasResolver(Recursor recursor, RandomGenerator random) {
    this.recursor = recursor;
    this.random = random;
  }

  /// Whether answers of this type may point to names whose addresses the client needs, too.
  static boolean mayBeIncomplete(int type) {
    return type == Type.A || type == Type.AAAA || type == Type.ANY || type == Type.SRV;
  }

  /// @param names the names that the answer points to
  /// @param done receives the answer with the records of these names, as far as there are any
  void complete(
      CallerId caller,
      DnsConfig config,
      Answer answer,
      List<Name> names,
      int type,
      Consumer<Answer> done) {
    int wanted = type == Type.AAAA ? Type.AAAA : Type.A;
    next(
        caller,
        config,
        answer,
        new ArrayDeque<>(names.stream().limit(MAX_NAMES).toList()),
        wanted,
        done);
  }

  private void next(
      CallerId caller,
      DnsConfig config,
      Answer answer,
      Deque<Name> names,
      int type,
      Consumer<Answer> done) {
    Name name = names.poll();
    if (name == null) {
      done.accept(answer);
      return;
    }
    recursor.ask(
        caller,
        config,
        question(name, type),
        false,
        found -> next(caller, config, answer.completed(name, records(found)), names, type, done));
  }

  private byte[] question(Name name, int type) {
    Header header = new Header(random.nextInt(1 << 16));
    header.setFlag(Flags.RD);
    Message message = new Message();
    message.setHeader(header);
    message.addRecord(Record.newRecord(name, type, DClass.IN), Section.QUESTION);
    return message.toWire();
  }

  private static List<Record> records(Optional<byte[]> answer) {
    if (answer.isEmpty()) {
      return List.of();
    }
    try {
      return new Message(answer.get())
          .getSection(Section.ANSWER).stream()
              .filter(record -> mayBeIncomplete(record.getType()) || record.getType() == Type.CNAME)
              .limit(Lookup.FOLLOWED_RECORDS)
              .toList();
    } catch (IOException | IllegalArgumentException _) {
      return List.of();
    }
  }
}
