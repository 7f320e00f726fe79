package org.consulkv.dns.message;

import io.netty.buffer.ByteBuf;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.message.ResponsePartsCodec.GroupParts;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/// An encoded group of records that a client receives together.
///
/// Threading: guarded by the lock of its [DnsResponse], because it stores where it was last
/// written.
final class EncodedRecordGroup {
  private final EncodedRecord[] records;
  private final EncodedRecord[] extras;
  private final boolean far;
  private final int size;
  private final int extrasSize;
  private int writtenAt;

  EncodedRecordGroup(EncodedRecord[] records, EncodedRecord[] extras, boolean far) {
    this.records = records;
    this.extras = extras;
    this.far = far;
    size = EncodedRecord.size(records, far);
    extrasSize = EncodedRecord.size(extras, far);
  }

  static EncodedRecordGroup of(Answer.RecordGroup choice, Name question, boolean far) {
    Record lead = choice.records().getFirst();
    EncodedRecord[] extras =
        choice.extras().stream()
            .map(extra -> EncodedRecord.about(lead, extra, question))
            .toArray(EncodedRecord[]::new);
    return new EncodedRecordGroup(EncodedRecord.all(choice.records(), question), extras, far);
  }

  static EncodedRecordGroup of(GroupParts parts) {
    return new EncodedRecordGroup(
        EncodedRecord.of(parts.records()), EncodedRecord.of(parts.extras()), parts.far());
  }

  /// Converts the group for another agent.
  GroupParts parts() {
    return new GroupParts(EncodedRecord.parts(records), EncodedRecord.parts(extras), far);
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
