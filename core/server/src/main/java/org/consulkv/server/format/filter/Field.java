package org.consulkv.server.format.filter;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.text.TextSearch;
import org.consulkv.limits.regex.Regex;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.format.filter.Expression.Match;
import org.consulkv.server.format.text.GoNumberParser;
import org.jspecify.annotations.Nullable;

/// A field that filters can select: compiles comparisons with its value.
interface Field<T> {

  /// Compiles a comparison with the value of the field, or with a value inside it.
  ///
  /// @param depth number of the selector's parts that were resolved
  /// @throws FilterException if the rest of the selector is unknown, or the field does not support
  ///   the operator
  Predicate<T> matching(Match match, int depth);

  /// Refuses a selector with further parts.
  static void requireEnd(Match match, int depth) {
    if (depth != match.selector().size()) {
      throw unknown(match);
    }
  }

  static FilterException unknown(Match match) {
    return new FilterException("Selector \"" + match.selectorText() + "\" is not valid");
  }

  static FilterException unsupported(Match match) {
    return new FilterException(
        "Invalid match operator \""
            + match.operator().text()
            + "\" for selector \""
            + match.selectorText()
            + "\"");
  }

  /// The error for a value that does not have the field's type.
  static FilterException wrongType(Match match, String valid) {
    String value = Quoting.go(match.value());
    return new FilterException(
        "Failed to coerce value "
            + value
            + " for selector \""
            + match.selectorText()
            + "\": must be "
            + valid);
  }

  /// A string.
  record TextField<T>(Function<T, String> text) implements Field<T> {
    @Override
    public Predicate<T> matching(Match match, int depth) {
      Field.requireEnd(match, depth);
      String value = match.value();
      return switch (match.operator()) {
        case EQUAL -> owner -> text.apply(owner).equals(value);
        case NOT_EQUAL -> owner -> !text.apply(owner).equals(value);
        case IN -> containing(value);
        case NOT_IN -> containing(value).negate();
        case MATCHES -> matches(value);
        case NOT_MATCHES -> matches(value).negate();
        default -> throw Field.unsupported(match);
      };
    }

    private Predicate<T> containing(String value) {
      var search = new TextSearch(value);
      return owner -> search.indexIn(text.apply(owner)) >= 0;
    }

    private Predicate<T> matches(String expression) {
      Regex regex = regex(expression);
      return owner -> {
        QueryEvaluator.reportSlow();
        String subject = text.apply(owner);
        if (!regex.isAffordableFor(subject)) {
          throw Filter.tooLarge(
              "a regular expression is too large for a value of "
                  + subject.length()
                  + " characters");
        }
        return regex.find(subject);
      };
    }

    /// @throws FilterException if it is malformed or exceeds a limit
    static Regex regex(String regex) {
      try {
        return Regex.parse(regex);
      } catch (Regex.Invalid e) {
        throw malformed(regex, e);
      }
    }

    private static FilterException malformed(String regex, RuntimeException cause) {
      return new FilterException(
          "Failed to compile regular expression " + Quoting.go(regex) + ": " + cause.getMessage());
    }
  }

  /// A value that supports only `==` and `!=`.
  sealed interface EqualityField<T> extends Field<T> {
    Predicate<T> equalTo(Match match);

    @Override
    default Predicate<T> matching(Match match, int depth) {
      Field.requireEnd(match, depth);
      return switch (match.operator()) {
        case EQUAL -> equalTo(match);
        case NOT_EQUAL -> equalTo(match).negate();
        default -> throw Field.unsupported(match);
      };
    }
  }

  /// A whole number.
  record NumberField<T>(ToLongFunction<T> number) implements EqualityField<T> {
    private static final Pattern WHOLE = Pattern.compile("[+-]?[0-9]+");

    @Override
    public Predicate<T> equalTo(Match match) {
      if (!WHOLE.matcher(match.value()).matches()) {
        throw Field.wrongType(match, "a whole number");
      }
      long value;
      try {
        value = Long.parseLong(match.value());
      } catch (NumberFormatException e) {
        throw Field.wrongType(match, "a whole number that fits into 64 bits");
      }
      return owner -> number.applyAsLong(owner) == value;
    }
  }

