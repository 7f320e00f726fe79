package org.consulkv.testkit.calls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/// A protobuf message as a tree, from which hostile variants are derived without a schema.
///
/// @param fields alternating numbers and values: messages, numbers, bytes or text
public record Message(List<Object> fields) {
  private static final int GREATEST_FIELD = 20;
  private static final int DEPTH = 3_000;
  private static final int LENGTH_DELIMITED = 2;
  private static final int START_GROUP = 3;

  /// The valid message with further content, of about the size that `ofSize` is given.
  public record Variant(String name, IntFunction<byte[]> ofSize) {}

  public static Message of(Object... fields) {
    return new Message(List.of(fields));
  }

  public byte[] encode() {
    var out = new ByteArrayOutputStream();
    for (int i = 0; i < fields.size(); i += 2) {
      int field = (Integer) fields.get(i);
      switch (fields.get(i + 1)) {
        case Number number -> {
          varint(out, field << 3);
          varint(out, number.longValue());
        }
        case Message nested -> field(out, field, nested.encode());
        case byte[] bytes -> field(out, field, bytes);
        case Object text -> field(out, field, text.toString().getBytes(ISO_8859_1));
      }
    }
    return out.toByteArray();
  }

  /// Each field of each nested message, whether it is set or not, is long, repeated or deep.
  public List<Variant> variants() {
    List<Variant> variants = new ArrayList<>();
    for (int number = 1; number <= GREATEST_FIELD; number++) {
      int field = number;
      variants.add(with(field + " long", size -> of(field, "a".repeat(size)).encode()));
      variants.add(with(field + " empty", size -> repeated(field, size, _ -> new byte[0])));
      variants.add(
          with(
              field + " distinct",
              size -> repeated(field, size, i -> of(1, Integer.toString(i, 36)).encode())));
      variants.add(with(field + " deep", size -> of(field, deep(size)).encode()));
    }
    variants.add(
        with(
            "groups",
            size ->
                String.valueOf((char) (15 << 3 | START_GROUP)).repeat(size).getBytes(ISO_8859_1)));
    for (int i = 1; i < fields.size(); i += 2) {
      int position = i;
      if (fields.get(i) instanceof Message nested) {
        for (Variant inner : nested.variants()) {
          variants.add(
              new Variant(
                  fields.get(i - 1) + "." + inner.name(),
                  size -> {
                    List<Object> changed = new ArrayList<>(fields);
                    changed.set(position, inner.ofSize().apply(size));
                    return new Message(changed).encode();
                  }));
        }
      }
    }
    return variants;
  }

  private Variant with(String name, IntFunction<byte[]> more) {
    return new Variant(
        name,
        size -> {
          var out = new ByteArrayOutputStream();
          out.writeBytes(encode());
          out.writeBytes(more.apply(size));
          return out.toByteArray();
        });
  }

  private static byte[] repeated(int field, int size, IntFunction<byte[]> element) {
    var out = new ByteArrayOutputStream();
    for (int i = 0; out.size() < size; i++) {
      field(out, field, element.apply(i));
    }
    return out.toByteArray();
  }

  /// Lists in lists around a long text, as in the values of configuration entries.
  public static byte[] deep(int size) {
    int levels = Math.min(DEPTH, size / 10);
    byte[] text = of(3, "a".repeat(size - 5 * levels)).encode();
    List<byte[]> heads = new ArrayList<>();
    int length = text.length;
    for (int level = 0; level < levels; level++) {
      var head = new ByteArrayOutputStream();
      varint(head, (level % 2 == 0 ? 2 : 6) << 3 | LENGTH_DELIMITED);
      varint(head, length);
      heads.add(head.toByteArray());
      length += head.size();
    }
    var out = new ByteArrayOutputStream();
    heads.reversed().forEach(out::writeBytes);
    out.writeBytes(text);
    return out.toByteArray();
  }

  private static void field(ByteArrayOutputStream out, int field, byte[] content) {
    varint(out, field << 3 | LENGTH_DELIMITED);
    varint(out, content.length);
    out.writeBytes(content);
  }

  private static void varint(ByteArrayOutputStream out, long value) {
    long left = value;
    for (; (left & ~0x7f) != 0; left >>>= 7) {
      out.write((int) ((left & 0x7f) | 0x80));
    }
    out.write((int) left);
  }
}
