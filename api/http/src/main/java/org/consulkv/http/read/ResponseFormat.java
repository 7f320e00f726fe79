package org.consulkv.http.read;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.consulkv.http.route.Headers;
import org.consulkv.server.format.json.Json;
import tools.jackson.core.JsonGenerator;

/// Encodes one type of result as a response body.
public interface ResponseFormat<T> {
  /// Estimated length of JSON whose length is not known.
  long JSON_BYTES = 1024;

  /// Estimated length of a list's element.
  long ELEMENT_BYTES = 512;

  /// The HTTP status: 200, or 404 if nothing was found, or that of an error.
  default int status(T value) {
    return 200;
  }

  /// Whether the response has a body; by default, unless nothing was found.
  default boolean hasBody(T value) {
    return status(value) != 404;
  }

  /// Header lines that describe the body.
  default byte[] headers(T value) {
    return Headers.JSON;
  }

  /// Estimated length of the body. Long bodies are streamed; for others, an exact value avoids
  /// copying.
  default long expectedBytes(T value) {
    return JSON_BYTES;
  }

  void write(T value, boolean pretty, OutputStream out) throws IOException;

  /// Writes a value as JSON.
  interface JsonWriter<T> {
    void write(JsonGenerator json, T value);
  }

  /// A JSON list, with status 200 even if it is empty.
  static <T> ResponseFormat<List<T>> list(JsonWriter<T> each) {
    return json(elements(each), _ -> true, ResponseFormat::listBytes);
  }

  /// Estimated length of a list of nodes or services.
  private static long listBytes(List<?> list) {
    return JSON_BYTES + list.size() * ELEMENT_BYTES;
  }

  private static <T> JsonWriter<List<T>> elements(JsonWriter<T> each) {
    return (json, list) -> {
      json.writeStartArray();
      for (T element : list) {
        each.write(json, element);
      }
      json.writeEndArray();
    };
  }

  /// A JSON list; status 404 if it is empty.
  static <T> ResponseFormat<List<T>> nonEmptyList(JsonWriter<T> each) {
    return json(elements(each), found -> !found.isEmpty(), ResponseFormat::listBytes);
  }

  /// The first element of a list; status 404 if it is empty.
  static <T> ResponseFormat<List<T>> first(JsonWriter<T> writer) {
    return json(
        (json, found) -> writer.write(json, found.getFirst()),
        found -> !found.isEmpty(),
        _ -> JSON_BYTES);
  }

  /// A JSON value with status 200.
  static <T> ResponseFormat<T> json(JsonWriter<T> writer) {
    return json(writer, _ -> true, _ -> JSON_BYTES);
  }

  /// A JSON value with status 200 that can be large.
  static <T> ResponseFormat<T> json(JsonWriter<T> writer, ToLongFunction<T> bytes) {
    return json(writer, _ -> true, bytes);
  }

  /// A JSON value; status 404 if nothing was found.
  static <T> ResponseFormat<T> json(
      JsonWriter<T> writer, Predicate<T> isFound, ToLongFunction<T> bytes) {
    return new ResponseFormat<>() {
      @Override
      public int status(T value) {
        return isFound.test(value) ? 200 : 404;
      }

      @Override
      public long expectedBytes(T value) {
        return bytes.applyAsLong(value);
      }

      @Override
      public void write(T value, boolean pretty, OutputStream out) throws IOException {
        if (hasBody(value)) {
          Json.write(out, pretty, json -> writer.write(json, value));
        }
      }
    };
  }
}
