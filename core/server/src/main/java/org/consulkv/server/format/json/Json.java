package org.consulkv.server.format.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes JSON in Consul's two layouts: compact, or indented by four spaces with a final line feed.
public final class Json {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(com.fasterxml.jackson.core.StreamWriteFeature.AUTO_CLOSE_TARGET)
          .build();
  private static final DefaultIndenter INDENT = new DefaultIndenter("    ", "\n");
  private static final DefaultPrettyPrinter PRETTY = pretty();

  private Json() {}

  /// Writes one value.
  public interface Content {
    void write(JsonGenerator json) throws IOException;
  }

  private static DefaultPrettyPrinter pretty() {
    Separators separators =
        Separators.createDefaultInstance()
            .withRootSeparator("")
            .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
            .withArrayEmptySeparator("")
            .withObjectEmptySeparator("");
    return new DefaultPrettyPrinter(separators)
        .withArrayIndenter(INDENT)
        .withObjectIndenter(INDENT);
  }

  public static byte[] bytes(boolean pretty, Content content) {
    var out = new ByteArrayOutputStream(256);
    inMemory(out, pretty, content);
    return out.toByteArray();
  }

  private static void inMemory(OutputStream out, boolean pretty, Content content) {
    try {
      write(out, pretty, content);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write JSON to memory", e);
    }
  }

  /// Writes the value to a stream, which stays open.
  public static void write(OutputStream out, boolean pretty, Content content) throws IOException {
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      if (pretty) {
        json.setPrettyPrinter(PRETTY.createInstance());
      }
      content.write(json);
      if (pretty) {
        json.writeRaw('\n');
      }
    }
  }

  /// Writes a string from UTF-8; malformed bytes are replaced by U+FFFD.
  public static void text(JsonGenerator json, byte[] utf8) throws IOException {
    for (byte b : utf8) {
      if (b < 0) {
        json.writeString(decode(utf8));
        return;
      }
    }
    json.writeUTF8String(utf8, 0, utf8.length);
  }

  /// Writes nested maps, collections, strings, numbers and booleans.
  public static void value(JsonGenerator json, @Nullable Object value) throws IOException {
    switch (value) {
      case null -> json.writeNull();
      case Boolean truth -> json.writeBoolean(truth);
      case Integer number -> json.writeNumber(number);
      case Long number -> json.writeNumber(number);
      case Number number -> json.writeNumber(number.doubleValue());
      case Map<?, ?> map -> {
        json.writeStartObject();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          json.writeFieldName(String.valueOf(entry.getKey()));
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
  public static void unsigned(JsonGenerator json, long value) throws IOException {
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
