package org.consulkv.state;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Writes messages that no schema describes, with protobuf's own encoder.
public final class ProtobufMessages {
  private ProtobufMessages() {}

  /// Writes the fields of a message.
  public interface Body {
    void writeTo(CodedOutputStream out) throws IOException;
  }

  public static byte[] message(Body body) {
    var bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      body.writeTo(out);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
