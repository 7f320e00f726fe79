package org.consulkv.consulrpc.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SequencedMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// The JSON of an answer, which is encoded once for all replies that contain it.
///
/// Threading: thread-safe. Its lock is held while it is encoded, so that others wait for the
/// result.

public final class JsonBody {
  /// Answers of the API have no limits on the length of their texts.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private final Bytes json;
  private @Nullable Shape shape;
  private Bytes encoded = Bytes.EMPTY;

  public JsonBody(Bytes json) {
    this.json = json;
  }

  /// Writes a tree, as the body of a request.
  public static Bytes print(JsonNode tree) {
    return Bytes.owning(
        Json.bytes(
            false,
            out -> {
              try (JsonParser in = tree.traverse()) {
                JsonToken _ = in.nextToken();
                out.copyCurrentStructure(in);
              }
            }));
  }

  public boolean has(Bytes content) {
    return json.equals(content);
  }

  public int length() {
    return json.length();
  }

  /// Parses a short answer that a method has to rearrange.
  ///
  /// @throws RpcException if it is no JSON, or has more than [JsonReader#MAX_VALUES] values
  public JsonNode tree() {
    try {
      return JsonReader.read(json.shared());
    } catch (JsonDecodeException e) {
      throw new RpcException(Reason.REFUSED, "cannot convert the answer: " + e.getMessage(), e);
    }
  }

  JsonParser parser() {
    try {
      return JSON.createParser(json.shared());
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read JSON from memory", e);
    }
  }

  /// Encodes each value of an object, or of a list under its position.
  ///
  /// @throws RpcException if a value does not have the shape
  public SequencedMap<String, Bytes> parts(Shape each) {
    return WireEncoder.parts(each, parser());
  }

  /// @throws RpcException if the JSON does not have the shape
  public synchronized Bytes encoded(Shape wanted) {
    if (!wanted.equals(shape)) {
      encoded = WireEncoder.encode(wanted, parser());
      shape = wanted;
    }
    return encoded;
  }
}
