package org.consulkv.consensus.peer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;

/// Encodes and decodes the messages between servers that do not pass through Ratis.
public final class PeerMessages {
  private PeerMessages() {}

  public interface Encoder {
    void writeTo(DataOutputStream out) throws IOException;
  }

  public interface Decoder<T> {
    T readFrom(DataInputStream in) throws IOException;
  }

  public static Bytes encode(Encoder encoder) {
    var bytes = new ByteArrayOutputStream();
    try {
      encoder.writeTo(new DataOutputStream(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot encode a Raft message", e);
    }
    return Bytes.owning(bytes.toByteArray());
  }

  public static <T> T decode(Bytes bytes, Decoder<T> decoder) {
    try {
      return decoder.readFrom(new DataInputStream(new ByteArrayInputStream(bytes.shared())));
    } catch (IOException e) {
      throw new RpcException(RpcException.Reason.LOST, "malformed Raft message", e);
    }
  }
}
