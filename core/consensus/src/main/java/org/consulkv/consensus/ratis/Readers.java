package org.consulkv.consensus.ratis;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.consulkv.ports.Clock;

/// Tells the leader, in each reply, if nobody reads the state of this follower. The leader then
/// [delays][LogReplicator#ANNOUNCE_DELAY] the announcement of commits. A reply without the mark, as
/// from an earlier release, gets them at once.
///
/// Threading: thread-safe.
public final class Readers {
  /// Replies of Ratis have no field with this number, and its parser ignores the field.
  private static final int NONE_FIELD = 8301;

  private static final UnknownFieldSet NONE =
      UnknownFieldSet.newBuilder()
          .addField(NONE_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  /// The leader's delay, and as long again for the message.
  public static final long MAX_DELAY_NANOS = 2 * LogReplicator.ANNOUNCE_DELAY.toNanos();

  /// A leader that is silent for longer has not just delayed an announcement.
  private static final long MARK_NANOS = Duration.ofSeconds(1).toNanos();

  private final Clock clock;
  private volatile BooleanSupplier test = () -> true;
  private volatile long markedUntilNanos;

  Readers(Clock clock) {
    this.clock = clock;
    markedUntilNanos = clock.nanos();
  }

  /// See `ReplicatedLog.setReaders`.
  public void setTest(BooleanSupplier hasReaders) {
    test = hasReaders;
  }

  /// Whether the leader may be delaying an announcement.
  public boolean wereAbsent() {
    return markedUntilNanos - clock.nanos() > 0;
  }

  /// Returns the reply to send.
  AppendEntriesReplyProto report(AppendEntriesReplyProto reply) {
    boolean hasReaders = test.getAsBoolean();
    markedUntilNanos = clock.nanos() + (hasReaders ? 0 : MARK_NANOS);
    return hasReaders ? reply : reply.toBuilder().setUnknownFields(NONE).build();
  }

  /// Whether the sender of a reply has readers.
  static boolean exist(AppendEntriesReplyProto reply) {
    return !reply.getUnknownFields().hasField(NONE_FIELD);
  }
}
