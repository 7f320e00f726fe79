package org.consulkv.consensus.election;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/// Says how complete the log of a voter is. It accompanies each vote (ADR 0611).
///
/// @param lossTerm the voter may have lost acknowledged entries of terms up to this one; 0 if it
///   never lost any
/// @param completeTerm its log has all entries that were committed in terms up to this one
public record LogCompleteness(long lossTerm, long completeTerm) {
  /// Protobuf fields that the messages of Ratis lack.
  private static final int LOSS_FIELD = 8301;

  private static final int COMPLETE_FIELD = 8302;

  public static LogCompleteness of(RequestVoteReplyProto reply) {
    return new LogCompleteness(read(reply, LOSS_FIELD), read(reply, COMPLETE_FIELD));
  }

  public RequestVoteReplyProto addTo(RequestVoteReplyProto reply) {
    var fields =
        UnknownFieldSet.newBuilder()
            .addField(LOSS_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(lossTerm).build())
            .addField(
                COMPLETE_FIELD, UnknownFieldSet.Field.newBuilder().addVarint(completeTerm).build());
    return reply.toBuilder().setUnknownFields(fields.build()).build();
  }

  private static long read(RequestVoteReplyProto reply, int field) {
    List<Long> values = reply.getUnknownFields().getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }
}
