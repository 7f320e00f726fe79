package org.consulkv.dns.message;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.consulkv.dns.lookup.Answer;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/// An encoded group of records that a client receives together.
///
/// Threading: guarded by the lock of its [DnsResponse], because it stores where it was last
/// written.
final class EncodedRecordGroup {
  private final EncodedRecord[] records;
  private final EncodedRecord[] extras;

  /// The number of addresses, with which `extras` begins.
  private final int addresses;

  private final int size;
  private final int extrasSize;
  private int writtenAt;

  private EncodedRecordGroup(
      EncodedRecord[] records, EncodedRecord[] extras, int addresses, boolean far) {
    this.addresses = addresses;
    this.records = records;
    this.extras = extras;
    size = EncodedRecord.size(records, far);
    extrasSize = EncodedRecord.size(extras, far);
  }

  static EncodedRecordGroup of(
      Answer.RecordGroup choice, Name question, boolean far, boolean isStale) {
    Record lead = choice.records().getFirst();
    int addresses = 0;
    while (addresses < choice.extras().size() && Answer.isAddress(choice.extras().get(addresses))) {
      addresses++;
    }
    return new EncodedRecordGroup(
        about(lead, choice.records(), question, isStale),
        about(lead, choice.extras(), question, isStale),
        addresses,
        far);
  }

  @SuppressWarnings("ReferenceEquality") // an alias can have its own name as the target
  private static EncodedRecord[] about(
      Record lead, List<Record> records, Name question, boolean isStale) {
    EncodedRecord[] encoded = new EncodedRecord[records.size()];
    for (int i = 0; i < encoded.length; i++) {
      Record record = records.get(i);
      encoded[i] =
          record == lead
              ? EncodedRecord.of(record, question, isStale)
              : EncodedRecord.about(lead, record, question, isStale);
    }
    return encoded;
  }

  /// The length of the records.
  int size() {
    return size;
  }

  /// The length of the additional records.
  int extrasSize() {
    return extrasSize;
  }

  /// @return the number of records
  int writeRecords(ByteBuf out, int start) {
    writtenAt = records[0].write(out, start, start);
    for (int i = 1; i < records.length; i++) {
      int _ = records[i].write(out, start, writtenAt);
    }
    return records.length;
  }

  /// Writes the additional records that are addresses, after the records in the same message.
  void writeAddresses(ByteBuf out, int start) {
    for (int i = 0; i < addresses; i++) {
      int _ = extras[i].write(out, start, writtenAt);
    }
  }

  /// Writes the other additional records.
  ///
  /// @return the number of additional records, including the addresses
  int writeOtherExtras(ByteBuf out, int start) {
    for (int i = addresses; i < extras.length; i++) {
      int _ = extras[i].write(out, start, writtenAt);
    }
    return extras.length;
  }
}
