package org.consulkv.server.security.acl;

import java.util.List;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.Quoting;

/// A block or setting in the rules of a policy that has no effect, because its name is unknown.
///
/// @param rule the kind of the rule that contains it; empty at the top level
/// @param allowed the names that are valid in its place
record IgnoredName(String name, int line, String rule, List<String> allowed) {
  private static final int MAX_SHOWN_CHARS = 40;

  /// Quotes the start of a text from a policy, which may have any length.
  static String shown(String text) {
    return Quoting.go(Quoting.abbreviate(text, MAX_SHOWN_CHARS));
  }

  RuleWarning warning() {
    boolean isForeign =
        rule.isEmpty() && Choices.nearest(name, allowed).isEmpty() && !name.endsWith("_prefix");
    return new RuleWarning(
        isForeign ? RuleWarning.Kind.FOREIGN_RULE : RuleWarning.Kind.UNKNOWN_NAME, line, text());
  }

  private String text() {
    return "line "
        + line
        + ": "
        + shown(name)
        + (rule.isEmpty() ? " is not a kind of rule" : " is not a field of " + rule + " rules")
        + " and has no effect; "
        + Choices.hint(name, allowed);
  }
}
