package org.consulkv.hcl;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.hcl.HclToken.Kind;

/// Reads HCL version 1, the language of Consul's configuration files and policies: entries need no
/// line of their own, blocks may repeat and may carry labels, commas between entries are optional.
/// A text that starts with `{` is JSON, which is valid HCL as well.
///
/// The library hcl4j is no alternative: it refuses valid files, accepts truncated ones, and has no
/// line numbers.
///
/// Threading: confined to one thread.
public final class HclParser {
  /// Deeper nesting is refused, so that a hostile file cannot exhaust the stack.
  static final int MAX_DEPTH = 100;

  /// Longer numbers are refused, because matching them takes quadratic time.
  private static final int MAX_NUMBER_LENGTH = 100;

  private final HclLexer lexer;
  private final ValueCount values;
  private HclToken token;
  private int depth;

  private HclParser(String text, ValueCount values) throws SyntaxException {
    this.values = values;
    this.lexer = new HclLexer(text);
    this.token = lexer.next();
  }

  /// @throws SyntaxException with line and column of the first error
  public static SyntaxNode.Fields parse(String text) throws SyntaxException {
    return parse(text, Integer.MAX_VALUE);
  }

  /// Parses a text from a request.
  ///
  /// @param maxValues the number of values, blocks and labels at which parsing stops
  public static SyntaxNode.Fields parse(String text, int maxValues) throws SyntaxException {
    return parse(text, maxValues, false);
  }

  /// @param keepsRepeats whether JSON keeps all values of a repeated name, as HCL does
  public static SyntaxNode.Fields parse(String text, int maxValues, boolean keepsRepeats)
      throws SyntaxException {
    var values = new ValueCount(maxValues);
    String content = text.startsWith("\ufeff") ? text.substring(1) : text;
    return content.stripLeading().startsWith("{")
        ? JsonSyntaxParser.parse(content, values, keepsRepeats)
        : new HclParser(content, values).entries(Kind.END);
  }

  private SyntaxNode.Fields entries(Kind end) throws SyntaxException {
    if (++depth > MAX_DEPTH) {
      throw error("nested too deep");
    }
    int line = token.line();
    List<SyntaxNode.Field> fields = new ArrayList<>();
    while (token.kind() != end) {
      fields.add(entry());
      if (token.kind() == Kind.COMMA) {
        advance();
      }
    }
    depth--;
    return new SyntaxNode.Fields(fields, line);
  }

  private SyntaxNode.Field entry() throws SyntaxException {
    if (!isName()) {
      throw error("expected a key, got: " + token.shown());
    }
    HclToken name = advance();
    List<HclToken> labels = new ArrayList<>();
    while (isName()) {
      if (++depth > MAX_DEPTH) { // Each label is one level of the tree.
        throw error("nested too deep");
      }
      values.add();
      labels.add(advance());
    }
    SyntaxNode value;
    if (token.kind() == Kind.LBRACE) {
      value = value();
    } else if (token.kind() == Kind.ASSIGN && labels.isEmpty()) {
      advance();
      value = value();
    } else {
      // Consul counts one column more at the end of the text
      throw SyntaxException.at(
          token.line(),
          token.kind() == Kind.END ? token.column() + 1 : token.column(),
          "key '" + name.text() + "' expected start of object ('{') or assignment ('=')");
    }
    depth -= labels.size();
    for (HclToken label : labels.reversed()) {
      value =
          new SyntaxNode.Fields(
              List.of(new SyntaxNode.Field(label.text(), value, label.line())), label.line());
    }
    return new SyntaxNode.Field(name.text(), value, name.line());
  }

  private boolean isName() {
    return token.kind() == Kind.IDENT || token.kind() == Kind.STRING;
  }

  private SyntaxNode value() throws SyntaxException {
    values.add();
    int line = token.line();
    return switch (token.kind()) {
      case STRING -> new SyntaxNode.Text(advance().text(), line);
      case NUMBER -> number();
      case LBRACE -> object();
      case LBRACK -> list();
      case IDENT ->
          switch (token.text()) {
            case "true", "false" -> new SyntaxNode.Flag(advance().text().equals("true"), line);
            case "null" -> new SyntaxNode.Null(advance().line());
            default ->
                throw error("Unknown token: " + token.shown())
                    .withHint("Put double quotes around text in HCL, as in policy = \"write\".");
          };
      default -> throw error("expected a value, got: " + token.shown());
    };
  }

  private SyntaxNode.Fields object() throws SyntaxException {
    HclToken open = advance();
    SyntaxNode.Fields fields = entries(Kind.RBRACE);
    advance();
    return new SyntaxNode.Fields(fields.entries(), open.line());
  }

  private SyntaxNode list() throws SyntaxException {
    if (++depth > MAX_DEPTH) {
      throw error("nested too deep");
    }
    HclToken open = advance();
    List<SyntaxNode> items = new ArrayList<>();
    while (token.kind() != Kind.RBRACK) {
      items.add(value());
      if (token.kind() == Kind.COMMA) {
        advance();
      } else if (token.kind() != Kind.RBRACK) {
        throw error("error parsing list, expected comma or list end, got: " + token.shown());
      }
    }
    advance();
    depth--;
    return new SyntaxNode.Items(items, open.line());
  }

  private SyntaxNode number() throws SyntaxException {
    HclToken number = advance();
    String text = number.text();
    if (text.length() > MAX_NUMBER_LENGTH) {
      throw SyntaxException.at(number.line(), number.column(), "the number is too long");
    }
    try {
      return text.matches("-?(0|[1-9][0-9]*|0[xX][0-9a-fA-F]+|0[0-7]+)")
          ? SyntaxNode.Numeric.of(Long.decode(text), number.line())
          : SyntaxNode.Numeric.of(decimal(text), number.line());
    } catch (NumberFormatException e) {
      throw SyntaxException.at(number.line(), number.column(), "not a number: " + text);
    }
  }

  private static double decimal(String text) {
    if (!text.matches("-?[0-9]*\\.?[0-9]+([eE][-+]?[0-9]+)?|-?[0-9]+\\.")) {
      throw new NumberFormatException(text);
    }
    return Double.parseDouble(text);
  }

  private HclToken advance() throws SyntaxException {
    HclToken taken = token;
    token = lexer.next();
    return taken;
  }

  private SyntaxException error(String message) {
    SyntaxException error = SyntaxException.at(token.line(), token.column(), message);
    return token.kind() == Kind.END
        ? error.withHint(
            "The file ends too early. Look for a brace, bracket or quote that is not closed.")
        : error;
  }
}