  /// An unsigned number that also supports `<`, `<=`, `>` and `>=`.
  record OrderedField<T>(ToLongFunction<T> number) implements Field<T> {
    @Override
    public Predicate<T> matching(Match match, int depth) {
      Field.requireEnd(match, depth);
      IntPredicate accepts = match.operator().order().orElseThrow(() -> Field.unsupported(match));
      if (!GoNumberParser.isUnsigned(match.value())) {
        throw Field.wrongType(match, "a whole number that is not negative");
      }
      long value = Long.parseUnsignedLong(match.value());
      return owner -> accepts.test(Long.compareUnsigned(number.applyAsLong(owner), value));
    }
  }

  /// A boolean.
  record FlagField<T>(Predicate<T> flag) implements EqualityField<T> {
    @Override
    public Predicate<T> equalTo(Match match) {
      boolean value;
      try {
        value = GoNumberParser.bool(match.selectorText(), match.value());
      } catch (ApiException e) {
        throw Field.wrongType(match, "true or false");
      }
      return owner -> flag.test(owner) == value;
    }
  }

  /// A list of strings; null is an empty list.
  record TextListField<T>(Function<T, @Nullable List<String>> texts) implements Field<T> {
    @Override
    public Predicate<T> matching(Match match, int depth) {
      Field.requireEnd(match, depth);
      return switch (match.operator()) {
        case IN -> contains(match.value());
        case NOT_IN -> contains(match.value()).negate();
        case IS_EMPTY -> this::isEmpty;
        case IS_NOT_EMPTY -> owner -> !isEmpty(owner);
        default -> throw Field.unsupported(match);
      };
    }

    private Predicate<T> contains(String value) {
      return owner -> {
        List<String> elements = texts.apply(owner);
        return elements != null && elements.contains(value);
      };
    }

    private boolean isEmpty(T owner) {
      List<String> elements = texts.apply(owner);
      return elements == null || elements.isEmpty();
    }
  }

  /// A list of objects; null is an empty list. A comparison is true if it is true for any element.
  record ListField<T, V>(Function<T, @Nullable List<V>> list, Selectors<V> inner)
      implements Field<T> {
    @Override
    public Predicate<T> matching(Match match, int depth) {
      if (depth < match.selector().size()) {
        Predicate<V> inside = TimeLimit.step(inner.matching(match, depth));
        return owner -> {
          List<V> elements = list.apply(owner);
          return elements != null && elements.stream().anyMatch(inside);
        };
      }
      return switch (match.operator()) {
        case IS_EMPTY -> this::isEmpty;
        case IS_NOT_EMPTY -> owner -> !isEmpty(owner);
        default -> throw Field.unsupported(match);
      };
    }

    private boolean isEmpty(T owner) {
      List<V> elements = list.apply(owner);
      return elements == null || elements.isEmpty();
    }
  }

  /// A map with arbitrary keys; null is an empty map.
  record MapField<T, V>(Function<T, @Nullable Map<String, V>> map, Field<V> entry)
      implements Field<T> {
    @Override
    public Predicate<T> matching(Match match, int depth) {
      if (depth < match.selector().size()) {
        return inEntry(match, depth);
      }
      return switch (match.operator()) {
        case IN -> has(match.value());
        case NOT_IN -> has(match.value()).negate();
        case IS_EMPTY -> this::isEmpty;
        case IS_NOT_EMPTY -> owner -> !isEmpty(owner);
        default -> throw Field.unsupported(match);
      };
    }

    private Predicate<T> inEntry(Match match, int depth) {
      String key = match.selector().get(depth);
      Predicate<V> inside = entry.matching(match, depth + 1);
      boolean ifMissing = match.operator().holdsIfMissing();
      return owner -> {
        Map<String, V> entries = map.apply(owner);
        V value = entries == null ? null : entries.get(key);
        return value == null ? ifMissing : inside.test(value);
      };
    }

    private Predicate<T> has(String key) {
      return owner -> {
        Map<String, V> entries = map.apply(owner);
        return entries != null && entries.containsKey(key);
      };
    }

    private boolean isEmpty(T owner) {
      Map<String, V> entries = map.apply(owner);
      return entries == null || entries.isEmpty();
    }
  }

  /// A nested object; null if it is missing.
  record ObjectField<T, V>(Function<T, @Nullable V> object, Selectors<V> inner)
      implements Field<T> {
    @Override
    public Predicate<T> matching(Match match, int depth) {
      Predicate<V> inside = inner.matching(match, depth);
      boolean ifMissing = match.operator().holdsIfMissing();
      return owner -> {
        V value = object.apply(owner);
        return value == null ? ifMissing : inside.test(value);
      };
    }
  }
}
