package org.consulkv.server.format.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.file.TextFiles;
import org.consulkv.hcl.JsonSyntaxParser;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Parses request bodies as Go does: anything after the first JSON value is ignored, and errors
/// have Go's text.
public final class JsonReader {
  private static final JsonFactory PARSERS = JsonSyntaxParser.newFactory();
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final Pattern CHARACTER = Pattern.compile("\\('(.)' \\(code");

  /// Enough for a configuration entry with 5,000 intentions.
  public static final int MAX_VALUES = 32_768;

  private JsonReader() {}

  /// Counts the values in a body without building them. Malformed JSON has at most that many.
  public static int countValues(byte[] body) {
    int count = 1;
    for (int i = 0; i < body.length; i++) {
      byte b = body[i];
      if (b == '"') {
        i = closingQuote(body, i + 1);
      } else if (b == ',' || b == '[' || b == '{') {
        count++;
      } else if ((b == ']' && i > 0 && body[i - 1] == '[')
          || (b == '}' && i > 0 && body[i - 1] == '{')) {
        count--;
      }
    }
    return count;
  }

  /// Counts the digits of all numbers in a body. Converting a number takes quadratic time.
  public static int countDigits(byte[] body) {
    int count = 0;
    for (int i = 0; i < body.length; i++) {
      if (body[i] == '"') {
        i = closingQuote(body, i + 1);
      } else if (body[i] >= '0' && body[i] <= '9') {
        count++;
      }
    }
    return count;
  }

  /// The length of the body if the string does not end.
  private static int closingQuote(byte[] body, int start) {
    boolean escaped = false;
    for (int i = start; i < body.length; i++) {
      if (body[i] == '"' && !escaped) {
        return i;
      }
      escaped = body[i] == '\\' && !escaped;
    }
    return body.length;
  }

  /// Builds the value that starts at the current token; the parser limits the depth. Jackson's
  /// `ObjectMapper` would load 300 classes for this, which take 4 MB on every client agent.
  private static JsonNode value(JsonParser parser) {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> array(parser);
      case VALUE_STRING -> NODES.stringNode(parser.getString());
      case VALUE_NUMBER_INT -> integer(parser);
      case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      case VALUE_NULL -> NODES.nullNode();
      default -> throw new StreamReadException(parser, "unexpected " + parser.getString());
    };
  }

  /// Moves a repeated field to the end, so that it also overrides spellings in another case.
  private static JsonNode object(JsonParser parser) {
    ObjectNode object = NODES.objectNode();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      parser.nextToken();
      JsonNode value = value(parser);
      if (object.replace(name, value) != null) {
        object.remove(name);
        object.set(name, value);
      }
    }
    return object;
  }

  private static JsonNode array(JsonParser parser) {
    ArrayNode array = NODES.arrayNode();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      array.add(value(parser));
    }
    return array;
  }

  private static JsonNode integer(JsonParser parser) {
    return switch (parser.getNumberType()) {
      case INT -> NODES.numberNode(parser.getIntValue());
      case LONG -> NODES.numberNode(parser.getLongValue());
      default -> NODES.numberNode(parser.getBigIntegerValue());
    };
  }

  /// Decodes a body that is the content of a user's file, such as rules.
  public static String text(byte[] body) throws JsonDecodeException {
    try {
      return TextFiles.decode(body, "body");
    } catch (IOException e) {
      throw new JsonDecodeException(String.valueOf(e.getMessage()));
    }
  }

  /// Returns a body unless it has an invalid byte, which [#read] would replace, as Go does. That
  /// would change the meaning of a rule or a definition.
  public static byte[] requireText(byte[] body) throws JsonDecodeException {
    String _ = text(body);
    return body;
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
    try (JsonParser parser = PARSERS.createParser(ObjectReadContext.empty(), text)) {
      if (parser.nextToken() == null) {
        throw new JsonDecodeException("EOF");
      }
      return value(parser);
    } catch (UnexpectedEndOfInputException e) {
      throw new JsonDecodeException("unexpected EOF");
    } catch (StreamReadException e) {
      throw new JsonDecodeException(asGo(e));
    } catch (JacksonException e) {
      throw new JsonDecodeException("json: " + JsonSyntaxParser.reason(e));
    }
  }

  private static String asGo(StreamReadException problem) {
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
