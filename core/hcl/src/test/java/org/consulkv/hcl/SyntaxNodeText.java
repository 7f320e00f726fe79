package org.consulkv.hcl;

import java.util.stream.Collectors;

/// Writes trees so that tests can be read.
final class SyntaxNodeText {
  private SyntaxNodeText() {}

  static String of(SyntaxNode node) {
    return switch (node) {
      case SyntaxNode.Text(var value, _) -> '"' + value + '"';
      case SyntaxNode.Numeric number ->
          number.isWhole() ? Long.toString(number.whole()) : Double.toString(number.value());
      case SyntaxNode.Flag(var value, _) -> Boolean.toString(value);
      case SyntaxNode.Null _ -> "null";
      case SyntaxNode.Items(var items, _) ->
          items.stream().map(SyntaxNodeText::of).collect(Collectors.joining(", ", "[", "]"));
      case SyntaxNode.Fields(var fields, _) ->
          fields.stream()
              .map(field -> field.name() + ": " + of(field.value()))
              .collect(Collectors.joining(", ", "{", "}"));
    };
  }
}
