package org.consulkv.server.acl;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.Ascii;
import org.consulkv.hcl.HclParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.hcl.SyntaxNode;
import org.consulkv.server.ApiException;
import org.consulkv.server.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Reads the rules of a policy, HCL or JSON: `key_prefix "app/" { policy = "read" }`, `operator =
/// "write"`. Blocks and settings with unknown names are ignored, as in Consul; names are compared
/// without case.
public final class RuleParser {
  private static final String UNREADABLE = "Failed to parse ACL rules: ";
  private static final String PREFIX = "_prefix";

  /// A rule for a name consists of three values.
  private static final int MAX_VALUES = 50_000;

  /// By how many characters the names of all rules together may be longer than the text. JSON can
  /// apply one name to a list of rules.
  private static final int MAX_REPEATED_CHARS = 64 * 1024;

  /// Whether rules for a name are for all names that start with it.
  private final boolean legacy;

  private final List<Rule> rules = new ArrayList<>();
  private final Map<Resource, Rule> unnamed = new EnumMap<>(Resource.class);
  private final List<String> ignored = new ArrayList<>();
  private long remainingNameChars;

  private RuleParser(boolean legacy) {
    this.legacy = legacy;
  }

  /// @throws ApiException if the text is malformed or a rule grants something unknown
  public static List<Rule> parse(String text) {
    return new RuleParser(false).read(text);
  }

  /// The names of top-level blocks and settings that have no effect, such as misspelled ones.
  ///
  /// @throws ApiException as [#parse]
  public static List<String> ignoredNames(String text) {
    RuleParser parser = new RuleParser(false);
    var _ = parser.read(text);
    return parser.ignored.stream().distinct().toList();
  }

  /// Reads the rules of a token that was created before Consul 1.4: a rule for a name is for all
  /// names that start with it.
  ///
  /// @throws ApiException as [#parse]
  public static List<Rule> parseLegacy(String text) {
    return new RuleParser(true).read(text);
  }

  /// Writes the rules of such a token in today's syntax.
  ///
  /// @throws ApiException as [#parse]
  public static String translateLegacy(String text) {
    return format(parseLegacy(text));
  }

  /// Writes rules in HCL. Each rule for a service must be followed by that for its intentions.
  static String format(List<Rule> rules) {
    List<String> blocks = new ArrayList<>();
    for (int i = 0; i < rules.size(); i++) {
      Rule rule = rules.get(i);
      String word = rule.resource().word();
      String policy = '"' + rule.access().word() + '"';
      if (!rule.resource().isNamed()) {
        blocks.add(word + " = " + policy);
      } else if (rule.resource() != Resource.INTENTION) {
        blocks.add(
            word
                + (rule.prefix() ? PREFIX : "")
                + " "
                + quoted(rule.name())
                + " {\n  policy = "
                + policy
                + (rule.resource() == Resource.SERVICE ? intentions(rule, rules.get(i + 1)) : "")
                + "\n}");
      }
    }
    return String.join("\n\n", blocks);
  }

  /// The setting of a rule for a service, if it does not follow from the rest.
  private static String intentions(Rule service, Rule intentions) {
    return intentions.access() == impliedIntentions(service.access())
        ? ""
        : "\n  intentions = \"" + intentions.access().word() + '"';
  }

  private static String quoted(String name) {
    String escaped = name.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    // After "${", a quotation mark would not end the string.
    return '"' + escaped.replace("${", "\\u0024{") + '"';
  }

  private List<Rule> read(String text) {
    remainingNameChars = (long) text.length() + MAX_REPEATED_CHARS;
    SyntaxNode.Fields tree;
    try {
      tree = HclParser.parse(text, MAX_VALUES);
    } catch (SyntaxException e) {
      throw new ApiException(ErrorKind.REFUSED, UNREADABLE + e.getMessage(), e);
    }
    for (SyntaxNode.Field entry : tree.entries()) {
      String word = Ascii.lower(entry.name());
      boolean prefix = word.endsWith(PREFIX);
      Resource resource =
          Resource.find(prefix ? word.substring(0, word.length() - PREFIX.length()) : word);
      if (resource == null
          || resource == Resource.INTENTION
          || (prefix && (legacy || !resource.isNamed()))) {
        ignored.add(entry.name());
        continue;
      }
      if (resource.isNamed()) {
        readBlocks(resource, word, prefix || legacy, entry.value());
      } else {
        readSetting(resource, entry.value());
      }
    }
    return rules;
  }

