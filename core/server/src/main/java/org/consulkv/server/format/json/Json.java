package org.consulkv.server.format.json;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.core.util.Separators;

/// Writes JSON in Consul's two layouts: compact, or indented by four spaces with a final line feed.
public final class Json {
  /// Events of a stream bring their own separators. The default pool of buffers would never shrink.
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .rootValueSeparator("")
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .recyclerPool(JsonRecyclerPools.threadLocalPool())
          .build();

  private static final DefaultIndenter INDENT = new DefaultIndenter("    ", "\n");
  private static final DefaultPrettyPrinter PRETTY = pretty();

  private Json() {}

  /// Writes one value.
  public interface Content {
    void write(JsonGenerator json);
  }

  /// What a generator would otherwise get from an `ObjectMapper`.
  private static final class Context extends ObjectWriteContext.Base {
    private final boolean pretty;

    Context(boolean pretty) {
      this.pretty = pretty;
    }

    @Override
    public @Nullable PrettyPrinter getPrettyPrinter() {
      return pretty ? PRETTY.createInstance() : null;
    }

    /// Called for the binary nodes of a tree that is copied.
    @Override
    public void writeValue(JsonGenerator json, Object value) {
      if (value instanceof byte[] binary) {
        json.writeBinary(binary);
      } else {
        super.writeValue(json, value);
      }
    }
  }

  private static DefaultPrettyPrinter pretty() {
    Separators separators =
        Separators.createDefaultInstance()
            .withRootSeparator("")
            .withObjectNameValueSpacing(Separators.Spacing.AFTER)
            .withArrayEmptySeparator("")
            .withObjectEmptySeparator("");
    return new DefaultPrettyPrinter(separators)
        .withArrayIndenter(INDENT)
        .withObjectIndenter(INDENT);
  }

  public static byte[] bytes(boolean pretty, Content content) {
    var out = new ByteArrayOutputStream(256);
    generate(out, pretty, content);
    return out.toByteArray();
  }

  /// Writes the value to a stream, which stays open.
  ///
  /// @throws IOException the one that the stream has thrown
  public static void write(OutputStream out, boolean pretty, Content content) throws IOException {
    try {
      generate(out, pretty, content);
    } catch (JacksonIOException e) {
      throw e.getCause();
    }
  }

  /// Returns a generator for several values, which the caller closes. The stream stays open.
  public static JsonGenerator generator(OutputStream out, boolean pretty) {
    return FACTORY.createGenerator(new Context(pretty), out);
  }

  private static void generate(OutputStream out, boolean pretty, Content content) {
    try (JsonGenerator json = generator(out, pretty)) {
      content.write(json);
      if (pretty) {
        json.writeRaw('\n');
      }
    }
  }

  /// Writes a string from UTF-8; malformed bytes are replaced by U+FFFD.
  public static void text(JsonGenerator json, byte[] utf8) {
    for (byte b : utf8) {
      if (b < 0) {
        json.writeString(decode(utf8));
        return;
      }
    }
    json.writeUTF8String(utf8, 0, utf8.length);
  }

  /// Writes nested maps, collections, strings, numbers and booleans.
  public static void value(JsonGenerator json, @Nullable Object value) {
    switch (value) {
      case null -> json.writeNull();
      case Boolean truth -> json.writeBoolean(truth);
      case Integer number -> json.writeNumber(number);
      case Long number -> json.writeNumber(number);
      case Number number -> json.writeNumber(number.doubleValue());
      case Map<?, ?> map -> {
        json.writeStartObject();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          json.writeName(String.valueOf(entry.getKey()));
          value(json, entry.getValue());
        }
        json.writeEndObject();
      }
      case Collection<?> list -> {
        json.writeStartArray();
        for (Object element : list) {
          value(json, element);
        }
        json.writeEndArray();
      }
      default -> json.writeString(value.toString());
    }
  }

  /// Writes an unsigned 64-bit number.
  public static void unsigned(JsonGenerator json, long value) {
    if (value >= 0) {
      json.writeNumber(value);
    } else {
      json.writeNumber(Long.toUnsignedString(value));
    }
  }

  /// Decodes UTF-8; each byte that is not part of a valid character is replaced by U+FFFD.
  private static String decode(byte[] utf8) {
    CharsetDecoder decoder =
        StandardCharsets.UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPORT)
            .onUnmappableCharacter(CodingErrorAction.REPORT);
    ByteBuffer in = ByteBuffer.wrap(utf8);
    CharBuffer out = CharBuffer.allocate(utf8.length + 1);
    while (in.hasRemaining()) {
      CoderResult result = decoder.decode(in, out, true);
      if (result.isError()) {
        out.put('\uFFFD');
        in.get();
        decoder.reset();
      }
    }
    return out.flip().toString();
  }
}
