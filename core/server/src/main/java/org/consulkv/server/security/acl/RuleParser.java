package org.consulkv.server.security.acl;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.Quoting;
import org.consulkv.hcl.HclParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.hcl.SyntaxNode;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.jspecify.annotations.Nullable;

/// Reads the rules of a policy, HCL or JSON: `key_prefix "app/" { policy = "read" }`, `operator =
/// "write"`. Blocks and settings with unknown names are ignored, as in Consul, and reported by
/// [RuleReview]. Names are compared without case.
public final class RuleParser {
  private static final String UNREADABLE = "Failed to parse ACL rules: ";
  private static final String PREFIX = "_prefix";

  /// A rule for a name consists of three values.
  private static final int MAX_VALUES = 50_000;

  /// By how many characters the names of all rules together may be longer than the text. JSON can
  /// apply one name to a list of rules.
  private static final int MAX_REPEATED_CHARS = 64 * 1024;

  private static final String POLICY = "policy";
  static final String INTENTIONS = "intentions";

  /// The names that are valid at the top level.
  static final List<String> KINDS = kinds();

  /// Whether rules for a name are for all names that start with it.
  private final boolean legacy;

  private final List<Rule> rules = new ArrayList<>();
  private final Map<Resource, Rule> unnamed = new EnumMap<>(Resource.class);
  private final List<IgnoredName> ignored = new ArrayList<>();
  private final List<Written> written = new ArrayList<>();
  private long remainingNameChars;

  /// A value that the text gives for a rule, also if another one overrides it.
  record Written(Rule rule, int line) {}

  /// Rules that cannot be parsed, or that have an invalid value.
  public static final class InvalidRules extends ApiException {
    private final int line;

    InvalidRules(int line, String message) {
      super(ErrorKind.REFUSED, message);
      this.line = line;
    }

    /// Counted from 1; 0 if it is unknown.
    public int line() {
      return line;
    }
  }

  private RuleParser(boolean legacy) {
    this.legacy = legacy;
  }

  private static List<String> kinds() {
    List<String> kinds = new ArrayList<>();
    for (Resource resource : Resource.values()) {
      if (resource != Resource.INTENTION) {
        kinds.add(resource.word());
        if (resource.isNamed()) {
          kinds.add(resource.word() + PREFIX);
        }
      }
    }
    return List.copyOf(kinds);
  }

  /// @throws ApiException if the text is malformed or a rule grants something unknown
  public static List<Rule> parse(String text) {
    return new RuleParser(false).read(text);
  }

  /// The names of top-level blocks and settings that have no effect, such as misspelled ones.
  ///
  /// @throws ApiException as [#parse]
  public static List<String> ignoredNames(String text) {
    return afterReading(text, false, false).ignored.stream()
        .filter(ignored -> ignored.rule().isEmpty())
        .map(IgnoredName::name)
        .distinct()
        .toList();
  }

  /// @param keepsRepeats whether to read the values that JSON loses to a repeated name
  static RuleParser afterReading(String text, boolean legacy, boolean keepsRepeats) {
    RuleParser parser = new RuleParser(legacy);
    var _ = parser.read(text, keepsRepeats);
    return parser;
  }

  List<Rule> rules() {
    return rules;
  }

  List<Written> written() {
    return written;
  }

  List<IgnoredName> ignored() {
    return ignored;
  }

  /// The rule that a top-level name stands for, with an empty name and no access.
  static Optional<Rule> kind(String name) {
    String word = Ascii.lower(name);
    boolean prefix = word.endsWith(PREFIX);
    return Optional.ofNullable(
            Resource.find(prefix ? word.substring(0, word.length() - PREFIX.length()) : word))
        .map(resource -> new Rule(resource, "", prefix, Access.DENY));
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
                + Quoting.hcl(rule.name())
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

  private List<Rule> read(String text) {
    return read(text, false);
  }

  private List<Rule> read(String text, boolean keepsRepeats) {
    remainingNameChars = (long) text.length() + MAX_REPEATED_CHARS;
    SyntaxNode.Fields tree;
    try {
      tree = HclParser.parse(text, MAX_VALUES, keepsRepeats);
    } catch (SyntaxException e) {
      throw new InvalidRules(e.line(), UNREADABLE + e.getMessage());
    }
    for (SyntaxNode.Field entry : tree.entries()) {
      Rule kind = kind(entry.name()).orElse(null);
      if (kind == null
          || kind.resource() == Resource.INTENTION
          || (kind.prefix() && (legacy || !kind.resource().isNamed()))) {
        ignored.add(new IgnoredName(entry, "", KINDS, null));
        continue;
      }
      Resource resource = kind.resource();
      if (resource.isNamed()) {
        readBlocks(resource, Ascii.lower(entry.name()), kind.prefix() || legacy, entry.value());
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
      written.add(new Written(rule, value.line()));
      rules.add(rule);
    }
  }

  private static Access single(Resource resource, SyntaxNode value) {
    if (!(value instanceof SyntaxNode.Text text)) {
      throw unreadable(value, resource.word() + " must be a string: " + levels(resource));
    }
    return access(resource, text.value())
        .orElseThrow(() -> invalid(resource.word(), text, "", resource));
  }

  private static Optional<Access> access(Resource resource, String word) {
    return Access.parse(word).filter(access -> isValid(resource, access));
  }

  private static boolean isValid(Resource resource, Access access) {
    return access != Access.LIST || resource == Resource.KEY;
  }

  /// The levels of access that a rule for the resource may have, as a phrase.
  private static String levels(Resource resource) {
    return Choices.list(
        Stream.of(Access.READ, Access.LIST, Access.WRITE, Access.DENY)
            .filter(access -> isValid(resource, access))
            .map(access -> '"' + access.word() + '"')
            .toList());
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
      default -> throw notABlock(value, word);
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
        readFields(resource, word, prefix, name, settings);
      }
      default -> throw notABlock(value, word);
    }
  }

