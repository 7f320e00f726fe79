package org.consulkv.limits.memory;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.LongUnaryOperator;

/// Bounds the rows that streamed responses keep in memory after the state has replaced them. A
/// stream is written from one version of the state, and that version is older than the stream:
///
/// ```
///   the state is read          the stream begins                  now
///   ───────┼──────────── gap ──────────┼───────────── pinned ──────┼──> replaced bytes
/// ```
///
/// - A row that is replaced while a stream is open is _pinned_, unless it is newer than all
///   streams. The oldest stream has seen all pinned rows that are still in memory.
/// - The _gap_ of a stream has the rows that were replaced before it began. The stream was not
///   known then, so all of them count. A gap is usually empty, but a transaction that reads a tree
///   and deletes it has the whole tree there. Gaps are ranges of [OutputBudget#stateMark], and
///   count once where they overlap.
///
/// The pinned rows of the oldest stream and the gaps together must fit into the limit. The largest
/// gap raises that limit, as far as the state leaves memory unused. So the response to such a
/// transaction is sent, in the memory that it has freed, until the state needs that again.
///
/// Threading: guarded by the [OutputBudget].
final class ReplacedRows<S> {
  private final LongUnaryOperator limitBytes;

  /// The oldest first.
  private final SequencedMap<S, Stream> streams = new LinkedHashMap<>();

  /// All rows that were ever pinned.
  private long pinnedBytes;

  private long gapBytes;
  private long largestGapBytes;

  private static final class Stream {
    final long readMark;
    final long beginMark;
    long gapEndMark;
    long pinnedBeforeBytes;

    Stream(long readMark, long beginMark, long pinnedBeforeBytes) {
      this.readMark = readMark;
      this.beginMark = beginMark;
      gapEndMark = beginMark;
      this.pinnedBeforeBytes = pinnedBeforeBytes;
    }

    boolean hasGap() {
      return readMark < gapEndMark;
    }
  }

  /// @param limitBytes takes the size of the largest gap
  ReplacedRows(LongUnaryOperator limitBytes) {
    this.limitBytes = limitBytes;
  }

  void begin(S response, long readMark, long nowMark) {
    var stream = new Stream(readMark, nowMark, pinnedBytes);
    streams.put(response, stream);
    if (stream.hasGap()) {
      measureGaps();
    }
  }

  /// Returns false if it is no open stream.
  boolean end(S response) {
    Stream stream = streams.remove(response);
    if (stream != null && stream.hasGap()) {
      measureGaps();
    }
    return stream != null;
  }

  void pin(long bytes) {
    pinnedBytes += bytes;
  }

  /// Counts rows that were replaced at an earlier mark, for the streams that were open then.
  void pinForStreamsBefore(long mark, long bytes) {
    for (Stream stream : streams.values()) {
      if (stream.beginMark < mark) {
        stream.pinnedBeforeBytes -= bytes;
      }
    }
  }

  /// Adds rows that were replaced at an earlier mark to the gaps that contain that mark.
  ///
  /// @param nowMark includes those rows
  void extendGapsAround(long mark, long nowMark) {
    for (Stream stream : streams.values()) {
      if (stream.readMark < mark && mark <= stream.beginMark) {
        stream.gapEndMark = nowMark;
      }
    }
    measureGaps();
  }

  private void measureGaps() {
    List<Stream> withGaps =
        streams.values().stream()
            .filter(Stream::hasGap)
            .sorted(Comparator.comparingLong(stream -> stream.readMark))
            .toList();
    gapBytes = 0;
    largestGapBytes = 0;
    long countedMark = 0;
    for (Stream stream : withGaps) {
      gapBytes += Math.max(0, stream.gapEndMark - Math.max(countedMark, stream.readMark));
      countedMark = Math.max(countedMark, stream.gapEndMark);
      largestGapBytes = Math.max(largestGapBytes, stream.gapEndMark - stream.readMark);
    }
  }

  boolean isEmpty() {
    return streams.isEmpty();
  }

  boolean isExceeded() {
    return !isEmpty()
        && pinnedBytes - streams.firstEntry().getValue().pinnedBeforeBytes + gapBytes
            > limitBytes.applyAsLong(largestGapBytes);
  }

  S oldest() {
    return streams.firstEntry().getKey();
  }
}
