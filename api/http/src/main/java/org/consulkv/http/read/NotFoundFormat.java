package org.consulkv.http.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.route.Headers;
import org.consulkv.server.format.json.Json;

/// A JSON value or, if nothing was found, a message.
///
/// @param missingHeaders the header lines that describe the message
/// @param message empty for no body
public record NotFoundFormat<T>(
    JsonWriter<T> writer, int missingStatus, Bytes missingHeaders, String message)
    implements ResponseFormat<Optional<T>> {
  /// With status 404.
  public NotFoundFormat(JsonWriter<T> writer, String message) {
    this(writer, 404, Bytes.owning(Headers.PLAIN_TEXT), message);
  }

  @Override
  public int status(Optional<T> found) {
    return found.isPresent() ? 200 : missingStatus;
  }

  @Override
  public boolean hasBody(Optional<T> found) {
    return found.isPresent() || !message.isEmpty();
  }

  @Override
  public byte[] headers(Optional<T> found) {
    return found.isPresent() ? Headers.JSON : missingHeaders.shared();
  }

  @Override
  public long expectedBytes(Optional<T> found) {
    return found.isPresent() ? JSON_BYTES : message.length();
  }

  @Override
  public void write(Optional<T> found, boolean pretty, OutputStream out) throws IOException {
    if (found.isPresent()) {
      Json.write(out, pretty, json -> writer.write(json, found.get()));
    } else {
      out.write(message.getBytes(UTF_8));
    }
  }
}
