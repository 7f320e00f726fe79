package org.consulkv.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.junit.jupiter.api.Test;

class RatisLogAppenderTest {
  private static final InstallSnapshotReplyProto RECEIVED =
      InstallSnapshotReplyProto.newBuilder()
          .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(true))
          .build();

  /// The leader of term 1 steps down while the second part is being created.
  @Test
  void sendsNoPartOfASnapshotAfterSteppingDown() {
    var term = new AtomicLong();
    Iterable<InstallSnapshotRequestProto> snapshot =
        () ->
            new Iterator<>() {
              @Override
              public boolean hasNext() {
                return term.get() < 3;
              }

              @Override
              public InstallSnapshotRequestProto next() {
                return InstallSnapshotRequestProto.newBuilder()
                    .setLeaderTerm(term.incrementAndGet())
                    .build();
              }
            };
    List<Long> sentTerms = new ArrayList<>();
    RatisLogAppender.PartSender follower =
        part -> {
          sentTerms.add(part.getLeaderTerm());
          return RECEIVED;
        };

    assertThatThrownBy(
            () -> RatisLogAppender.sendSnapshot(snapshot, () -> term.get() <= 1, follower))
        .isInstanceOf(InterruptedIOException.class);
    assertThat(sentTerms).containsExactly(1L);
  }
}
