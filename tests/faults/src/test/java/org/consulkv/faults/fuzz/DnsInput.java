package org.consulkv.faults.fuzz;

import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.fuzz.Corpus.Question;
import org.consulkv.testkit.seed.Gen;

/// Messages to a DNS server.
final class DnsInput {
  private static final Map<String, Integer> TYPES =
      Map.of("A", 1, "NS", 2, "SOA", 6, "PTR", 12, "TXT", 16, "AAAA", 28, "SRV", 33, "ANY", 255);

  private static final int QUERY = 0x0100;
  private static final int OPT = 41;

  /// A name that the server answers, and that no other message here has.
  private static final String LAST = "last-one";

  private DnsInput() {}

  /// A query that is sent last, to check that the server still answers.
  static Bytes last() {
    return question(new Question(LAST + ".node.consul", "A"), 1, QUERY, 1).toBytes();
  }

  /// Whether this contains the answer to the last query.
  static boolean answersLast(String answer) {
    return answer.contains(LAST);
  }

  static Bytes message(Gen gen, Corpus corpus) {
    int flags = gen.onceIn(6) ? gen.below(1 << 16) : QUERY;
    int questions = gen.onceIn(10) ? gen.below(1 << 16) : 1;
    MessageBuilder out =
        question(gen.oneOf(corpus.questions()), gen.below(1 << 16), flags, questions);
    if (gen.onceIn(2)) {
      Bytes options = gen.onceIn(2) ? Bytes.EMPTY : option(gen);
      out.number(0, 1).number(OPT, 2).number(gen.oneOf(0, 512, 4096, 65535), 2);
      out.number(gen.onceIn(4) ? gen.number() : 0, 4).number(options.length(), 2).add(options);
    }
    return gen.onceIn(3) ? out.toBytes() : Mutation.bytes(gen, out.toBytes());
  }

  /// The client subnet option (RFC 7871), or a malformed option.
  private static Bytes option(Gen gen) {
    Bytes content =
        new MessageBuilder().number(gen.below(3), 2).number(gen.below(256), 2).toBytes();
    Bytes address = gen.bytes(6);
    int length = gen.onceIn(4) ? gen.below(1 << 16) : 4 + address.length();
    int code = gen.onceIn(4) ? gen.below(1 << 16) : 8;
    return new MessageBuilder()
        .number(code, 2)
        .number(length, 2)
        .add(content)
        .add(address)
        .toBytes();
  }

  private static MessageBuilder question(Question question, int id, int flags, int questions) {
    MessageBuilder out =
        new MessageBuilder().number(id, 2).number(flags, 2).number(questions, 2).number(0, 6);
    for (String label : question.name().split("\\.", -1)) {
      Bytes name = Bytes.utf8(label);
      if (!name.isEmpty()) {
        out.number(name.length(), 1).add(name);
      }
    }
    return out.number(0, 1).number(TYPES.getOrDefault(question.type(), 1), 2).number(1, 2);
  }
}
