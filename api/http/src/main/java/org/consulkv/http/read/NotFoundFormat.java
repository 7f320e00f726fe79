package org.consulkv.http.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.consulkv.http.route.Headers;
import org.consulkv.server.format.json.Json;

/// A JSON value or, if nothing was found, status 404 with a message.
public record NotFoundFormat<T>(JsonWriter<T> writer, String message)
    implements ResponseFormat<Optional<T>> {

  @Override
  public int status(Optional<T> found) {
    return found.isPresent() ? 200 : 404;
  }

  @Override
  public boolean hasBody(Optional<T> found) {
    return true;
  }

  @Override
  public byte[] headers(Optional<T> found) {
    return found.isPresent() ? Headers.JSON : Headers.PLAIN_TEXT;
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
