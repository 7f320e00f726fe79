package org.consulkv.hcl;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/// Reads JSON. A name given twice keeps its last value, as in Consul.
public final class JsonSyntaxParser {
  private static final JsonFactory FACTORY = newFactory();
  private static final Pattern PARSER_SETTINGS =
      Pattern.compile(
          ": enable `.*| \\(not recognized as one.*| \\(for \\w+ starting at .*|, from `[^`]*`|"
              + " \\(consider enabling .*");

  private final JsonParser parser;

  private final ValueCount values;

  private final boolean keepsRepeats;

  private JsonSyntaxParser(JsonParser parser, ValueCount values, boolean keepsRepeats) {
    this.keepsRepeats = keepsRepeats;
    this.parser = parser;
    this.values = values;
  }

  /// A factory of parsers for untrusted JSON. It limits the nesting, and has no table of field
  /// names, which would keep thousands of names of any length after their documents were read.
  public static JsonFactory newFactory() {
    return JsonFactory.builder()
        .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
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
    try (JsonParser parser = FACTORY.createParser(text)) {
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
    } catch (JsonEOFException e) {
      throw new SyntaxException("unexpected end of JSON input");
    } catch (JsonParseException e) {
      throw SyntaxException.at(
          e.getLocation().getLineNr(), e.getLocation().getColumnNr(), reason(e));
    } catch (JsonProcessingException e) {
      throw new SyntaxException(reason(e));
    } catch (IOException e) {
      throw new SyntaxException(String.valueOf(e.getMessage()));
    }
  }

  /// The message of a parser's error without Jackson's classes and settings, which users cannot
  /// change.
  public static String reason(JsonProcessingException error) {
    return PARSER_SETTINGS.matcher(error.getOriginalMessage()).replaceAll("");
  }

  private SyntaxNode value(JsonToken token) throws IOException, SyntaxException {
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
      default -> new SyntaxNode.Text(parser.getText(), line);
    };
  }

  private SyntaxNode whole(int line) throws IOException {
    return switch (parser.getNumberType()) {
      case INT, LONG -> SyntaxNode.Numeric.of(parser.getLongValue(), line);
      default -> SyntaxNode.Numeric.of(parser.getDoubleValue(), line);
    };
  }

  private SyntaxNode array(int line) throws IOException, SyntaxException {
    List<SyntaxNode> items = new ArrayList<>();
    for (JsonToken next = required(); next != JsonToken.END_ARRAY; next = required()) {
      items.add(value(next));
    }
    return new SyntaxNode.Items(items, line);
  }

  private SyntaxNode object(int line) throws IOException, SyntaxException {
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

  private JsonToken required() throws IOException {
    JsonToken token = parser.nextToken();
    if (token == null) {
      throw new JsonEOFException(parser, JsonToken.NOT_AVAILABLE, "end of input");
    }
    return token;
  }
}
