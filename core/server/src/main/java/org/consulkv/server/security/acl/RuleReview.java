package org.consulkv.server.security.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.security.acl.RuleParser.Written;
import org.consulkv.server.security.acl.RuleWarning.Kind;

/// Finds the parts of a valid policy that cannot do what they say.
///
/// Each finding has the rules that its author most likely meant. It is a *denial* if one of these
/// is `deny`, or allows less than the policy does without it, such as `read` below `write`. A
/// denial without effect exposes data unnoticed, so a write of such rules is refused. A grant
/// without effect shows at its first use, and gets a warning.
///
/// Only writes are reviewed. Stored, replicated and restored policies need only [RuleParser].
///
/// Threading: confined to one thread.
public final class RuleReview {
  /// Warnings are sent in response headers, for which proxies allow only a few kilobytes.
  private static final int MAX_WARNINGS = 8;

  private final Authorizer policy;
  private final List<Finding> findings = new ArrayList<>();

  /// @param denies whether it has the word `deny`
  /// @param meant restrict access if the policy allows more than they do
  private record Finding(RuleWarning warning, boolean denies, List<Rule> meant) {}

  private RuleReview(String text, boolean legacy) {
    policy = Authorizer.of(RuleParser.afterReading(text, legacy, false).rules(), false);
    try {
      RuleParser complete = RuleParser.afterReading(text, legacy, true);
      for (IgnoredName name : complete.ignored()) {
        List<Rule> meant = name.meant().stream().flatMap(this::merged).toList();
        findings.add(new Finding(name.warning(), name.denies(), meant));
      }
      complete.written().forEach(this::review);
    } catch (RuleParser.InvalidRules e) {
      // Only a part that JSON has dropped can fail here. A stored policy may have one.
      var warning = new RuleWarning(Kind.OVERRIDDEN, e.line(), String.valueOf(e.getMessage()));
      findings.add(new Finding(warning, true, List.of()));
    }
  }

  /// @throws ApiException as [RuleParser#parse]
  public static RuleReview of(String text) {
    return new RuleReview(text, false);
  }

  /// As [#of], for [RuleParser#parseLegacy].
  static RuleReview ofLegacy(String text) {
    return new RuleReview(text, true);
  }

  /// Describes the first findings, and counts the rest.
  public List<RuleWarning> warnings() {
    List<RuleWarning> all = findings.stream().map(Finding::warning).distinct().toList();
    int rest = all.size() - MAX_WARNINGS;
    return Stream.concat(
            all.stream().limit(MAX_WARNINGS),
            rest > 0
                ? Stream.of(
                    new RuleWarning(Kind.OMITTED, 0, "further names without effect: " + rest))
                : Stream.empty())
        .toList();
  }

  /// @param allowByDefault whether `acl.default_policy` allows, so that `read` takes `write` away
  /// @throws RuleParser.InvalidRules for the first denial without effect
  public void requireEffectiveDenials(boolean allowByDefault) {
    Authorizer actual = allowByDefault ? Authorizer.of(policy.rules(), true) : policy;
    for (Finding finding : findings) {
      if (finding.denies()
          || finding.meant().stream()
              .anyMatch(rule -> granted(actual, rule).compareTo(rule.access()) > 0)) {
        throw new RuleParser.InvalidRules(
            finding.warning().line(),
            "Invalid ACL rules: a rule that restricts access would not work: "
                + finding.warning().text());
      }
    }
  }

  private void review(Written written) {
    Rule rule = written.rule();
    String name = rule.name();
    String bare = bare(rule);
    if (bare.contains("*")) {
      Rule meant =
          Rule.prefix(rule.resource(), bare.substring(0, bare.indexOf('*')), rule.access());
      add(
          Kind.WILDCARD,
          written,
          List.of(meant),
          "the * in "
              + IgnoredName.shown(name)
              + " is not a wildcard and matches only itself; "
              + shown(meant)
              + " covers all names that start with the text before it");
    } else if (!bare.equals(name)) {
      reviewSpelling(written, new Rule(rule.resource(), bare, rule.prefix(), rule.access()));
    } else if (looksLikePrefix(rule) && !hasRule(rule.resource(), name, true, Access.WRITE)) {
      Rule meant = Rule.prefix(rule.resource(), name, rule.access());
      add(
          Kind.UNMATCHED_NAME,
          written,
          List.of(meant),
          shown(rule) + " matches only this exact name; write " + shown(meant));
    } else if (isOverridden(rule)) {
      add(
          Kind.OVERRIDDEN,
          written,
          wider(rule),
          '"'
              + rule.access().word()
              + "\" for "
              + shown(rule)
              + " is overridden by a repeated rule or field; write each only once");
    }
  }

