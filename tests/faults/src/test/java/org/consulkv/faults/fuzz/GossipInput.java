package org.consulkv.faults.fuzz;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.consulkv.base.binary.Bytes;
import org.consulkv.testkit.seed.Gen;
import org.jspecify.annotations.Nullable;

/// Creates packets and streams for a member of a gossip pool, in the format of
/// `docs/internals/gossip.md`. They contain only addresses of this machine, because members send
/// messages to them.
///
/// Threading: confined to one thread.
final class GossipInput {
  private static final int STATE = 6;
  private static final int COMPOUND = 7;
  private static final int USER = 8;
  private static final int COMPRESSED = 9;
  private static final int ENCRYPTED = 10;
  private static final int CHECKSUM = 12;

  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private final Gen gen;
  private final String member;
  private final Optional<Bytes> key;

  /// @param member name of the recipient
  /// @param key encrypts the messages if present
  GossipInput(Gen gen, String member, Optional<Bytes> key) {
    this.gen = gen;
    this.member = member;
    this.key = key;
  }

  /// A ping that is sent last, to check that the member still answers.
  Bytes last() {
    Bytes name = Bytes.utf8(member);
    MessageBuilder ping =
        new MessageBuilder().number(0, 1).number(0x82, 1).number(0xa5, 1).add("SeqNo");
    ping.number(1, 1).number(0xa4, 1).add("Node").number(0xa0 | name.length(), 1).add(name);
    return key.map(secret -> sealed(secret, 1, ping.toBytes(), Bytes.EMPTY))
        .orElseGet(ping::toBytes);
  }

  /// A well-formed user event, which the member lists in its API if it accepts the packet.
  Bytes event(String name, long lamportTime) {
    MessageBuilder out = new MessageBuilder().number(USER, 1).number(3, 1).number(0x83, 1);
    text(out, "LTime").number(0xcf, 1).number(lamportTime, 8);
    text(text(out, "Name"), "consul:event:" + name);
    MessageBuilder payload = new MessageBuilder().number(0x83, 1);
    text(text(payload, "ID"), new UUID(gen.number(), lamportTime).toString());
    text(text(payload, "n"), name);
    Bytes encoded = text(payload, "v").number(1, 1).toBytes();
    text(out, "Payload").number(0xda, 1).number(encoded.length(), 2).add(encoded);
    return key.map(secret -> sealed(secret, 1, out.toBytes(), Bytes.EMPTY)).orElseGet(out::toBytes);
  }

  private static MessageBuilder text(MessageBuilder out, String ascii) {
    return out.number(0xda, 1).number(ascii.length(), 2).add(ascii);
  }

  Bytes packet() {
    Bytes packet = wrapped(message());
    return key.isPresent() && !gen.onceIn(4) ? sealed(packet, Bytes.EMPTY) : packet;
  }

  Bytes stream() {
    Bytes message = gen.onceIn(3) ? wrapped(message()) : state();
    if (key.isEmpty() || gen.onceIn(4)) {
      return message;
    }
    long length = gen.onceIn(6) ? gen.number() : message.length() + 29;
    Bytes head = new MessageBuilder().number(ENCRYPTED, 1).number(length, 4).toBytes();
    return head.concat(sealed(message, head));
  }

  private Bytes wrapped(Bytes message) {
    return switch (gen.below(6)) {
      case 0 -> {
        List<Bytes> parts = gen.list(5, this::message);
        MessageBuilder out =
            new MessageBuilder().number(COMPOUND, 1).number(parts.size() + gen.below(2), 1);
        parts.forEach(part -> out.number(part.length(), 2));
        parts.forEach(out::add);
        yield out.toBytes();
      }
      case 1 -> {
        CRC32 crc = new CRC32();
        crc.update(message.shared());
        yield new MessageBuilder()
            .number(CHECKSUM, 1)
            .number(crc.getValue(), 4)
            .add(message)
            .toBytes();
      }
      case 2 -> encoded(COMPRESSED, map("Algo", gen.below(2), "Buf", gen.bytes(gen.size())));
      default -> message;
    };
  }

