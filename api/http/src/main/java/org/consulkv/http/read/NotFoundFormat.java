package org.consulkv.http.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import org.consulkv.http.call.Headers;

/// A response with status 404 and a message.
public record NotFoundFormat<T>(String message) implements ResponseFormat<T> {
  @Override
  public int status(T value) {
    return 404;
  }

  @Override
  public boolean hasBody(T value) {
    return true;
  }

  @Override
  public byte[] headers(T value) {
    return Headers.PLAIN_TEXT;
  }

  @Override
  public long expectedBytes(T value) {
    return message.length();
  }

  @Override
  public void write(T value, boolean pretty, OutputStream out) throws IOException {
    out.write(message.getBytes(UTF_8));
  }
}
