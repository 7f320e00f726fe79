package org.consulkv.interop.rpc.wire;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongPredicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.JsonNode;

/// The JSON of a result, which is encoded once for all replies that contain it.
///
/// Threading: thread-safe. Its lock is held while it is encoded, so that others wait for the
/// result.

public final class JsonBody {
  /// Results have no limits on the length of their texts.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .recyclerPool(JsonRecyclerPools.threadLocalPool())
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private static final Bytes NULL = Bytes.utf8("null");

  private final Bytes json;

  /// One for each form of the shape that agents of different releases have asked for.
  private final List<Encoding> encodings = new ArrayList<>(1);

  private record Encoding(Shape shape, Bytes bytes) {}

  public JsonBody(Bytes json) {
    this.json = json;
  }

  /// Writes a tree.
  public static Bytes print(JsonNode tree) {
    return Bytes.owning(
        Json.bytes(
            false,
            out -> {
              try (JsonParser in = tree.traverse(ObjectReadContext.empty())) {
                JsonToken _ = in.nextToken();
                out.copyCurrentStructure(in);
              }
            }));
  }

  /// Writes a result; empty if it is longer than the limit.
  public static Optional<JsonBody> write(Json.Content content, long limitBytes) {
    return write(content, limitBytes, _ -> true);
  }

  /// @param hasRoom gets the length before the result grows to it; false ends the writing
  public static Optional<JsonBody> write(
      Json.Content content, long limitBytes, LongPredicate hasRoom) {
    var out = new Bounded(length -> length <= limitBytes && hasRoom.test(length));
    try {
      Json.write(out, false, content);
    } catch (IOException e) {
      if (!out.exceeded) {
        throw new UncheckedIOException("failed to write JSON to memory", e);
      }
    }
    return out.exceeded
        ? Optional.empty()
        : Optional.of(new JsonBody(Bytes.owning(out.bytes.toByteArray())));
  }

  /// Threading: confined to the thread that writes.
  private static final class Bounded extends OutputStream {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    private final LongPredicate fits;
    boolean exceeded;

    Bounded(LongPredicate fits) {
      this.fits = fits;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] part, int offset, int length) throws IOException {
      exceeded = exceeded || !fits.test(bytes.size() + (long) length);
      if (exceeded) {
        throw new IOException("the result is longer than its limit");
      }
      bytes.write(part, offset, length);
    }
  }

  public Bytes json() {
    return json;
  }

  public boolean isNull() {
    return json.equals(NULL);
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
    return JSON.createParser(ObjectReadContext.empty(), json.shared());
  }

  /// Encodes each value of an object, or of a list under its position.
  ///
  /// @throws RpcException if a value does not have the shape
  public SequencedMap<String, Bytes> parts(Shape each) {
    return WireEncoder.parts(each, parser());
  }

  /// @throws RpcException if the JSON does not have the shape
  public synchronized Bytes encoded(Shape wanted) {
    for (Encoding known : encodings) {
      if (known.shape.equals(wanted)) {
        return known.bytes;
      }
    }
    Bytes encoded = WireEncoder.encode(wanted, parser());
    encodings.add(new Encoding(wanted, encoded));
    return encoded;
  }
}
