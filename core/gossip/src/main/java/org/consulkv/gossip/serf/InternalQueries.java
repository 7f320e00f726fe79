package org.consulkv.gossip.serf;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.gossip.serf.SerfMessage.Query;
import org.consulkv.gossip.swim.ProtocolVersions;

/// Answers the queries that Serf itself uses: which member has a name, and changes of the keyring.
/// They are not reported to the agent.
///
/// Threading: confined to the gossip loop.
final class InternalQueries {
  static final String PREFIX = "_serf_";
  static final String CONFLICT = PREFIX + "conflict";

  private static final int MEMBER_RESPONSE = 6;
  private static final int KEY_REQUEST = 7;
  private static final int KEY_RESPONSE = 8;

  private final SerfContext context;
  private final Function<String, Optional<Member>> members;
  private Keyring keyring;

  InternalQueries(
      SerfContext context, Function<String, Optional<Member>> members, Keyring keyring) {
    this.context = context;
    this.members = members;
    this.keyring = keyring;
  }

  /// How to proceed with a query.
  sealed interface Result {}

  /// Not a query of Serf itself: report it to the agent.
  record NotInternal() implements Result {}

  record Answer(Bytes payload) implements Result {}

  record NoAnswer() implements Result {}

  Result handle(Query query) {
    if (!query.name().startsWith(PREFIX)) {
      return new NotInternal();
    }
    try {
      return switch (query.name()) {
        case CONFLICT -> memberNamed(query.payload().toUtf8());
        case KeyOperation.INSTALL_QUERY, KeyOperation.USE_QUERY, KeyOperation.REMOVE_QUERY ->
            changeKeyring(query);
        case KeyOperation.LIST_QUERY -> listKeys();
        default -> new NoAnswer();
      };
    } catch (MalformedException _) {
      return new NoAnswer();
    }
  }

  /// Returns the member that this one knows under the name. If it is this member's own name, it
  /// does not answer, because it must not vote in its own conflict.
  private Result memberNamed(String name) {
    if (name.equals(context.self)) {
      return new NoAnswer();
    }
    return members.apply(name).<Result>map(m -> new Answer(encode(m))).orElse(new NoAnswer());
  }

  private static Bytes encode(Member member) {
    ProtocolVersions v = member.versions();
    MsgWriter out = new MsgWriter().type(MEMBER_RESPONSE).map(11);
    out.text("Addr").raw(member.address().ip());
    out.text("DelegateCur").integer(v.delegate()).text("DelegateMax").integer(v.delegateMax());
    out.text("DelegateMin").integer(v.delegateMin()).text("Name").text(member.name());
    out.text("Port").integer(member.address().port());
    out.text("ProtocolCur").integer(v.protocol()).text("ProtocolMax").integer(v.protocolMax());
    out.text("ProtocolMin").integer(v.protocolMin());
    out.text("Status").integer(member.status().number()).text("Tags").map(member.tags().size());
    member.tags().forEach((name, value) -> out.text(name).text(value));
    return out.toBytes();
  }

  /// Whether an answer to the [#CONFLICT] query contains this member's address.
  boolean confirmsOwnAddress(Bytes answer) {
    try {
      MsgReader in = new MsgReader(answer);
      if (in.type() != MEMBER_RESPONSE) {
        return false;
      }
      MsgMap map = in.map();
      return map.raw("Addr").equals(context.address.ip())
          && map.integer("Port") == context.address.port();
    } catch (MalformedException _) {
      return false;
    }
  }

  private Result changeKeyring(Query query) throws MalformedException {
    MsgReader in = new MsgReader(query.payload());
    if (in.type() != KEY_REQUEST) {
      throw new MalformedException("not a request for a keyring operation");
    }
    Bytes key = in.map().raw("Key");
    try {
      if (keyring.isEmpty()) {
        return keyError("No keyring to modify (encryption not enabled)");
      }
      keyring =
          switch (query.name()) {
            case KeyOperation.INSTALL_QUERY -> keyring.install(key);
            case KeyOperation.USE_QUERY -> keyring.use(key);
            default -> keyring.remove(key);
          };
      context.emit(new SerfEffect.KeysChanged(keyring));
      return keyResponse(true, "", List.of(), "");
    } catch (Keyring.Refused | IllegalArgumentException e) {
      return keyError(String.valueOf(e.getMessage()));
    }
  }

  private Result listKeys() {
    if (keyring.isEmpty()) {
      return keyError("Keyring is empty (encryption not enabled)");
    }
    List<String> keys = keyring.keys().stream().map(Keyring::encoded).toList();
    return keyResponse(true, "", keys, Keyring.encoded(keyring.primary()));
  }

  private static Result keyError(String message) {
    return keyResponse(false, message, List.of(), "");
  }

  private static Result keyResponse(
      boolean result, String message, List<String> keys, String primary) {
    MsgWriter out = new MsgWriter().type(KEY_RESPONSE).map(4).text("Keys");
    if (keys.isEmpty()) {
      out.nil();
    } else {
      out.array(keys.size());
      keys.forEach(out::text);
    }
    out.text("Message").text(message).text("PrimaryKey").text(primary);
    return new Answer(out.text("Result").bool(result).toBytes());
  }

  static Bytes keyRequest(Bytes key) {
    return new MsgWriter().type(KEY_REQUEST).map(1).text("Key").raw(key).toBytes();
  }

  static KeyOperation.Reply keyReply(Bytes answer) throws MalformedException {
    MsgReader in = new MsgReader(answer);
    if (in.type() != KEY_RESPONSE) {
      throw new MalformedException("not a response to a keyring operation");
    }
    MsgMap map = in.map();
    return new KeyOperation.Reply(
        map.bool("Result"), map.text("Message"), map.texts("Keys"), map.text("PrimaryKey"));
  }
}
