package org.consulkv.consensus.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.ServerCondition;

/// The answer to `raft.health`. Later releases may append fields to its encoding.
///
/// @param leads whether the server is the leader of `term`, and ready
/// @param acceptsEntries false while it cannot store entries
/// @param staleTerm it can recover only under a leader of a later term than this; otherwise 0
/// @param ticketHash identifies its request for the state; empty if it needs none
public record PeerHealth(
    ServerCondition condition,
    DelayMeter delays,
    long term,
    boolean leads,
    List<String> voters,
    boolean acceptsEntries,
    long staleTerm,
    String ticketHash) {
  private static final int MAX_DETAIL_CHARS = 2000;

  public PeerHealth {
    voters = List.copyOf(voters);
  }

  void writeTo(DataOutputStream out) throws IOException {
    String detail = condition.detail();
    out.writeUTF(condition.cause().name());
    out.writeUTF(detail.substring(0, Math.min(detail.length(), MAX_DETAIL_CHARS)));
    writeIds(out, condition.awaited());
    out.writeLong(delays.diskMillis());
    out.writeLong(delays.applyMillis());
    out.writeInt(delays.collectionPercent());
    out.writeLong(term);
    out.writeBoolean(leads);
    writeIds(out, voters);
    out.writeBoolean(acceptsEntries);
    out.writeLong(staleTerm);
    out.writeUTF(ticketHash);
  }

  static PeerHealth readFrom(DataInputStream in) throws IOException {
    return new PeerHealth(
        new ServerCondition(ServerCondition.Cause.named(in.readUTF()), in.readUTF(), readIds(in)),
        new DelayMeter(in.readLong(), in.readLong(), in.readInt()),
        in.readLong(),
        in.readBoolean(),
        readIds(in),
        in.readBoolean(),
        in.readLong(),
        in.readUTF());
  }

  private static void writeIds(DataOutputStream out, List<String> ids) throws IOException {
    out.writeShort(ids.size());
    for (String id : ids) {
      out.writeUTF(id);
    }
  }

  private static List<String> readIds(DataInputStream in) throws IOException {
    var ids = new ArrayList<String>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      ids.add(in.readUTF());
    }
    return ids;
  }
}
