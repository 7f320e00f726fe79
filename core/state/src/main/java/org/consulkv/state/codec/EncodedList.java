package org.consulkv.state.codec;

import java.io.IOException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;

/// A received list whose elements stay encoded, and are decoded each time that they are read. So a
/// list that is only forwarded needs about as much memory as its message, and not many times that.
///
/// Threading: immutable, so thread-safe.
public final class EncodedList<T> extends AbstractList<T> implements RandomAccess {
  /// Field 1, with a length.
  private static final int ELEMENT_TAG = 1 << 3 | 2;

  private static final int ELEMENT_BYTES = 48;

  private final MessageCodec<T> codec;
  private final List<Bytes> elements;

  private EncodedList(MessageCodec<T> codec, List<Bytes> elements) {
    this.codec = codec;
    this.elements = elements;
  }

  /// Returns a codec that writes as `list` does, and reads an [EncodedList].
  ///
  /// @param list of a message that repeats `element` as field 1
  public static <T> MessageCodec<List<T>> codec(
      MessageCodec<List<T>> list, MessageCodec<T> element) {
    return new MessageCodec<>(list.type(), list.kind(), list.table()) {
      @Override
      public void write(List<T> value, MessageWriter out) {
        list.write(value, out);
      }

      @Override
      protected List<T> readFields(MessageReader in) throws IOException {
        List<Bytes> elements = new ArrayList<>();
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
          if (tag == ELEMENT_TAG) {
            elements.add(in.bytes());
          } else {
            in.skip(tag);
          }
        }
        return new EncodedList<>(element, elements);
      }
    };
  }

  /// @throws RpcException with the reason `LOST` if the element is malformed
  @Override
  public T get(int index) {
    try {
      return codec.decode(elements.get(index).shared());
    } catch (IOException e) {
      throw new RpcException(RpcException.Reason.LOST, "malformed response: " + e.getMessage(), e);
    }
  }

  @Override
  public int size() {
    return elements.size();
  }

  /// Its approximate memory.
  public long bytes() {
    return elements.stream().mapToLong(element -> (long) ELEMENT_BYTES + element.length()).sum();
  }
}
