package org.consulkv.dns.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.message.ResponsePartsCodec.GroupParts;
import org.consulkv.dns.message.ResponsePartsCodec.ResponseParts;
import org.xbill.DNS.Flags;

/// A response that is encoded once, and written any number of times, each time with the id of
/// another query and in another order.
///
/// Threading: thread-safe. Writing reorders the choices, under the lock of their array.
public final class DnsResponse {
  private static final int HEADER = 12;
  private static final int OPT_HEADER = 11;
  private static final int COUNTS = 8;

  private final int flags;
  private final byte[] question;
  private final byte[] opt;
  private final EncodedRecordGroup[] choices;
  private final boolean shuffled;
  private final Limits limits;
  private final EncodedRecord[] authority;
  private final EncodedRecord[] extras;
  private final boolean restricted;
  private final int room;
  private final int bytes;

  /// How much of an answer a client receives.
  ///
  /// @param offered the number of choices if there were no limits for this client
  /// @param most the maximum number of choices
  /// @param bytes the maximum length of the message
  /// @param cutFlag the flag that is set if the client receives fewer choices than offered
  record Limits(int offered, int most, int bytes, int cutFlag) {}

  /// The encoded parts of the response.
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Content(
      int flags,
      byte[] question,
      byte[] opt,
      EncodedRecordGroup[] choices,
      boolean shuffled,
      Limits limits,
      EncodedRecord[] authority,
      EncodedRecord[] extras,
      boolean restricted) {}

  DnsResponse(Content content) {

    flags = content.flags();
    question = content.question();
    opt = content.opt();
    choices = content.choices();
    shuffled = content.shuffled();
    limits = content.limits();
    authority = content.authority();
    extras = content.extras();
    restricted = content.restricted();
    int fixed = HEADER + question.length + opt.length + EncodedRecord.size(authority, true);
    room = limits.bytes() - fixed;
    int all = fixed + EncodedRecord.size(extras, true);
    synchronized (choices) {
      for (EncodedRecordGroup choice : choices) {
        all += choice.size() + choice.extrasSize();
      }
    }
    bytes = all;
  }

  /// @param sameQuestion may differ only in case, because records point into it
  DnsResponse with(int addedFlags, byte[] sameQuestion, byte[] otherOpt) {
    return new DnsResponse(
        new Content(
            flags | addedFlags,
            sameQuestion,
            otherOpt,
            choices,
            shuffled,
            limits,
            authority,
            extras,
            restricted));
  }

  /// The options of its OPT record; none without one.
  byte[] options() {
    return Arrays.copyOfRange(opt, Math.min(OPT_HEADER, opt.length), opt.length);
  }

  /// The same response with the flag that makes a client ask again over TCP.
  public DnsResponse truncated() {
    return with(DnsQuery.bit(Flags.TC), question, opt);
  }

  /// Encodes the response for a client agent of release 1.0.0, which writes it for its clients.
  public Bytes encoded() {
    return ResponsePartsCodec.RESPONSE_PARTS.toBytes(
        new ResponseParts(
            flags,
            Bytes.owning(question),
            Bytes.owning(opt),
            parts(),
            shuffled,
            limits,
            EncodedRecord.parts(authority),
            EncodedRecord.parts(extras)));
  }

  private List<GroupParts> parts() {
    synchronized (choices) {
      return Stream.of(choices).map(EncodedRecordGroup::parts).toList();
    }
  }

  /// Decodes a response as such an agent does.
  ///
  /// @throws IOException if it is malformed
  public static DnsResponse decode(Bytes encoded) throws IOException {
    ResponseParts parts = ResponsePartsCodec.RESPONSE_PARTS.decode(encoded.shared());
    Limits sent = parts.limits();
    int count = parts.choices().size();
    return new DnsResponse(
        new Content(
            parts.flags(),
            parts.question().shared(),
            parts.opt().shared(),
            parts.choices().stream().map(EncodedRecordGroup::of).toArray(EncodedRecordGroup[]::new),
            parts.shuffled(),
            new Limits(
                Math.min(sent.offered(), count),
                Math.min(sent.most(), count),
                sent.bytes(),
                sent.cutFlag()),
            EncodedRecord.of(parts.authority()),
            EncodedRecord.of(parts.extras()),
            false)); // Agents cache responses only without access control.
  }

  /// Whether it reports [TokenProblem#RESTRICTED], or would if the client supported EDNS.
  public boolean restricted() {
    return restricted;
  }

  /// The length with all records, which is also about the memory that it uses.
  public int bytes() {
    return bytes;
  }

  /// The number of record groups from which each message takes its answers.
  public int choices() {
    return choices.length;
  }

  /// The maximum number of bytes that [#write] writes.
  public int mostBytes() {
    return Math.min(bytes, DnsLimits.MESSAGE_BYTES);
  }

  /// Writes the response to the query with this id. Like Consul's, a truncated response has no OPT
  /// record.
  public void write(ByteBuf out, int id, RandomGenerator random) {
    synchronized (choices) {
      writeLocked(out, id, random);
    }
  }

  private void writeLocked(ByteBuf out, int id, RandomGenerator random) {
    int start = out.writerIndex();
    out.writeShort(id).writeShort(flags).writeZero(COUNTS).writeBytes(question);
    int left = room;
    int taken = 0;
    int records = 0;
    boolean bare = false; // A single choice, written without its additional records.
    while (taken < limits.most() && !bare) {
      EncodedRecordGroup choice = pick(taken, random);
      int size = choice.size() + choice.extrasSize();
      if (size > left) {
        bare = taken == 0 && choice.size() <= left;
        if (!bare) {
          break;
        }
        size = choice.size();
      }
      left -= size;
      records += choice.writeRecords(out, start);
      taken++;
    }
    for (EncodedRecord record : authority) {
      int _ = record.write(out, start, start);
    }
    int added = writeExtras(out, start, bare ? 0 : taken, left);
    if (bare || taken < limits.offered()) {
      writeHead(out, start, taken, records, added);
    } else {
      out.writeBytes(opt);
      writeHead(out, start, taken, records, opt.length == 0 ? added : added + 1);
    }
  }

  /// Writes the response to the query whose message is given.
  public Bytes written(Bytes question, RandomGenerator random) {
    ByteBuf out = Unpooled.buffer(mostBytes());
    write(out, question.at(0) << 8 | question.at(1), random);
    return Bytes.owning(ByteBufUtil.getBytes(out));
  }

  /// Moves a choice that was not written yet to the position `taken`, and returns it.
  private EncodedRecordGroup pick(int taken, RandomGenerator random) {
    if (shuffled) {
      int other = taken + random.nextInt(choices.length - taken);
      EncodedRecordGroup picked = choices[other];
      choices[other] = choices[taken];
      choices[taken] = picked;
    }
    return choices[taken];
  }

  /// @return the number of additional records
  private int writeExtras(ByteBuf out, int start, int taken, int room) {
    int added = 0;
    for (int i = 0; i < taken; i++) {
      added += choices[i].writeExtras(out, start);
    }
    int left = room;
    for (EncodedRecord extra : extras) {
      left -= extra.size(true);
      if (left < 0) {
        break;
      }
      int _ = extra.write(out, start, start);
      added++;
    }
    return added;
  }

  private void writeHead(ByteBuf out, int start, int taken, int records, int added) {
    if (taken < limits.offered()) {
      out.setShort(start + 2, flags | limits.cutFlag());
    }
    out.setShort(start + 4, question.length == 0 ? 0 : 1);
    out.setShort(start + 6, records);
    out.setShort(start + 8, authority.length);
    out.setShort(start + 10, added);
  }
}