  /// Mutates only messages without addresses.
  private Bytes message() {
    int sequence = gen.below(1000);
    Map<String, @Nullable Object> sender =
        map("SourceAddr", address(), "SourcePort", port(), "SourceNode", name());
    Map<String, @Nullable Object> ping = map("SeqNo", sequence, "Node", name());
    ping.putAll(sender);
    Map<String, @Nullable Object> accusation =
        map("Incarnation", time(), "Node", name(), "From", name());
    return switch (gen.below(9)) {
      case 0 -> encoded(0, ping);
      case 1 -> {
        ping.putAll(map("Target", address(), "Port", port(), "Nack", true));
        yield encoded(1, ping);
      }
      case 2 -> changed(encoded(2, map("SeqNo", sequence, "Payload", gen.bytes(100))));
      case 3 -> changed(encoded(3, accusation));
      case 4 -> encoded(4, ghost("Node"));
      case 5 -> changed(encoded(5, accusation));
      case 6 -> changed(encoded(11, map("SeqNo", sequence)));
      case 7 -> changed(encoded(gen.below(256) | 16, accusation));
      default -> new MessageBuilder().number(USER, 1).add(serf()).toBytes();
    };
  }

  /// A Serf message.
  private Bytes serf() {
    Map<String, @Nullable Object> intent =
        map("LTime", time(), "Node", name(), "Prune", gen.onceIn(2));
    Map<String, @Nullable Object> event =
        map("LTime", time(), "Name", gen.text("ab:", 9), "Payload", gen.bytes(600), "CC", true);
    Map<String, @Nullable Object> query = map("LTime", time(), "ID", gen.number(), "Flags", 1);
    query.putAll(
        map("Addr", address(), "Port", port(), "SourceNode", name(), "Name", "_serf_ping"));
    query.putAll(map("Filters", gen.list(3, () -> gen.bytes(9)), "RelayFactor", gen.below(9)));
    query.putAll(map("Timeout", gen.number(), "Payload", gen.bytes(100)));
    return switch (gen.below(7)) {
      case 0, 1 -> changed(encoded(gen.below(2), intent));
      case 2 -> changed(encoded(3, event));
      case 3 -> encoded(4, query);
      case 4 -> changed(encoded(5, map("LTime", time(), "ID", gen.number(), "From", name())));
      case 5 -> changed(above());
      default -> changed(encoded(gen.below(30), intent));
    };
  }

  /// A push/pull exchange of the full state.
  private Bytes state() {
    List<Map<String, @Nullable Object>> ghosts =
        gen.list(
            gen.size() / 4,
            () -> {
              Map<String, @Nullable Object> ghost = ghost("Name");
              ghost.put("State", gen.below(5));
              return ghost;
            });
    Bytes above = gen.onceIn(2) ? above() : gen.bytes(100);
    int claimed = gen.onceIn(6) ? gen.below(1 << 30) : ghosts.size();
    MessageBuilder out =
        new MessageBuilder()
            .add(
                encoded(
                    STATE, map("Join", true, "Nodes", claimed, "UserStateLen", above.length())));
    ghosts.forEach(ghost -> write(out, ghost));
    return out.add(above).toBytes();
  }

  private Bytes above() {
    Map<String, @Nullable Object> events =
        map("LTime", time(), "Events", List.of(map("Name", "a", "Payload", gen.bytes(9))));
    Map<String, @Nullable Object> state =
        map("LTime", time(), "EventLTime", time(), "QueryLTime", time());
    state.putAll(map("StatusLTimes", map(name(), time()), "LeftMembers", gen.list(3, this::name)));
    state.put("Events", List.of(events));
    return encoded(2, state);
  }

