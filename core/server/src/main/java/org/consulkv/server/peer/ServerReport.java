package org.consulkv.server.peer;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.time.Duration;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.LogStatus;
import org.consulkv.state.StateVersion;
import org.consulkv.state.codec.ProtobufFields;

/// The status that a server reports to others. Encoded as a protobuf message, so that fields can be
/// added.
///
/// @param id its node id
/// @param lastTerm term of its last log entry
/// @param lastIndex index of its last log entry; 0 if it has no log
/// @param lastContact time since it heard from the leader
/// @param leader id of the leader that it knows; empty if there is none
/// @param cluster its cluster identity; empty if it belongs to no cluster yet
/// @param promisedTo id of the server that got its vote to bootstrap a cluster; empty if none did
/// @param expect its `bootstrap_expect`
/// @param storeCapacity how many bytes of rows it can store; 0 if unknown
/// @param stateVersion the latest state version that it supports
public record ServerReport(
    String id,
    long lastTerm,
    long lastIndex,
    Duration lastContact,
    String leader,
    String cluster,
    String promisedTo,
    int expect,
    long storeCapacity,
    int stateVersion) {
  private static final int ID = 1;
  private static final int LAST_TERM = 2;
  private static final int LAST_INDEX = 3;
  private static final int LAST_CONTACT = 4;
  private static final int LEADER = 5;
  private static final int CLUSTER = 6;
  private static final int PROMISED_TO = 7;
  private static final int EXPECT = 8;
  private static final int STORE_CAPACITY = 9;
  private static final int STATE_VERSION = 10;

  public static ServerReport of(
      LogStatus log, String cluster, String promisedTo, int expect, long storeCapacity) {
    return new ServerReport(
        log.id(),
        log.lastLogTerm(),
        log.lastLogIndex(),
        log.lastContact(),
        log.leader().orElse(""),
        cluster,
        promisedTo,
        expect,
        storeCapacity,
        StateVersion.latest());
  }

  public Bytes encode() {
    return Bytes.owning(
        ProtobufFields.message(
            256,
            out -> {
              ProtobufFields.text(out, ID, id);
              ProtobufFields.number(out, LAST_TERM, lastTerm);
              ProtobufFields.number(out, LAST_INDEX, lastIndex);
              ProtobufFields.number(out, LAST_CONTACT, Math.max(0, lastContact.toNanos()));
              ProtobufFields.text(out, LEADER, leader);
              ProtobufFields.text(out, CLUSTER, cluster);
              ProtobufFields.text(out, PROMISED_TO, promisedTo);
              ProtobufFields.number(out, EXPECT, expect);
              ProtobufFields.number(out, STORE_CAPACITY, storeCapacity);
              ProtobufFields.number(out, STATE_VERSION, stateVersion);
            }));
  }

  /// @throws IOException if the bytes are malformed
  public static ServerReport decode(Bytes encoded) throws IOException {
    String id = "";
    long lastTerm = 0;
    long lastIndex = 0;
    long lastContact = 0;
    String leader = "";
    String cluster = "";
    String promisedTo = "";
    int expect = 0;
    long storeCapacity = 0;
    int stateVersion = StateVersion.FIRST;
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case ID -> id = in.readString();
        case LAST_TERM -> lastTerm = in.readUInt64();
        case LAST_INDEX -> lastIndex = in.readUInt64();
        case LAST_CONTACT -> lastContact = in.readUInt64();
        case LEADER -> leader = in.readString();
        case CLUSTER -> cluster = in.readString();
        case PROMISED_TO -> promisedTo = in.readString();
        case EXPECT -> expect = in.readUInt32();
        case STORE_CAPACITY -> storeCapacity = in.readUInt64();
        case STATE_VERSION -> stateVersion = in.readUInt32();
        default -> in.skipField(tag);
      }
    }
    return new ServerReport(
        id,
        lastTerm,
        lastIndex,
        Duration.ofNanos(lastContact),
        leader,
        cluster,
        promisedTo,
        expect,
        storeCapacity,
        stateVersion);
  }
}
