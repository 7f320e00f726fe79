package org.consulkv.dns.forward;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.config.DnsConfig;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.state.codec.ProtobufFields;

/// A question that one agent forwards to another, with the settings that determine the answer, in
/// protobuf's wire format. Unknown fields are ignored.
///
/// @param message as the client sent it
/// @param sender the client's address, 4 or 16 bytes
/// @param node the name of the agent that received the question
/// @param token the secret of that agent's token for DNS; empty for none
/// @param mayForward whether the question may be forwarded to another datacenter
record ForwardedQuestion(
    Bytes message,
    boolean tcp,
    Bytes sender,
    String node,
    String token,
    boolean mayForward,
    String domain,
    DnsConfig config) {
  private static final int MESSAGE = 1;
  private static final int TCP = 2;
  private static final int SENDER = 3;
  private static final int NODE = 4;
  private static final int MAY_FORWARD = 5;
  private static final int DOMAIN = 6;
  private static final int ALT_DOMAIN = 7;
  private static final int NUMBERS = 8;
  private static final int SERVICE_TTL = 9;
  private static final int TRANSLATES_FOR = 10;
  private static final int TOKEN = 11;

  private static final int MAX_NUMBERS = 64;

  private static final Bytes LOOPBACK = Bytes.owning(new byte[] {127, 0, 0, 1});

  /// The question without the client's id and address, so that all agents can share the answer.
  ForwardedQuestion anonymous() {
    byte[] bytes = message.toArray();
    bytes[0] = 0; // The id.
    bytes[1] = 0;
    return new ForwardedQuestion(
        Bytes.owning(bytes), tcp, LOOPBACK, "", token, false, domain, config);
  }

  /// The question for the servers of another datacenter, which must not forward it again.
  ForwardedQuestion withoutForwarding() {
    return new ForwardedQuestion(message, tcp, sender, node, token, false, domain, config);
  }

  Bytes encoded() {
    return Bytes.owning(
        ProtobufFields.message(
            256 + message.length(),
            out -> {
              ProtobufFields.bytes(out, MESSAGE, message);
              ProtobufFields.flag(out, TCP, tcp);
              ProtobufFields.bytes(out, SENDER, sender);
              ProtobufFields.text(out, NODE, node);
              ProtobufFields.text(out, TOKEN, token);
              ProtobufFields.flag(out, MAY_FORWARD, mayForward);
              ProtobufFields.text(out, DOMAIN, domain);
              ProtobufFields.text(out, ALT_DOMAIN, config.altDomain().orElse(""));
              for (long number : config.forwardedNumbers()) {
                out.writeSInt64(NUMBERS, number);
              }
              writeTtls(out);
              ProtobufFields.text(out, TRANSLATES_FOR, config.translatesFor());
            }));
  }

  private void writeTtls(CodedOutputStream out) throws IOException {
    for (Map.Entry<String, Duration> ttl : config.serviceTtls().entrySet()) {
      byte[] pair =
          ProtobufFields.message(
              64,
              inner -> {
                ProtobufFields.text(inner, 1, ttl.getKey());
                ProtobufFields.number(inner, 2, ttl.getValue().toSeconds());
              });
      out.writeByteArray(SERVICE_TTL, pair);
    }
  }

  /// @throws RpcException if it is malformed
  static ForwardedQuestion decode(Bytes encoded) {
    try {
      return read(CodedInputStream.newInstance(encoded.shared()));
    } catch (IOException | RuntimeException e) {
      throw new RpcException(Reason.REFUSED, "malformed question: " + e.getMessage(), e);
    }
  }

  private static ForwardedQuestion read(CodedInputStream in) throws IOException {
    Bytes message = Bytes.EMPTY;
    boolean tcp = false;
    Bytes sender = Bytes.EMPTY;
    String node = "";
    String token = "";
    boolean mayForward = false;
    String domain = "";
    String altDomain = "";
    String translatesFor = "";
    List<Long> numbers = new ArrayList<>();
    Map<String, Duration> ttls = new TreeMap<>();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case MESSAGE -> message = ProtobufFields.readBytes(in);
        case TCP -> tcp = in.readBool();
        case SENDER -> sender = ProtobufFields.readBytes(in);
        case NODE -> node = in.readString();
        case TOKEN -> token = in.readString();
        case MAY_FORWARD -> mayForward = in.readBool();
        case DOMAIN -> domain = in.readString();
        case ALT_DOMAIN -> altDomain = in.readString();
        case NUMBERS -> ProtobufFields.add(numbers, in.readSInt64(), MAX_NUMBERS, "settings");
        case TRANSLATES_FOR -> translatesFor = in.readString();
        case SERVICE_TTL -> readTtl(CodedInputStream.newInstance(in.readByteArray()), ttls);
        default -> in.skipField(tag);
      }
    }
    DnsConfig config = DnsConfig.forwarded(altDomain, numbers, ttls, translatesFor);
    return new ForwardedQuestion(message, tcp, sender, node, token, mayForward, domain, config);
  }

  private static void readTtl(CodedInputStream in, Map<String, Duration> ttls) throws IOException {
    String name = "";
    long seconds = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (ProtobufFields.field(tag)) {
        case 1 -> name = in.readString();
        case 2 -> seconds = in.readUInt64();
        default -> in.skipField(tag);
      }
    }
    ttls.put(name, Duration.ofSeconds(seconds));
  }

  /// Never the token: this may end up in a log.
  @Override
  public String toString() {
    return "ForwardedQuestion[node=" + node + "]";
  }
}
