package org.consulkv.http.request;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import org.consulkv.base.text.Splitter;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.http.schema.Parameter;
import org.consulkv.net.Ascii;
import org.consulkv.server.format.text.GoNumberParser;

/// The query parameters of a request, in the order in which they were sent.
///
/// Threading: immutable, so thread-safe.
public final class QueryString {
  public static final QueryString EMPTY = new QueryString("", new String[0], 0);

  private static final Set<String> FALSE = Set.of("false", "f", "0", "no", "off");

  private final String target;
  private final String[] pairs;
  private final int length;

  private QueryString(String target, String[] pairs, int length) {
    this.target = target;
    this.pairs = pairs;
    this.length = length;
  }

  /// Thrown for a query that cannot be decoded.
  public static sealed class Malformed extends Exception {
    Malformed(String message) {
      super(message);
    }
  }

  /// Thrown for a query with more than [HttpLimits#QUERY_PARAMETERS].
  public static final class TooManyParameters extends Malformed {
    private TooManyParameters() {
      super("the query has more than " + HttpLimits.QUERY_PARAMETERS + " parameters");
    }
  }

  /// Parses the query of a request target.
  public static QueryString of(String target) throws Malformed {
    int question = target.indexOf('?');
    if (question < 0 || question == target.length() - 1) {
      return EMPTY;
    }
    if (target.indexOf(';', question) >= 0) {
      throw new Malformed("invalid semicolon separator in query");
    }
    String[] pairs = new String[4];
    int length = 0;
    for (int start = question + 1; start <= target.length(); ) {
      int end = target.indexOf('&', start);
      end = end < 0 ? target.length() : end;
      if (end > start) {
        if (length == 2 * HttpLimits.QUERY_PARAMETERS) {
          throw new TooManyParameters();
        }
        if (length == pairs.length) {
          pairs = Arrays.copyOf(pairs, 2 * length);
        }
        int equals = target.indexOf('=', start, end);
        boolean bare = equals < 0;
        pairs[length++] = decode(target.substring(start, bare ? end : equals));
        pairs[length++] = bare ? "" : decode(target.substring(equals + 1, end));
      }
      start = end + 1;
    }
    return new QueryString(target, pairs, length);
  }

  private static String decode(String text) throws Malformed {
    try {
      return RequestPath.utf8(PercentEncoding.decode(text, true));
    } catch (PercentEncoding.Malformed e) {
      throw new Malformed(e.getMessage() == null ? "invalid URL escape" : e.getMessage());
    }
  }

  /// The query as it was sent, without the question mark.
  public String raw() {
    return target.substring(target.indexOf('?') + 1);
  }

  /// The query as it was sent, without the parameters of these names.
  public String rawWithout(Set<String> names) {
    StringJoiner kept = new StringJoiner("&");
    int at = 0;
    for (String parameter : Splitter.split(raw(), '&')) {
      if (!parameter.isEmpty()) {
        if (!names.contains(pairs[at])) {
          kept.add(parameter);
        }
        at += 2;
      }
    }
    return kept.toString();
  }

  public boolean isEmpty() {
    return length == 0;
  }

  public boolean has(Parameter parameter) {
    return has(parameter.key());
  }

  /// Whether a switch is given, either without a value or as true.
  ///
  /// @throws org.consulkv.server.engine.error.ApiException if its value is no boolean
  public boolean isOn(Parameter parameter) {
    String text = first(parameter);
    return text.isEmpty() ? has(parameter) : GoNumberParser.bool(parameter.key(), text);
  }

  /// Whether a switch of Consul is given. Its clients send it with all kinds of values, so only one
  /// that says no turns it off.
  public boolean hasUnlessFalse(Parameter parameter) {
    return has(parameter) && !FALSE.contains(Ascii.lower(first(parameter)));
  }

  public boolean has(String name) {
    return position(name) >= 0;
  }

  /// The first value of a parameter; empty if it is missing or has no value.
  public String first(Parameter parameter) {
    return first(parameter.key());
  }

  public String first(String name) {
    int at = position(name);
    return at < 0 ? "" : pairs[at + 1];
  }

  /// The first value of a parameter, if it is present.
  public Optional<String> value(Parameter parameter) {
    return value(parameter.key());
  }

  public Optional<String> value(String name) {
    int at = position(name);
    return at < 0 ? Optional.empty() : Optional.of(pairs[at + 1]);
  }

  /// Passes on the name and value of each parameter.
  public void forEach(BiConsumer<String, String> action) {
    for (int i = 0; i < length; i += 2) {
      action.accept(pairs[i], pairs[i + 1]);
    }
  }

  /// All values of a parameter.
  public List<String> all(Parameter parameter) {
    return all(parameter.key());
  }

  public List<String> all(String name) {
    if (!has(name)) {
      return List.of();
    }
    List<String> values = new ArrayList<>();
    for (int i = 0; i < length; i += 2) {
      if (pairs[i].equals(name)) {
        values.add(pairs[i + 1]);
      }
    }
    return Collections.unmodifiableList(values);
  }

  private int position(String name) {
    for (int i = 0; i < length; i += 2) {
      if (pairs[i].equals(name)) {
        return i;
      }
    }
    return -1;
  }

  /// All parameters except the token, for error messages: encoded and sorted by name, as Go's
  /// `url.Values.Encode` returns them.
  public String canonical() {
    List<String[]> sorted = new ArrayList<>();
    for (int i = 0; i < length; i += 2) {
      if (!pairs[i].equals("token")) {
        sorted.add(new String[] {pairs[i], pairs[i + 1]});
      }
    }
    sorted.sort((a, b) -> a[0].compareTo(b[0]));
    var text = new StringBuilder();
    for (String[] pair : sorted) {
      text.append(text.isEmpty() ? "" : "&")
          .append(escape(pair[0]))
          .append('=')
          .append(escape(pair[1]));
    }
    return text.toString();
  }

  private static String escape(String text) {
    return java.net.URLEncoder.encode(text, java.nio.charset.StandardCharsets.UTF_8);
  }
}