  /// A member that does not exist.
  private Map<String, @Nullable Object> ghost(String nameField) {
    Map<String, @Nullable Object> ghost = map("Incarnation", time(), "Addr", address());
    ghost.putAll(map("Port", port(), "Meta", gen.bytes(gen.onceIn(8) ? 600 : 40)));
    Bytes versions = Bytes.owning(new byte[] {1, 5, 2, 2, 5, 4});
    ghost.put("Vsn", gen.onceIn(6) ? gen.bytes(9) : versions);
    ghost.put(nameField, "ghost" + gen.below(20));
    return ghost;
  }

  private String name() {
    return gen.oneOf(member, member, "ghost" + gen.below(20), "", "é/..");
  }

  private long time() {
    return gen.onceIn(10) ? gen.number() : gen.below(100);
  }

  private Bytes address() {
    byte[] ip = new byte[gen.onceIn(6) ? gen.below(20) : 4];
    if (ip.length == 4) {
      ip[0] = 127;
      ip[3] = (byte) (1 + gen.below(3));
    }
    return Bytes.owning(ip);
  }

  private int port() {
    return gen.oneOf(9, 9, 0, 65_535, 65_536, -1);
  }

  private Bytes changed(Bytes message) {
    return gen.onceIn(2) ? Mutation.bytes(gen, message) : message;
  }

  private static Map<String, @Nullable Object> map(Object... namesAndValues) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      map.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return map;
  }

  private Bytes encoded(int kind, Map<String, @Nullable Object> map) {
    MessageBuilder out = new MessageBuilder().number(kind, 1);
    write(out, map);
    return out.toBytes();
  }

  /// Writes MessagePack; occasionally replaces the value by one of another type.
  private void write(MessageBuilder out, @Nullable Object given) {
    Object value = gen.onceIn(60) ? gen.oneOf("", -1L, true, List.of(), gen.number()) : given;
    switch (value) {
      case null -> out.number(0xc0, 1);
      case Boolean flag -> out.number(flag ? 0xc3 : 0xc2, 1);
      case Number number -> out.number(0xd3, 1).number(number.longValue(), 8);
      case String text -> write(out, Bytes.utf8(text));
      case Bytes bytes -> {
        long length = gen.onceIn(100) ? gen.number() : bytes.length();
        out.number(0xdb, 1).number(length, 4).add(bytes);
      }
      case List<?> list -> {
        out.number(0xdd, 1).number(list.size(), 4);
        list.forEach(element -> write(out, element));
      }
      case Map<?, ?> map -> {
        out.number(0xdf, 1).number(map.size(), 4);
        new ArrayList<>(map.entrySet())
            .forEach(entry -> {
              write(out, entry.getKey());
              write(out, entry.getValue());
            });
      }
      default -> throw new IllegalArgumentException("no type of MessagePack: " + value);
    }
  }

  /// Encrypts with the correct key, so that only the content is malformed, or with a wrong key or
  /// version.
  private Bytes sealed(Bytes text, Bytes with) {
    Bytes secret = gen.onceIn(8) ? Bytes.owning(new byte[16]) : key.orElseThrow();
    return sealed(secret, gen.onceIn(8) ? gen.below(3) : 1, text, with);
  }

  private Bytes sealed(Bytes secret, int version, Bytes text, Bytes with) {
    Bytes nonce = new MessageBuilder().number(gen.number(), NONCE_BYTES).toBytes();
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          Cipher.ENCRYPT_MODE,
          new SecretKeySpec(secret.toArray(), "AES"),
          new GCMParameterSpec(TAG_BITS, nonce.toArray()));
      cipher.updateAAD(with.shared());
      Bytes encrypted = Bytes.owning(cipher.doFinal(text.shared()));
      return new MessageBuilder().number(version, 1).add(nonce).add(encrypted).toBytes();
    } catch (GeneralSecurityException e) {
      throw new AssertionError("AES-GCM", e);
    }
  }
}
