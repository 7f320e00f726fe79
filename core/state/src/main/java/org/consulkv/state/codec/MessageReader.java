package org.consulkv.state.codec;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;

/// Reads a protobuf message and those within it from an array, and limits their nesting.
///
/// Threading: confined to one thread.
public final class MessageReader {

  /// The approximate memory of a text or of bytes without its content, and of a record, each with
  /// the reference to it.
  private static final int ARRAY_BYTES = 48;

  private static final int RECORD_BYTES = 64;

  private static final ScopedValue<LongConsumer> METER = ScopedValue.newInstance();

  private final @Nullable LongConsumer meter = METER.isBound() ? METER.get() : null;
  private final CodedInputStream in;
  private int depth;
  private @Nullable TextPool texts;

  public MessageReader(byte[] encoded) {
    this(CodedInputStream.newInstance(encoded));
  }

  public MessageReader(CodedInputStream in) {
    this.in = in;
  }

  /// Runs a step, and reports the memory of what its readers build, which can be more than ten
  /// times the length of a message. The content of bytes is left out, because it is only copied.
  ///
  /// @param meter gets the bytes of each new object; throws to stop the reader
  public static void metered(LongConsumer meter, Runnable step) {
    ScopedValue.where(METER, meter).run(step);
  }

  private void count(long bytes) {
    if (meter != null) {
      meter.accept(bytes);
    }
  }

  /// Takes repeated texts from the pool, and returns this reader.
  ///
  /// @param pool null for none
  public MessageReader sharing(@Nullable TextPool pool) {
    texts = pool;
    return this;
  }

  /// Returns the number and wire type of the next field, or 0 at the end of the current message.
  public int tag() throws IOException {
    return in.readTag();
  }

  public void skip(int tag) throws IOException {
    in.skipField(tag);
  }

  public long number() throws IOException {
    return in.readRawVarint64();
  }

  public double real() throws IOException {
    return in.readDouble();
  }

  long fixed64() throws IOException {
    return in.readFixed64();
  }

  public String text() throws IOException {
    String text = in.readString();
    count((long) ARRAY_BYTES + text.length());
    return texts == null ? text : texts.share(text);
  }

  public Bytes bytes() throws IOException {
    count(ARRAY_BYTES);
    return Bytes.owning(in.readByteArray());
  }

  /// Starts a nested message, and returns the value to pass to [#leave] at its end.
  public int enter() throws IOException {
    count(RECORD_BYTES);
    return in.pushLimit(in.readRawVarint32());
  }

  public void leave(int outerLimit) {
    in.popLimit(outerLimit);
  }

  /// Counts one more level of a message that contains itself, until [#ascend].
  public void descend(int maxDepth) throws IOException {
    if (++depth > maxDepth) {
      throw new IOException("a value is nested more than " + maxDepth + " levels deep");
    }
  }

  public void ascend() {
    depth--;
  }

  /// Fails if a list or map of this size is full.
  public static void requireRoom(int size, int limit, String name) throws IOException {
    if (size >= limit) {
      throw new IOException("more than " + limit + " " + name);
    }
  }

  /// Fails at a value of an enum, or a field of a `oneof`, that a later release has added. Servers
  /// that know it would apply it, so skipping it would make the states differ.
  @SuppressWarnings("TypeParameterUnusedInFormals") // it stands in place of any value
  public static <T> T unknown(String type) throws IOException {
    throw new IOException("this release does not support this kind of " + type);
  }
}
