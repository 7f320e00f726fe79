package org.consulkv.http.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.PassingChanges.Difference;

/// The response to a poll of a stream of passing keys. It has the same form as that of a
/// [ChangePoll].
record PassingFormat(EventFormat format) implements ResponseFormat<Difference> {
  /// The length of a heartbeat, or of `reset` and `sync`, approximately.
  private static final int FRAME_BYTES = 256;

  @Override
  public int status(Difference difference) {
    return 200;
  }

  @Override
  public byte[] headers(Difference difference) {
    String position = ChangePoll.LAST_ID_NAME + ": " + difference.end().text();
    return ("Content-Type: " + format.mediaType() + "\r\n" + position + "\r\n")
        .getBytes(ISO_8859_1);
  }

  @Override
  public long expectedBytes(Difference difference) {
    return FRAME_BYTES + difference.expectedBytes();
  }

  @Override
  public void write(Difference difference, boolean pretty, OutputStream out) throws IOException {
    if (difference.isEmpty()) {
      out.write(format.heartbeat(difference.end().text()));
    } else {
      Json.write(out, false, new ChangeEvents(difference, format));
    }
  }
}
