package org.consulkv.login.server;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name that a binding rule computes: text in which `${…}` stands for a variable of the
/// identity.
record BindName(String text) {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\s*([A-Za-z0-9_.-]*)\\s*}");

  /// Whether every `${` begins a variable that there is.
  boolean isValid(Predicate<String> known) {
    return VARIABLE.matcher(text).results().allMatch(it -> known.test(it.group(1)))
        && !VARIABLE.matcher(text).replaceAll("").contains("${");
  }

  /// Whether each of its variables has a value that is not empty.
  boolean isComplete(UnaryOperator<String> values) {
    return isValid(variable -> !values.apply(variable).isEmpty());
  }

  String of(UnaryOperator<String> values) {
    return VARIABLE
        .matcher(text)
        .replaceAll(it -> Matcher.quoteReplacement(values.apply(it.group(1))));
  }
}
