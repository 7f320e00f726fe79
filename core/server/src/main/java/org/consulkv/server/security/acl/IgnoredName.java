package org.consulkv.server.security.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.Quoting;
import org.consulkv.hcl.SyntaxNode;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.jspecify.annotations.Nullable;

/// A block or setting in the rules of a policy that has no effect, because its name is unknown.
///
/// @param rule the kind of the rule that contains it; empty at the top level
/// @param allowed the names that are valid in its place
/// @param enclosing the resource and name of that rule
record IgnoredName(
    SyntaxNode.Field field, String rule, List<String> allowed, @Nullable Rule enclosing) {
  private static final int MAX_SHOWN_CHARS = 40;

  /// The word alone, or quoted in rules that were wrapped in a string.
  private static final Pattern DENY = Pattern.compile("(?i)(^|\")den(y|ied)($|\")");

  String name() {
    return field.name();
  }

  /// Whether it has `deny` at any depth, as a value or as a name.
  boolean denies() {
    return DENY.matcher(name()).find() || denies(field.value());
  }

  private static boolean denies(SyntaxNode node) {
    return switch (node) {
      case SyntaxNode.Text text -> DENY.matcher(text.value().strip()).find();
      case SyntaxNode.Items items -> items.values().stream().anyMatch(IgnoredName::denies);
      case SyntaxNode.Fields fields ->
          fields.entries().stream().anyMatch(entry -> denies(entry.value()));
      default -> false;
    };
  }

  /// The rules that it would give with the nearest valid name, and those that are nested in it.
  List<Rule> meant() {
    List<Rule> meant = new ArrayList<>();
    String nearest = Choices.nearest(name(), allowed).orElse(name());
    collect(new SyntaxNode.Field(nearest, field.value(), field.line()), enclosing, meant);
    return meant;
  }

  /// @param target the rule to which a level of access in this field would belong
  private static void collect(SyntaxNode.Field field, @Nullable Rule target, List<Rule> meant) {
    Optional<Rule> kind = RuleParser.kind(field.name());
    if (target != null && Ascii.same(field.name(), RuleParser.INTENTIONS)) {
      var intentions = new Rule(Resource.INTENTION, target.name(), target.prefix(), Access.DENY);
      collect(field.value(), intentions, false, meant);
    } else {
      boolean hasNames = kind.filter(it -> it.resource().isNamed()).isPresent();
      collect(field.value(), kind.orElse(target), hasNames, meant);
    }
  }

  /// @param hasNames whether the fields of the node are the names of rules
  private static void collect(
      SyntaxNode node, @Nullable Rule target, boolean hasNames, List<Rule> meant) {
    switch (node) {
      case SyntaxNode.Text text when target != null ->
          Access.parse(Ascii.lower(text.value()))
              .ifPresent(
                  it -> meant.add(new Rule(target.resource(), target.name(), target.prefix(), it)));
      case SyntaxNode.Items items ->
          items.values().forEach(item -> collect(item, target, hasNames, meant));
      case SyntaxNode.Fields names when hasNames && target != null -> {
        for (SyntaxNode.Field entry : names.entries()) {
          var named = new Rule(target.resource(), entry.name(), target.prefix(), Access.DENY);
          collect(entry.value(), named, false, meant);
        }
      }
      case SyntaxNode.Fields fields -> fields.entries().forEach(it -> collect(it, target, meant));
      default -> {}
    }
  }

  /// Quotes the start of a text from a policy, which may have any length.
  static String shown(String text) {
    return Quoting.go(Quoting.abbreviate(text, MAX_SHOWN_CHARS));
  }

  RuleWarning warning() {
    boolean isForeign =
        rule.isEmpty() && Choices.nearest(name(), allowed).isEmpty() && !name().endsWith("_prefix");
    return new RuleWarning(
        isForeign ? RuleWarning.Kind.FOREIGN_RULE : RuleWarning.Kind.UNKNOWN_NAME,
        field.line(),
        text());
  }

  private String text() {
    return "line "
        + field.line()
        + ": "
        + shown(name())
        + (rule.isEmpty() ? " is not a kind of rule" : " is not a field of " + rule + " rules")
        + " and has no effect; "
        + Choices.hint(name(), allowed);
  }
}
