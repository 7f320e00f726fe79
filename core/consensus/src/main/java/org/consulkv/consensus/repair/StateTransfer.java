package org.consulkv.consensus.repair;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.file.DirectInput;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.consensus.peer.PeerMessages;
import org.consulkv.consensus.peer.PeerReports;
import org.consulkv.consensus.ratis.RaftRpc;
import org.consulkv.consensus.ratis.RatisNode;
import org.consulkv.consensus.read.ReadIndex;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.consensus.storage.RaftMetadataBackup;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.rpc.RpcException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The method `raft.state`, with which a damaged server fetches the leader's state from its memory.
/// The request has the caller's id and a ticket. The answer has the term and index of the last
/// entry, the members, and a snapshot file.
///
/// Threading: thread-safe; each call runs on a thread of its own.
public final class StateTransfer {
  public static final String METHOD = "raft.state";

  private static final Logger LOG = LoggerFactory.getLogger(StateTransfer.class);

  private final Supplier<? extends @Nullable RatisNode<?>> node;
  private final Replica<?> replica;
  private final ReadIndex readIndex;
  private final PeerReports peers;
  private final AtomicBoolean sending = new AtomicBoolean();

  public StateTransfer(
      Supplier<? extends @Nullable RatisNode<?>> node,
      Replica<?> replica,
      ReadIndex readIndex,
      PeerReports peers) {
    this.node = node;
    this.replica = replica;
    this.readIndex = readIndex;
    this.peers = peers;
  }

  /// Fetches the state, and makes `group` a complete and verified directory of a Raft group.
  /// Blocks.
  ///
  /// @return the last entry that the state covers
  static TermIndex fetch(RaftRpc rpc, String self, String leader, String ticket, Path group)
      throws IOException {
    Bytes request =
        PeerMessages.encode(out -> {
          out.writeUTF(self);
          out.writeUTF(ticket);
        });
    try (var in = new DataInputStream(rpc.exchange(leader, METHOD, request))) {
      TermIndex at = TermIndex.valueOf(in.readLong(), in.readLong());
      LogEntryProto members = LogEntryProto.parseDelimitedFrom(in);
      Path file = GroupLayout.snapshotDirectory(group).resolve(SnapshotFiles.name(at));
      DurableFiles.write(file, in::transferTo);
      new SnapshotFiles.Snapshot(file, at).verify(DirectInput::open);
      new RaftMetadataBackup(group.resolve("current")).create(at.getTerm(), leader, members);
      return at;
    }
  }

  static String hash(String ticket) {
    return HexFormat.of().formatHex(Sha256.of(Bytes.utf8(ticket).shared()));
  }

  /// Answers a call. The caller's report, which comes from its known address, must match the
  /// ticket: otherwise anybody who reaches a port without TLS could read all secrets.
  public void send(InputStream request, OutputStream answer) throws IOException {
    var in = new DataInputStream(request);
    String caller = in.readUTF();
    String ticket = in.readUTF();
    boolean genuine =
        peers
            .ask(caller)
            .handle(
                (report, failure) -> failure == null && report.ticketHash().equals(hash(ticket)))
            .join();
    if (!genuine) {
      throw refusal("the leader has no report of this server's corruption");
    }
    if (!sending.compareAndSet(false, true)) {
      throw refusal("another server is being repaired");
    }
    try {
      send(caller, answer);
    } finally {
      sending.set(false);
    }
  }

  private void send(String caller, OutputStream answer) throws IOException {
    // The caller's log is closed, so this proves that the others have a majority.
    boolean confirmed = readIndex.barrier().handle((_, failure) -> failure == null).join();
    RatisNode<?> leader = node.get();
    Replica.Captured state = replica.capture();
    if (!confirmed || leader == null || !leader.leads() || leader.term() != state.at().getTerm()) {
      throw refusal("the server that was asked is not the leader of a majority");
    }
    LogEntryProto members = leader.members();
    if (members.getIndex() > state.at().getIndex()) {
      throw refusal("the members of the Raft group are changing");
    }
    LOG.atInfo().addKeyValue("id", caller).log("sending the state to a server with corrupt data");
    var out = new DataOutputStream(new BufferedOutputStream(answer));
    out.writeLong(state.at().getTerm());
    out.writeLong(state.at().getIndex());
    members.writeDelimitedTo(out);
    SnapshotFiles.write(state.image(), out);
  }

  private static RpcException refusal(String reason) {
    return new RpcException(RpcException.Reason.REFUSED, reason);
  }
}
