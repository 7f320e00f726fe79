package org.consulkv.gossip.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.NodeState;
import org.consulkv.gossip.swim.SwimMessage.Ack;
import org.consulkv.gossip.wire.StreamMessage.Probe;
import org.consulkv.gossip.wire.StreamMessage.ProbeAnswer;
import org.consulkv.gossip.wire.StreamMessage.Refused;
import org.consulkv.gossip.wire.StreamMessage.State;
import org.consulkv.gossip.wire.StreamMessage.UserMessage;

/// Encodes messages for TCP connections. Only encrypted ones start with their length.
public final class StreamCodec {
  /// Maximum length of a message. The state of a pool of 10,000 members has 3 MB.
  public static final int LIMIT = 20 << 20;

  /// Type and length of an encrypted message.
  static final int HEADER_BYTES = 5;

  private StreamCodec() {}

  public static Bytes encode(StreamMessage message, boolean compress) {
    MsgWriter out = new MsgWriter();
    switch (message) {
      case State state -> encode(out, state);
      case Probe(var ping) -> out.append(SwimCodec.encode(ping));
      case ProbeAnswer(var ack) -> out.append(SwimCodec.encode(ack));
      case UserMessage(var payload) ->
          out.type(MessageTypes.USER)
              .map(1)
              .text("UserMsgLen")
              .integer(payload.length())
              .append(payload);
      case Refused(var reason) -> out.type(MessageTypes.ERROR).map(1).text("Error").text(reason);
    }
    Bytes plain = out.toBytes();
    return compress ? PacketCodec.compressed(plain) : plain;
  }

  private static void encode(MsgWriter out, State state) {
    out.type(MessageTypes.STATE).map(3).text("Join").bool(state.join());
    out.text("Nodes").integer(state.nodes().size());
    out.text("UserStateLen").integer(state.delegateState().length());
    for (NodeRecord record : state.nodes()) {
      var node = record.node();
      out.map(7).text("Addr").raw(node.address().ip());
      out.text("Incarnation").integer(record.incarnation()).text("Meta").raw(node.meta());
      out.text("Name").text(node.name()).text("Port").integer(node.address().port());
      out.text("State").integer(record.state().number());
      out.text("Vsn").raw(node.versions().toBytes());
    }
    out.append(state.delegateState());
  }

  /// Encrypts an encoded message.
  ///
  /// @param nonce [GossipCipher#NONCE_LENGTH] random bytes
  public static Bytes encrypt(Bytes key, Bytes nonce, Bytes message) {
    int length = message.length() + GossipCipher.OVERHEAD;
    Bytes header = new MsgWriter().type(MessageTypes.ENCRYPTED).number(length, 4).toBytes();
    return header.concat(GossipCipher.encrypt(key, nonce, message, header));
  }

  /// Decodes a message whose expanded form has at most `limit` bytes.
  ///
  /// @param keys tried one after the other; with an empty list the message must not be encrypted
  /// @param strict whether the message must be encrypted if there are keys
  /// @throws MalformedException if the message is malformed or incomplete
  public static StreamMessage decode(Bytes bytes, List<Bytes> keys, boolean strict, int limit)
      throws MalformedException {
    requireEncryption(bytes, keys, strict);
    return message(
        bytes.at(0) == MessageTypes.ENCRYPTED ? decrypted(bytes, keys) : bytes, false, limit);
  }

  /// Checks by the first byte of a message whether it is encrypted if, and only if, it must be.
  ///
  /// @throws MalformedException if it is not, or if there is no first byte
  public static void requireEncryption(Bytes bytes, List<Bytes> keys, boolean strict)
      throws MalformedException {
    if (bytes.isEmpty()) {
      throw MalformedException.truncated();
    }
    boolean encrypted = bytes.at(0) == MessageTypes.ENCRYPTED;
    if (encrypted ? keys.isEmpty() : strict && !keys.isEmpty()) {
      throw new KeyMismatchException(
          encrypted
              ? "Remote state is encrypted and encryption is not configured; set the gossip key"
                  + " (encrypt) on this agent"
              : "Encryption is configured but remote state is not encrypted; set the gossip key"
                  + " (encrypt) on the other agent");
    }
  }

  private static Bytes decrypted(Bytes bytes, List<Bytes> keys) throws MalformedException {
    MsgReader in = new MsgReader(bytes);
    in.type();
    long length = in.number(4);
    if (length > LIMIT) {
      throw new MalformedException("message longer than " + LIMIT + " bytes");
    }
    return GossipCipher.decrypt(keys, in.bytes((int) length), bytes.slice(0, HEADER_BYTES));
  }

  private static StreamMessage message(Bytes bytes, boolean expanded, int limit)
      throws MalformedException {
    MsgReader in = new MsgReader(bytes);
    int type = in.type();
    if (type == MessageTypes.COMPRESSED && !expanded) {
      return message(PacketCodec.expanded(in, limit), true, limit);
    }
    return switch (type) {
      case MessageTypes.STATE -> state(in);
      case MessageTypes.PING -> new Probe(SwimCodec.ping(in.map()));
      case MessageTypes.ACK -> {
        MsgMap map = in.map();
        yield new ProbeAnswer(new Ack((int) map.integer("SeqNo"), map.raw("Payload")));
      }
      case MessageTypes.USER -> new UserMessage(in.bytes(length(in.map(), "UserMsgLen")));
      case MessageTypes.ERROR -> new Refused(in.map().text("Error"));
      default -> throw new MalformedException("unknown message type " + type);
    };
  }

  private static State state(MsgReader in) throws MalformedException {
    MsgMap head = in.map();
    int count = length(head, "Nodes");
    int delegateStateBytes = length(head, "UserStateLen");
    List<NodeRecord> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      MsgMap map = in.map();
      Optional<NodeState> state = NodeState.of(map.integer("State"));
      if (state.isEmpty()) {
        throw new MalformedException("unknown member state " + map.integer("State"));
      }
      nodes.add(
          new NodeRecord(SwimCodec.node(map, "Name"), SwimCodec.incarnation(map), state.get()));
    }
    return new State(head.bool("Join"), nodes, in.bytes(delegateStateBytes));
  }

  static int length(MsgMap map, String name) throws MalformedException {
    long length = map.integer(name);
    if (length < 0 || length > LIMIT) {
      throw new MalformedException("invalid length: " + name + "=" + length);
    }
    return (int) length;
  }
}
