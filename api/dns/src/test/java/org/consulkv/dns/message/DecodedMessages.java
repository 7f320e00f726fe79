package org.consulkv.dns.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.consulkv.dns.TestCatalog;
import org.consulkv.dns.lookup.Answer;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Decodes responses as a client does, with another library than the one that encodes them.
final class DecodedMessages {
  private long seed = 42;

  /// Creates a query.
  ///
  /// @param edns the accepted length; 0 for a query without EDNS
  static byte[] question(String name, int type, int edns) {
    try {
      Message message =
          Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN));
      message.getHeader().setID(4711);
      if (edns > 0) {
        message.addRecord(new org.xbill.DNS.OPTRecord(edns, 0, 0), Section.ADDITIONAL);
      }
      return message.toWire();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /// The encoded response of the catalog.
  byte[] answer(TestCatalog catalog, byte[] question, boolean tcp) {
    DnsQuery query = DnsQuery.read(question, tcp).orElseThrow();
    Record asked = query.question();
    if (asked == null) {
      throw new AssertionError("refused");
    }
    Answer answer = catalog.look(asked.getName().toString(), asked.getType()).orElseThrow();
    ResponseBuilder reply = new ResponseBuilder(catalog.config().dns(), false);
    return bytes(reply.answer(query, asked, answer));
  }

  /// The response as a client receives it from this agent, or from another one to which it was
  /// sent.
  byte[] bytes(DnsResponse response) {
    seed++;
    return write(response);
  }

  private byte[] write(DnsResponse response) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    ByteBuf out = Unpooled.buffer();
    response.write(out, 4711, random);
    if (out.readableBytes() > response.mostBytes()) {
      throw new AssertionError("longer than announced");
    }
    return ByteBufUtil.getBytes(out);
  }

  static Message read(byte[] bytes) {
    try {
      return new Message(bytes);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  static List<String> section(Message message, int section) {
    return message.getSection(section).stream()
        .filter(record -> record.getType() != Type.OPT)
        .map(TestCatalog::text)
        .toList();
  }

  static boolean has(Message message, int flag) {
    return message.getHeader().getFlag(flag);
  }

  static boolean isCut(Message message) {
    return has(message, Flags.TC);
  }
}
