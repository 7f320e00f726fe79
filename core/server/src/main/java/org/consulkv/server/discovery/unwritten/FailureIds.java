package org.consulkv.server.discovery.unwritten;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.catalog.Check;

/// The format in which an agent names its unwritten failures in gossip.
///
/// A failure ID is the first 8 bytes of a SHA-256 hash of the kind of failure and its subject. So
/// an ID of any length fits into a packet, and other members do not see it. The leader computes the
/// possible IDs of each row of the node, and looks them up.
///
/// A query has the lowest ID that the leader wants. The answer is a page of IDs in ascending order,
/// and a full page means that more may follow. All numbers are signed and big-endian.
public final class FailureIds {
  /// The leader ignores an answer that arrives later after its query.
  public static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

  /// An answer may have 1,024 bytes, and includes the name of the node.
  private static final int PAGE_SIZE = 64;

  private FailureIds() {}

  /// The ID of a critical check. A lost presence has its own, because it must end no session.
  public static long of(Check critical) {
    return hasOnlyLostPresence(critical) ? lostPresence(critical) : failed(critical);
  }

  /// The ID of a service that was deregistered.
  public static long deregistered(String serviceId) {
    return hash("deregistered", serviceId, "");
  }

  /// The ID of a key's own check that is critical.
  public static long keyCheck(String ownId) {
    return hash("key", "", ownId);
  }

  static long failed(Check check) {
    return hash("failed", check.serviceId(), check.id());
  }

  static long lostPresence(Check check) {
    return hash("presence", check.serviceId(), check.id());
  }

  /// Uses the same test as apply does when it decides whether sessions end.
  static boolean hasOnlyLostPresence(Check critical) {
    return critical.output().endsWith(PresenceOutput.LOST);
  }

  private static long hash(String kind, String serviceId, String checkId) {
    String service = FoldedName.fold(serviceId);
    String text = kind + ":" + service.length() + ":" + service + FoldedName.fold(checkId);
    return ByteBuffer.wrap(Sha256.of(Bytes.utf8(text).shared())).getLong();
  }

  static Bytes query(long lowestId) {
    return Bytes.owning(ByteBuffer.allocate(Long.BYTES).putLong(lowestId).array());
  }

  /// Returns the page that a query asks for; an empty one if the query is malformed.
  public static Bytes answer(Bytes query, NavigableSet<Long> ids) {
    if (query.length() != Long.BYTES) {
      return Bytes.EMPTY;
    }
    NavigableSet<Long> rest = ids.tailSet(ByteBuffer.wrap(query.shared()).getLong(), true);
    var page = ByteBuffer.allocate(Math.min(PAGE_SIZE, rest.size()) * Long.BYTES);
    rest.stream().limit(PAGE_SIZE).forEach(page::putLong);
    return Bytes.owning(page.array());
  }

  /// Returns the IDs in an answer; none if it is malformed.
  static NavigableSet<Long> page(Bytes answer) {
    NavigableSet<Long> ids = new TreeSet<>();
    if (answer.length() % Long.BYTES == 0 && answer.length() <= PAGE_SIZE * Long.BYTES) {
      for (var in = ByteBuffer.wrap(answer.shared()); in.hasRemaining(); ) {
        ids.add(in.getLong());
      }
    }
    return ids;
  }

  /// Returns the lowest ID of the next page; empty after the last one.
  static OptionalLong next(NavigableSet<Long> page, long lowestId) {
    return page.size() == PAGE_SIZE && page.first() >= lowestId && page.last() < Long.MAX_VALUE
        ? OptionalLong.of(page.last() + 1)
        : OptionalLong.empty();
  }
}
