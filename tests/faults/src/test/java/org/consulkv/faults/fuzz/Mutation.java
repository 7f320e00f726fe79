package org.consulkv.faults.fuzz;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.testkit.seed.Gen;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Changes valid messages slightly, so that they pass the first checks.
final class Mutation {
  /// Bytes with a meaning in one of the protocols.
  private static final int[] SPECIAL = {
    0, 1, '\t', '\n', '\r', ' ', '"', '%', '&', '/', ':', '\\', '{', 0x7f, 0x80, 0xc0, 0xff
  };

  private static final int MAX_CHANGES = 4;
  private static final int MAX_DEPTH = 3_000;

  private Mutation() {}

  /// Flips, overwrites, inserts, removes or repeats some bytes.
  static Bytes bytes(Gen gen, Bytes input) {
    Bytes changed = input;
    for (int left = 1 + gen.below(MAX_CHANGES); left > 0; left--) {
      changed = change(gen, changed);
    }
    return changed;
  }

  private static Bytes change(Gen gen, Bytes input) {
    int from = gen.below(input.length() + 1);
    int to = Math.min(input.length(), from + 1 + gen.below(1 + gen.size() / 4));
    Bytes head = input.slice(0, from);
    Bytes part = input.slice(from, to);
    Bytes tail = input.slice(to, input.length());
    return switch (gen.below(6)) {
      case 0 -> head.concat(flipped(gen, part)).concat(tail);
      case 1 -> head.concat(special(gen)).concat(tail);
      case 2 -> head.concat(special(gen)).concat(part).concat(tail);
      case 3 -> head.concat(tail);
      case 4 -> head.concat(repeated(part, 1 + gen.below(gen.size()))).concat(tail);
      default -> gen.onceIn(4) ? head : head.concat(gen.bytes(gen.size())).concat(tail);
    };
  }

  private static Bytes flipped(Gen gen, Bytes part) {
    byte[] bytes = part.toArray();
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] ^= (byte) (1 << gen.below(8));
    }
    return Bytes.owning(bytes);
  }

  private static Bytes special(Gen gen) {
    return Bytes.owning(new byte[] {(byte) SPECIAL[gen.below(SPECIAL.length)]});
  }

  private static Bytes repeated(Bytes part, int times) {
    MessageBuilder all = new MessageBuilder();
    for (int left = times; left > 0; left--) {
      all.add(part);
    }
    return all.toBytes();
  }

  /// Replaces, removes, renames or repeats a value in the document.
  static JsonNode json(Gen gen, JsonNode value) {
    if (value.isEmpty() || gen.onceIn(6)) {
      return odd(gen, value);
    }
    JsonNode copy = value.deepCopy();
    if (copy instanceof ObjectNode object) {
      List<String> names = new ArrayList<>();
      object.propertyNames().forEach(names::add);
      String name = gen.oneOf(names);
      JsonNode changed = json(gen, object.get(name));
      switch (gen.below(8)) {
        case 0 -> object.remove(name);
        case 1 ->
            object.set(gen.oneOf(name.toLowerCase(java.util.Locale.ROOT), name + "x", ""), changed);
        default -> object.set(name, changed);
      }
    } else if (copy instanceof ArrayNode array) {
      int place = gen.below(array.size());
      JsonNode changed = json(gen, array.get(place));
      switch (gen.below(8)) {
        case 0 -> array.remove(place);
        case 1 -> array.insert(place, changed);
        default -> array.set(place, changed);
      }
    }
    return copy;
  }

  private static JsonNode odd(Gen gen, JsonNode value) {
    JsonNodeFactory make = JsonNodeFactory.instance;
    return switch (gen.below(12)) {
      case 0 -> make.nullNode();
      case 1 -> make.booleanNode(gen.onceIn(2));
      case 2 -> make.numberNode(gen.oneOf(-1L, 0L, 1L, 255L, Long.MIN_VALUE, Long.MAX_VALUE));
      case 3 -> make.numberNode(new BigDecimal(gen.oneOf("1e400", "1.5", "18446744073709551616")));
      case 4 ->
          make.stringNode(gen.oneOf("", "\0", "é\ud83d", "a/b", "-1s", "99999999h", "=", " "));
      case 5 -> make.stringNode(gen.oneOf("x", "é", "\\", "\"").repeat(10 * gen.size()));
      case 6 -> make.objectNode();
      case 7 -> make.arrayNode();
      case 8 -> make.arrayNode().add(value).add(value);
      case 9 -> make.objectNode().set(gen.text("aAx. ", 3), value);
      case 10 -> gen.onceIn(10) ? nested(value) : make.arrayNode().add(value);
      default -> make.stringNode(value.asString("") + gen.text("a\0é/%. ", 3));
    };
  }

  private static JsonNode nested(JsonNode value) {
    JsonNode all = value;
    for (int depth = 0; depth < MAX_DEPTH; depth++) {
      all = JsonNodeFactory.instance.arrayNode().add(all);
    }
    return all;
  }
}