  /// Reads `word = "access"`. The last of repeated settings counts, and an empty one is no rule.
  private void readSetting(Resource resource, SyntaxNode value) {
    Rule previous = unnamed.remove(resource);
    if (previous != null) {
      rules.remove(rules.lastIndexOf(previous));
    }
    boolean empty =
        value instanceof SyntaxNode.Null
            || (value instanceof SyntaxNode.Text text && text.value().isEmpty());
    if (!empty) {
      Rule rule = Rule.exact(resource, "", single(resource, value));
      unnamed.put(resource, rule);
      rules.add(rule);
    }
  }

  private static Access single(Resource resource, SyntaxNode value) {
    if (!(value instanceof SyntaxNode.Text text)) {
      throw unreadable(value, resource.word() + " must be a string");
    }
    return Access.parse(text.value())
        .filter(access -> access != Access.LIST)
        .orElseThrow(() -> invalid(resource.word() + " policy", text.value()));
  }

  /// Reads `word "name" { … }`: an object whose fields are names. JSON may have lists of them.
  private void readBlocks(Resource resource, String word, boolean prefix, SyntaxNode value) {
    switch (value) {
      case SyntaxNode.Items blocks ->
          blocks.values().forEach(block -> readBlocks(resource, word, prefix, block));
      case SyntaxNode.Fields names -> {
        for (SyntaxNode.Field named : names.entries()) {
          readRule(resource, word, prefix, named.name(), named.value());
        }
      }
      default -> throw unreadable(value, word + " must be a block with a name");
    }
  }

  private void readRule(
      Resource resource, String word, boolean prefix, String name, SyntaxNode value) {
    switch (value) {
      case SyntaxNode.Items blocks ->
          blocks.values().forEach(block -> readRule(resource, word, prefix, name, block));
      case SyntaxNode.Fields settings -> {
        remainingNameChars -= name.length();
        if (remainingNameChars < 0) {
          throw unreadable(value, "too many rules repeat the name of a " + word + " block");
        }
        String policy = text(settings, "policy");
        Access access =
            Access.parse(policy == null ? "" : Ascii.lower(policy))
                .filter(level -> level != Access.LIST || resource == Resource.KEY)
                .orElseThrow(() -> invalidRule(resource, word, name, policy == null ? "" : policy));
        rules.add(new Rule(resource, name, prefix, access));
        if (resource == Resource.SERVICE) {
          rules.add(new Rule(Resource.INTENTION, name, prefix, intentions(settings, access)));
        }
      }
      default -> throw unreadable(value, word + " must be a block with a name");
    }
  }

  /// Whoever may see a service may see who may connect to it.
  private static Access impliedIntentions(Access service) {
    return service == Access.DENY ? Access.DENY : Access.READ;
  }

  private static Access intentions(SyntaxNode.Fields settings, Access service) {
    String given = text(settings, "intentions");
    if (given == null || given.isEmpty()) {
      return impliedIntentions(service);
    }
    return Access.parse(Ascii.lower(given))
        .filter(access -> access != Access.LIST)
        .orElseThrow(() -> invalid("service intentions", given));
  }

  /// The last text with this name; null if there is none.
  private static @Nullable String text(SyntaxNode.Fields settings, String name) {
    String found = null;
    for (SyntaxNode.Field setting : settings.entries()) {
      if (Ascii.same(setting.name(), name)) {
        if (!(setting.value() instanceof SyntaxNode.Text text)) {
          throw unreadable(setting.value(), name + " must be a string");
        }
        found = text.value();
      }
    }
    return found;
  }

  private static ApiException unreadable(SyntaxNode at, String problem) {
    return new ApiException(ErrorKind.REFUSED, UNREADABLE + "line " + at.line() + ": " + problem);
  }

  private static ApiException invalidRule(
      Resource resource, String word, String name, String policy) {
    return resource == Resource.KEY
        ? new ApiException(
            ErrorKind.REFUSED,
            "Invalid "
                + word
                + " policy: &acl.KeyRule{Prefix:\""
                + name
                + "\", Policy:\""
                + policy
                + "\", EnterpriseRule:acl.EnterpriseRule{}}")
        : invalid(word + " \"" + name + "\" policy", policy);
  }

  private static ApiException invalid(String what, String value) {
    return new ApiException(ErrorKind.REFUSED, "Invalid " + what + ": \"" + value + '"');
  }
}
