package org.consulkv.server.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.JsonNodeDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.hcl.JsonSyntaxParser;

/// Parses request bodies as Go does: anything after the first JSON value is ignored, and errors
/// have Go's text.
public final class JsonReader {
  private static final ObjectMapper MAPPER =
      new ObjectMapper(JsonSyntaxParser.newFactory())
          .registerModule(
              new SimpleModule().addDeserializer(JsonNode.class, new TreeDeserializer()));
  private static final Pattern CHARACTER = Pattern.compile("\\('(.)' \\(code");

  /// Enough for a configuration entry with 5,000 intentions.
  public static final int MAX_VALUES = 32_768;

  private JsonReader() {}

  /// Counts the values in a body without building them. Malformed JSON has at most that many.
  public static int countValues(byte[] body) {
    int count = 1;
    boolean inString = false;
    for (int i = 0; i < body.length; i++) {
      byte b = body[i];
      if (b == '"') {
        inString = !inString;
      } else if (inString) {
        i += b == '\\' ? 1 : 0;
      } else if (b == ',' || b == '[' || b == '{') {
        count++;
      } else if ((b == ']' && i > 0 && body[i - 1] == '[')
          || (b == '}' && i > 0 && body[i - 1] == '{')) {
        count--;
      }
    }
    return count;
  }

  /// Moves a repeated field to the end, so that it also overrides spellings in another case.
  private static final class TreeDeserializer extends JsonNodeDeserializer {
    @Override
    protected void _handleDuplicateField(
        JsonParser parser,
        DeserializationContext context,
        JsonNodeFactory factory,
        String name,
        ObjectNode object,
        JsonNode earlier,
        JsonNode later) {
      object.remove(name);
      object.set(name, later);
    }
  }

  /// Parses the first value of the body.
  public static JsonNode read(byte[] body) throws JsonDecodeException {
    return read(body, MAX_VALUES);
  }

  /// The same with another limit for the number of values.
  public static JsonNode read(byte[] body, int maxValues) throws JsonDecodeException {
    if (body.length > maxValues && countValues(body) > maxValues) {
      throw new JsonDecodeException("json: the body has more than " + maxValues + " values");
    }
    // Decoded here, because Jackson would detect other encodings and skip a byte order mark.
    String text = new String(body, UTF_8);
    if (text.isBlank()) {
      throw new JsonDecodeException("EOF");
    }
    try (JsonParser parser = MAPPER.createParser(text)) {
      JsonNode node = MAPPER.readTree(parser);
      if (node == null) {
        throw new JsonDecodeException("EOF");
      }
      return node;
    } catch (JsonEOFException e) {
      throw new JsonDecodeException("unexpected EOF");
    } catch (JsonParseException e) {
      throw new JsonDecodeException(asGo(e));
    } catch (JsonProcessingException e) {
      throw new JsonDecodeException("json: " + JsonSyntaxParser.reason(e));
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read JSON from memory", e);
    }
  }

  private static String asGo(JsonParseException problem) {
    String message = JsonSyntaxParser.reason(problem);
    Matcher character = CHARACTER.matcher(message);
    if (!character.find()) {
      return message.startsWith("Unrecognized token '")
          ? invalid(message.charAt("Unrecognized token '".length()), "beginning of value")
          : "json: " + message;
    }
    char c = character.group(1).charAt(0);
    boolean name = message.contains("field name") || message.contains("double-quote");
    return invalid(c, name ? "beginning of object key string" : "beginning of value");
  }

  private static String invalid(char c, String expected) {
    String shown = c == '\'' ? "\\'" : String.valueOf(c);
    return "invalid character '" + shown + "' looking for " + expected;
  }
}
