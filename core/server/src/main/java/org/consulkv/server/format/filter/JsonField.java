package org.consulkv.server.format.filter;

import java.math.BigDecimal;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.consulkv.base.text.TextSearch;
import org.consulkv.server.format.filter.Expression.Match;
import tools.jackson.databind.JsonNode;

/// A JSON document. The type of the selected part decides how it is compared.
record JsonField<T>(Function<T, JsonNode> document) implements Field<T> {
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,100}(\\.[0-9]{1,100})?");
  private static final Pattern POSITION = Pattern.compile("[0-9]{1,9}");

  @Override
  public Predicate<T> matching(Match match, int depth) {
    List<String> path = match.selector().subList(depth, match.selector().size());
    Predicate<JsonNode> comparison = comparison(match);
    return owner -> {
      JsonNode node = document.apply(owner);
      for (String part : path) {
        node =
            node.isArray() && POSITION.matcher(part).matches()
                ? node.path(Integer.parseInt(part))
                : node.path(part);
      }
      return node.isMissingNode() ? match.operator().holdsIfMissing() : comparison.test(node);
    };
  }

  private static Predicate<JsonNode> comparison(Match match) {
    return switch (match.operator()) {
      case EQUAL -> equalTo(match.value());
      case NOT_EQUAL -> equalTo(match.value()).negate();
      case IN -> contains(match.value());
      case NOT_IN -> contains(match.value()).negate();
      case IS_EMPTY -> JsonField::isEmpty;
      case IS_NOT_EMPTY -> node -> !isEmpty(node);
      case MATCHES, NOT_MATCHES -> {
        Predicate<JsonNode> text =
            new Field.TextField<JsonNode>(JsonNode::asString)
                .matching(match, match.selector().size());
        yield node -> node.isString() ? text.test(node) : match.operator().holdsIfMissing();
      }
      case LESS, AT_MOST, GREATER, AT_LEAST -> ordered(match);
    };
  }

  private static Predicate<JsonNode> equalTo(String value) {
    BigDecimal number = NUMBER.matcher(value).matches() ? new BigDecimal(value) : null;
    return node ->
        node.isNumber()
            ? number != null && node.decimalValue().compareTo(number) == 0
            : node.isValueNode() && node.asString("null").equals(value);
  }

  /// An element of an array, a name in an object, or a part of a string.
  private static Predicate<JsonNode> contains(String value) {
    Predicate<JsonNode> equal = TimeLimit.step(equalTo(value));
    var search = new TextSearch(value);
    return node -> {
      if (!node.isArray()) {
        return node.isString() ? search.indexIn(node.asString()) >= 0 : node.has(value);
      }
      for (JsonNode element : node) {
        if (equal.test(element)) {
          return true;
        }
      }
      return false;
    };
  }

  private static boolean isEmpty(JsonNode node) {
    return node.isContainer() ? node.isEmpty() : node.asString().isEmpty();
  }

  private static Predicate<JsonNode> ordered(Match match) {
    if (!NUMBER.matcher(match.value()).matches()) {
      throw Field.wrongType(match, "a number");
    }
    var number = new BigDecimal(match.value());
    IntPredicate accepts = match.operator().order().orElseThrow();
    return node -> node.isNumber() && accepts.test(node.decimalValue().compareTo(number));
  }
}