  private void readFields(
      Resource resource, String word, boolean prefix, String name, SyntaxNode.Fields settings) {
    List<String> fields =
        resource == Resource.SERVICE ? List.of(POLICY, INTENTIONS) : List.of(POLICY);
    int earlier = ignored.size();
    for (SyntaxNode.Field field : settings.entries()) {
      if (!fields.contains(Ascii.lower(field.name()))) {
        ignored.add(
            new IgnoredName(field, word, fields, new Rule(resource, name, prefix, Access.DENY)));
      } else if (field.value() instanceof SyntaxNode.Text(String value, int line)) {
        Resource target = Ascii.same(field.name(), POLICY) ? resource : Resource.INTENTION;
        Access.parse(Ascii.lower(value))
            .ifPresent(it -> written.add(new Written(new Rule(target, name, prefix, it), line)));
      }
    }
    SyntaxNode.Text policy = text(settings, POLICY, resource);
    if (policy == null) {
      throw new InvalidRules(
          settings.line(),
          String.format(
              Locale.ROOT,
              "Invalid %s policy: missing in line %d%s: policy must be %s%s",
              word,
              settings.line(),
              in(word, name),
              levels(resource),
              ignored.size() > earlier ? "; " + ignored.get(earlier).warning().text() : ""));
    }
    Access access =
        access(resource, Ascii.lower(policy.value()))
            .orElseThrow(() -> invalid(word, policy, in(word, name), resource));
    rules.add(new Rule(resource, name, prefix, access));
    if (resource == Resource.SERVICE) {
      rules.add(
          new Rule(Resource.INTENTION, name, prefix, intentions(word, name, settings, access)));
    }
  }

  /// Permission to read a service implies permission to read its intentions.
  private static Access impliedIntentions(Access service) {
    return service == Access.DENY ? Access.DENY : Access.READ;
  }

  private static Access intentions(
      String word, String name, SyntaxNode.Fields settings, Access service) {
    SyntaxNode.Text given = text(settings, INTENTIONS, Resource.INTENTION);
    if (given == null || given.value().isEmpty()) {
      return impliedIntentions(service);
    }
    return access(Resource.INTENTION, Ascii.lower(given.value()))
        .orElseThrow(
            () -> invalid(word + " " + INTENTIONS, given, in(word, name), Resource.INTENTION));
  }

  /// The last text with this name; null if there is none.
  private static SyntaxNode.@Nullable Text text(
      SyntaxNode.Fields settings, String name, Resource resource) {
    SyntaxNode.Text found = null;
    for (SyntaxNode.Field setting : settings.entries()) {
      if (Ascii.same(setting.name(), name)) {
        if (!(setting.value() instanceof SyntaxNode.Text text)) {
          throw unreadable(setting.value(), name + " must be a string: " + levels(resource));
        }
        found = text;
      }
    }
    return found;
  }

  private static ApiException unreadable(SyntaxNode at, String problem) {
    return new InvalidRules(at.line(), UNREADABLE + "line " + at.line() + ": " + problem);
  }

  private static ApiException notABlock(SyntaxNode at, String word) {
    return unreadable(
        at,
        word + " must be a block with a name, such as " + word + " \"web\" { policy = \"read\" }");
  }

  /// Names a rule, because JSON often has all rules in one line.
  private static String in(String word, String name) {
    return " (" + word + " " + IgnoredName.shown(name) + ")";
  }

  /// Programs search for the phrase before the first colon.
  private static ApiException invalid(
      String what, SyntaxNode.Text value, String rule, Resource resource) {
    return new InvalidRules(
        value.line(),
        String.format(
            Locale.ROOT,
            "Invalid %s policy: %s in line %d%s: must be %s",
            what,
            IgnoredName.shown(value.value()),
            value.line(),
            rule,
            levels(resource)));
  }
}