  /// A `deny` that is missing from the rules only looks effective, because the default denies.
  private boolean isOverridden(Rule rule) {
    return !policy.rules().contains(rule) || granted(policy, rule) != rule.access();
  }

  /// A transaction can write a key with any name. So the rule is deliberate if the policy restricts
  /// the usual spelling as much.
  private void reviewSpelling(Written written, Rule meant) {
    if (!hasRule(meant.resource(), meant.name(), meant.prefix(), meant.access())
        || isOverridden(written.rule())) {
      add(
          Kind.UNMATCHED_NAME,
          written,
          List.of(meant),
          shown(written.rule())
              + " matches only names with that slash or white space; write "
              + shown(meant));
    }
  }

  private void add(Kind kind, Written written, List<Rule> meant, String text) {
    var warning = new RuleWarning(kind, written.line(), "line " + written.line() + ": " + text);
    findings.add(new Finding(warning, written.rule().access() == Access.DENY, meant));
  }

  /// The name without surrounding white space and, for keys, without leading slashes.
  private static String bare(Rule rule) {
    String name = rule.name().strip();
    return rule.resource() == Resource.KEY ? name.replaceFirst("^/+", "") : name;
  }

  /// Before Consul 1.4, these were rules for prefixes. `list` is checked on the folder itself.
  private static boolean looksLikePrefix(Rule rule) {
    return rule.resource().isNamed()
        && !rule.prefix()
        && rule.access() != Access.LIST
        && (rule.name().isEmpty()
            || (rule.resource() == Resource.KEY && rule.name().endsWith("/")));
  }

  private boolean hasRule(Resource resource, String name, boolean prefix, Access atMost) {
    Set<Rule> rules = policy.rules();
    return Stream.of(Access.values())
        .filter(access -> access.compareTo(atMost) <= 0)
        .anyMatch(access -> rules.contains(new Rule(resource, name, prefix, access)));
  }

  /// What an ignored rule would mean beside a rule for the same name, as in a `namespace` block.
  private Stream<Rule> merged(Rule rule) {
    return hasRule(rule.resource(), rule.name(), rule.prefix(), Access.WRITE)
        ? wider(rule).stream()
        : Stream.of(rule);
  }

  /// The same access for the next wider prefix, if the rule has lost to a higher one. Two grants
  /// for one name add up, unless the lower one is an exception to that prefix.
  private List<Rule> wider(Rule rule) {
    String name = rule.name();
    if (name.isEmpty() || granted(policy, rule).compareTo(rule.access()) < 0) {
      return List.of();
    }
    String start = rule.prefix() ? name.substring(0, name.length() - 1) : name;
    return List.of(Rule.prefix(rule.resource(), start, rule.access()));
  }

  /// The access to the rule's name or, for a prefix, to a longer name without a rule of its own.
  private static Access granted(Authorizer rules, Rule rule) {
    String name = rule.prefix() ? rule.name() + '\0' : rule.name();
    return Stream.of(Access.WRITE, Access.LIST, Access.READ)
        .filter(access -> rules.allows(rule.resource(), access, name))
        .findFirst()
        .orElse(Access.DENY);
  }

  private static String shown(Rule rule) {
    Resource resource = rule.resource() == Resource.INTENTION ? Resource.SERVICE : rule.resource();
    return resource.isNamed()
        ? resource.word() + (rule.prefix() ? "_prefix " : " ") + IgnoredName.shown(rule.name())
        : resource.word();
  }
}
