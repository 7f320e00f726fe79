package org.consulkv.dns.message;

import io.netty.buffer.ByteBuf;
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
  private final int size;
  private final int extrasSize;
  private int writtenAt;

  private EncodedRecordGroup(EncodedRecord[] records, EncodedRecord[] extras, boolean far) {
    this.records = records;
    this.extras = extras;
    size = EncodedRecord.size(records, far);
    extrasSize = EncodedRecord.size(extras, far);
  }

  static EncodedRecordGroup of(
      Answer.RecordGroup choice, Name question, boolean far, boolean isStale) {
    Record lead = choice.records().getFirst();
    EncodedRecord[] extras =
        choice.extras().stream()
            .map(extra -> EncodedRecord.about(lead, extra, question, isStale))
            .toArray(EncodedRecord[]::new);
    return new EncodedRecordGroup(
        EncodedRecord.all(choice.records(), question, isStale), extras, far);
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
    for (int i = 0; i < records.length; i++) {
      int at = records[i].write(out, start, start);
      if (i == 0) {
        writtenAt = at;
      }
    }
    return records.length;
  }

  /// Writes the additional records. The records must have been written to the same message before.
  ///
  /// @return the number of additional records
  int writeExtras(ByteBuf out, int start) {
    for (EncodedRecord extra : extras) {
      int _ = extra.write(out, start, writtenAt);
    }
    return extras.length;
  }
}
