package org.consulkv.dns.message;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;

/// An encoded record. Its owner name is compressed to a pointer if it is a suffix of the name in
/// the question, or the target of a preceding record (RFC 1035, section 4.1.4).
///
/// Threading: immutable, so thread-safe.
final class EncodedRecord {
  /// The first offset in a message to which a pointer cannot refer.
  static final int POINTER_REACH = 0x4000;

  private static final int QUESTION_AT = 12;
  private static final int NOWHERE = -1;
  private static final int POINTER = 0xc000;
  private static final int POINTER_BYTES = 2;

  /// Bytes between the owner's name and the data of a record.
  private static final int FIXED_BYTES = 10;

  private static final int SRV_NUMBERS = 6;

  /// The type and the class precede the TTL.
  private static final int TTL_AT = 4;

  /// The minimum is one second, because zero would make every client ask again, at the worst time.
  ///
  /// @see "RFC 8767, 4"
  private static final int MAX_STALE_TTL_SECONDS = 30;

  private final byte[] owner;
  private final byte[] rest;
  private final int ownerInQuestion;
  private final int ownerInLead;

  private EncodedRecord(byte[] owner, byte[] rest, int ownerInQuestion, int ownerInLead) {
    this.owner = owner;
    this.rest = rest;
    this.ownerInQuestion = ownerInQuestion;
    this.ownerInLead = ownerInLead;
  }

  /// Encodes records that do not refer to another one.
  ///
  /// @param question the name in the question; the root to disable compression
  /// @param isStale whether the records are stale ones
  static EncodedRecord[] all(List<Record> records, Name question, boolean isStale) {
    return records.stream()
        .map(record -> of(record, question, isStale))
        .toArray(EncodedRecord[]::new);
  }

  /// Encodes a record that does not refer to another one.
  static EncodedRecord of(Record record, Name question, boolean isStale) {
    return of(record, question, NOWHERE, isStale);
  }

  /// Encodes a record about the target of another one.
  ///
  /// @param lead the other record, which precedes this one in the message
  static EncodedRecord about(Record lead, Record record, Name question, boolean isStale) {
    boolean pointed = question.labels() > 1 && same(record.getName(), target(lead));
    return of(record, question, pointed ? targetAt(lead) : NOWHERE, isStale);
  }

  private static EncodedRecord of(Record record, Name question, int ownerInLead, boolean isStale) {
    byte[] all = record.toWire(Section.ANSWER);
    int length = record.getName().length();
    if (isStale) {
      ByteBuffer.wrap(all)
          .putInt(length + TTL_AT, Math.clamp(record.getTTL(), 1, MAX_STALE_TTL_SECONDS));
    }
    return new EncodedRecord(
        Arrays.copyOf(all, length),
        Arrays.copyOfRange(all, length, all.length),
        suffixAt(record.getName(), question),
        ownerInLead);
  }

  private static Name target(Record lead) {
    return switch (lead) {
      case SRVRecord service -> service.getTarget();
      case CNAMERecord alias -> alias.getTarget();
      case NSRecord server -> server.getTarget();
      default -> Name.root;
    };
  }

  /// The offset of the target in a record, counted from the end of the owner's name.
  private static int targetAt(Record lead) {
    return lead instanceof SRVRecord ? FIXED_BYTES + SRV_NUMBERS : FIXED_BYTES;
  }

  /// The offset in the message of the question's suffix that equals the name, or -1. The comparison
  /// is case-sensitive.
  private static int suffixAt(Name name, Name question) {
    int skipped = question.labels() - name.labels();
    if (skipped < 0 || name.labels() <= 1) {
      return NOWHERE;
    }
    int at = QUESTION_AT;
    for (int i = 0; i < skipped; i++) {
      at += question.getLabel(i).length;
    }
    return same(name, skipped == 0 ? question : new Name(question, skipped)) ? at : NOWHERE;
  }

  private static boolean same(Name one, Name other) {
    return Arrays.equals(one.toWire(), other.toWire());
  }

  /// The maximum length in a message.
  ///
  /// @param far whether the message may be longer than pointers reach
  int size(boolean far) {
    boolean pointer = ownerInQuestion != NOWHERE || (ownerInLead != NOWHERE && !far);
    return (pointer ? POINTER_BYTES : owner.length) + rest.length;
  }

  static int size(EncodedRecord[] records, boolean far) {
    int size = 0;
    for (EncodedRecord record : records) {
      size += record.size(far);
    }
    return size;
  }

  /// @param start the index in the buffer where the message begins
  /// @param lead the index after the owner's name of the record to which this one refers
  /// @return the index after this record's owner's name
  int write(ByteBuf out, int start, int lead) {
    int target = lead + ownerInLead - start;
    if (ownerInQuestion != NOWHERE) {
      out.writeShort(POINTER | ownerInQuestion);
    } else if (ownerInLead != NOWHERE && target < POINTER_REACH) {
      out.writeShort(POINTER | target);
    } else {
      out.writeBytes(owner);
    }
    int at = out.writerIndex();
    out.writeBytes(rest);
    return at;
  }
}
