package org.consulkv.hcl;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/// Reads JSON. A name given twice keeps its last value, as in Consul.
public final class JsonSyntaxParser {
  private static final JsonFactory FACTORY = newFactory();
  private static final Pattern PARSER_SETTINGS =
      Pattern.compile(
          ": enable `.*| \\(not recognized as one.*| \\(for \\w+ starting at .*|, from `[^`]*`|"
              + " \\(consider enabling .*|: hexadecimal number .*");

  private final JsonParser parser;

  private final ValueCount values;

  private final boolean keepsRepeats;

  private JsonSyntaxParser(JsonParser parser, ValueCount values, boolean keepsRepeats) {
    this.keepsRepeats = keepsRepeats;
    this.parser = parser;
    this.values = values;
  }

  /// A factory of parsers for untrusted JSON. It limits the nesting, and has no table of field
  /// names, which would keep thousands of names of any length after their documents were read. For
  /// the same reason it avoids the default pool of buffers, which never shrinks.
  public static JsonFactory newFactory() {
    return JsonFactory.builder()
        .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
        .recyclerPool(JsonRecyclerPools.threadLocalPool())
        .streamReadConstraints(
            StreamReadConstraints.builder().maxNestingDepth(HclParser.MAX_DEPTH).build())
        .build();
  }

  /// @throws SyntaxException if the text is not one JSON object
  public static SyntaxNode.Fields parse(String text) throws SyntaxException {
    return parse(text, new ValueCount(Integer.MAX_VALUE), false);
  }

  static SyntaxNode.Fields parse(String text, ValueCount values, boolean keepsRepeats)
      throws SyntaxException {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      JsonToken first = parser.nextToken();
      if (first == null) {
        throw new SyntaxException("unexpected end of JSON input");
      }
      SyntaxNode node = new JsonSyntaxParser(parser, values, keepsRepeats).value(first);
      if (!(node instanceof SyntaxNode.Fields fields)) {
        throw new SyntaxException("expected a JSON object, got " + node.kind());
      }
      if (parser.nextToken() != null) {
        throw SyntaxException.at(
            parser.currentTokenLocation().getLineNr(),
            parser.currentTokenLocation().getColumnNr(),
            "more text after the end of the object");
      }
      return fields;
    } catch (UnexpectedEndOfInputException e) {
      throw new SyntaxException("unexpected end of JSON input");
    } catch (StreamReadException e) {
      throw SyntaxException.at(
          e.getLocation().getLineNr(), e.getLocation().getColumnNr(), reason(e));
    } catch (JacksonException e) {
      throw new SyntaxException(reason(e));
    }
  }

  /// The message of a parser's error without Jackson's classes and settings, which users cannot
  /// change.
  public static String reason(JacksonException error) {
    return PARSER_SETTINGS
        .matcher(error.getOriginalMessage())
        .replaceAll("")
        .replace("property name", "field name");
  }

  private SyntaxNode value(JsonToken token) throws SyntaxException {
    values.add();
    int line = parser.currentTokenLocation().getLineNr();
    return switch (token) {
      case START_OBJECT -> object(line);
      case START_ARRAY -> array(line);
      case VALUE_NUMBER_INT -> whole(line);
      case VALUE_NUMBER_FLOAT -> SyntaxNode.Numeric.of(parser.getDoubleValue(), line);
      case VALUE_TRUE -> new SyntaxNode.Flag(true, line);
      case VALUE_FALSE -> new SyntaxNode.Flag(false, line);
      case VALUE_NULL -> new SyntaxNode.Null(line);
      default -> new SyntaxNode.Text(parser.getString(), line);
    };
  }

  private SyntaxNode whole(int line) {
    return switch (parser.getNumberType()) {
      case INT, LONG -> SyntaxNode.Numeric.of(parser.getLongValue(), line);
      default -> SyntaxNode.Numeric.of(parser.getDoubleValue(), line);
    };
  }

  private SyntaxNode array(int line) throws SyntaxException {
    List<SyntaxNode> items = new ArrayList<>();
    for (JsonToken next = required(); next != JsonToken.END_ARRAY; next = required()) {
      items.add(value(next));
    }
    return new SyntaxNode.Items(items, line);
  }

  private SyntaxNode object(int line) throws SyntaxException {
    List<SyntaxNode.Field> all = new ArrayList<>();
    while (required() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      int nameLine = parser.currentTokenLocation().getLineNr();
      all.add(new SyntaxNode.Field(name, value(required()), nameLine));
    }
    if (keepsRepeats) {
      return new SyntaxNode.Fields(all, line);
    }
    SequencedMap<String, SyntaxNode.Field> last = new LinkedHashMap<>();
    all.forEach(field -> last.putLast(field.name(), field));
    return new SyntaxNode.Fields(List.copyOf(last.values()), line);
  }

  private JsonToken required() {
    JsonToken token = parser.nextToken();
    if (token == null) {
      throw new UnexpectedEndOfInputException(parser, JsonToken.NOT_AVAILABLE, "end of input");
    }
    return token;
  }
}
