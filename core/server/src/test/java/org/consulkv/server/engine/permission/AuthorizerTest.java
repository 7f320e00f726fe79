package org.consulkv.server.engine.permission;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.TestServer;
import org.consulkv.server.security.acl.RuleParser;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class AuthorizerTest {

  @Test
  void followsTheExactRuleThenTheLongestPrefixThenTheDefaultPolicy() {
    Authorizer authorizer =
        denying(
            """
            key_prefix "app/" { policy = "read" }
            key_prefix "app/a/" { policy = "deny" }
            key "app/a/b/c" { policy = "write" }
            """);
    assertThat(authorizer.allows(Resource.KEY, Access.READ, "app/a")).isTrue();
    assertThat(authorizer.allows(Resource.KEY, Access.WRITE, "app/a")).isFalse();
    assertThat(authorizer.allows(Resource.KEY, Access.READ, "app/a/b")).isFalse();
    assertThat(authorizer.allows(Resource.KEY, Access.WRITE, "app/a/b/c")).isTrue();
    assertThat(authorizer.allows(Resource.KEY, Access.READ, "app/a/b/cd")).isFalse();
    assertThat(authorizer.allows(Resource.KEY, Access.READ, "other")).isFalse();
    assertThat(authorizer.allows(Resource.KEY, Access.READ, "")).isFalse();
  }

  @Test
  void mergesPoliciesSoThatDenyWinsAndElseTheGreatestAccess() {
    String read = "key_prefix \"a\" { policy = \"read\" }\n";
    String list = "key_prefix \"a\" { policy = \"list\" }\n";
    String write = "key_prefix \"a\" { policy = \"write\" }\n";
    String deny = "key_prefix \"a\" { policy = \"deny\" }\n";
    assertThat(denying(write + read).allows(Resource.KEY, Access.WRITE, "a")).isTrue();
    assertThat(denying(read + list).allows(Resource.KEY, Access.LIST, "a")).isTrue();
    assertThat(denying(read + list + write + deny).allows(Resource.KEY, Access.READ, "a"))
        .isFalse();
    assertThat(denying(deny + write).allows(Resource.KEY, Access.READ, "a")).isFalse();
  }

  @Test
  void appliesARuleToAllSpellingsExceptForKeysAndEvents() {
    for (Resource resource : Stream.of(Resource.values()).filter(Resource::isNamed).toList()) {
      Authorizer authorizer =
          Authorizer.of(
              List.of(
                  Rule.exact(resource, "Disk", Access.DENY),
                  Rule.prefix(resource, "ΟΣ", Access.DENY)),
              true);
      boolean exact = resource == Resource.KEY || resource == Resource.EVENT;

      for (String name : List.of("disk", "DISK", "dıſ\u212A", "ος", "οσα")) {
        assertThat(authorizer.allows(resource, Access.READ, name)).as(name).isEqualTo(exact);
        assertThat(authorizer.allows(resource, Access.READ, Bytes.utf8(name))).isEqualTo(exact);
      }
      assertThat(authorizer.allowsUnder(resource, Access.READ, Bytes.utf8("dI"))).isEqualTo(exact);
    }
  }

  @Test
  void takesTheStricterOfRulesForTwoSpellings() {
    String write = "service \"DB\" { policy = \"write\" } service \"DB\" { policy = \"read\" }";
    Authorizer reads = denying(write + "service \"db\" { policy = \"read\" }");
    Authorizer denies = denying(write + "service \"db\" { policy = \"deny\" }");

    assertThat(denying(write).allows(Resource.SERVICE, Access.WRITE, "db")).isTrue();
    assertThat(reads.allows(Resource.SERVICE, Access.READ, "DB")).isTrue();
    assertThat(reads.allows(Resource.SERVICE, Access.WRITE, "DB")).isFalse();
    assertThat(denies.allows(Resource.SERVICE, Access.READ, "DB")).isFalse();
    assertThat(denies.allowsAny(Resource.INTENTION, Access.READ)).isFalse();
  }

  @Test
  void asksForListSeparatelyFromRead() {
    assertThat(
            denying("key_prefix \"\" { policy = \"read\" }").allows(Resource.KEY, Access.LIST, "a"))
        .isFalse();
    assertThat(
            denying("key_prefix \"\" { policy = \"list\" }").allows(Resource.KEY, Access.READ, "a"))
        .isTrue();
    assertThat(
            denying("key_prefix \"\" { policy = \"write\" }")
                .allows(Resource.KEY, Access.LIST, "a"))
        .isTrue();
  }

  @Test
  void neverAllowsAccessControlByDefault() {
    Authorizer open = Authorizer.of(List.of(), true);
    for (Resource resource : Resource.values()) {
      assertThat(open.allows(resource, Access.WRITE, "x"))
          .as(resource.word())
          .isEqualTo(resource != Resource.ACL);
      assertThat(open.allows(resource, Access.DENY, "x")).as(resource.word()).isFalse();
      assertThat(Authorizer.UNRESTRICTED.allows(resource, Access.WRITE)).isTrue();
      assertThat(Authorizer.of(List.of(), false).allows(resource, Access.READ, "x")).isFalse();
    }
  }

  @Test
  void derivesMeshAndPeeringFromOperatorUnlessTheyHaveRules() {
    assertThat(denying("operator = \"write\"").allows(Resource.MESH, Access.WRITE)).isTrue();
    assertThat(denying("operator = \"read\"").allows(Resource.PEERING, Access.WRITE)).isFalse();
    assertThat(denying("operator = \"write\" mesh = \"deny\"").allows(Resource.MESH, Access.READ))
        .isFalse();
  }

  @Test
  void letsTheReadersOfAServiceReadItsIntentions() {
    Authorizer authorizer =
        denying(
            """
            service "a" { policy = "write" }
            service "b" { policy = "read" intentions = "write" }
            service_prefix "c" { policy = "write" intentions = "deny" }
            service "d" { policy = "deny" }
            """);
    assertThat(authorizer.allows(Resource.INTENTION, Access.READ, "a")).isTrue();
    assertThat(authorizer.allows(Resource.INTENTION, Access.WRITE, "a")).isFalse();
    assertThat(authorizer.allows(Resource.INTENTION, Access.WRITE, "b")).isTrue();
    assertThat(authorizer.allows(Resource.SERVICE, Access.WRITE, "b")).isFalse();
    assertThat(authorizer.allows(Resource.INTENTION, Access.READ, "c1")).isFalse();
    assertThat(authorizer.allows(Resource.INTENTION, Access.READ, "d")).isFalse();
  }

  @Test
  void allowsATreeOnlyIfNothingInItIsForbidden() {
    Authorizer authorizer =
        denying(
            """
            key_prefix "a/" { policy = "write" }
            key "a/secret" { policy = "read" }
            key "b/one" { policy = "write" }
            """);
    assertThat(under(authorizer, "a/x/")).isTrue();
    assertThat(under(authorizer, "a/s")).isFalse();
    assertThat(under(authorizer, "a/secret")).isFalse();
    assertThat(under(authorizer, "a/")).isFalse();
    assertThat(under(authorizer, "b/one")).isFalse();
    assertThat(under(authorizer, "")).isFalse();
    assertThat(under(Authorizer.of(List.of(), true), "")).isTrue();
  }

  @Test
  void equalsOneWithTheSameRulesHoweverTheyAreWritten() {
    Authorizer one = denying("key \"a\" { policy = \"read\" } key \"b\" { policy = \"write\" }");
    Authorizer other =
        denying("{\"key\": {\"b\": {\"policy\": \"write\"}, \"a\": {\"policy\": \"read\"}}}");
    assertThat(one).isEqualTo(other).hasSameHashCodeAs(other);
    assertThat(one).isNotEqualTo(denying("key \"a\" { policy = \"read\" }"));
    assertThat(Authorizer.of(List.of(), true)).isNotEqualTo(Authorizer.of(List.of(), false));
  }

  @Test
  void answersWithoutAllocating() {
    Authorizer authorizer =
        denying("key_prefix \"app/\" { policy = \"read\" } service \"web\" { policy = \"read\" }");
    Bytes key = Bytes.utf8("app/config/name");
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int allowed = 0;
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 10_000; i++) {
      allowed += authorizer.allows(Resource.KEY, Access.READ, key) ? 1 : 0;
      allowed += authorizer.allows(Resource.SERVICE, Access.READ, "web") ? 1 : 0;
    }
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(allowed).isEqualTo(20_000);
    assertThat(allocated).as("bytes for 20,000 answers").isLessThan(20_000);
  }

  @SeededTest(runs = 300)
  void agreesWithAWalkThroughAllRules(Gen gen) {
    List<Rule> rules = gen.list(gen.size(), () -> rule(gen));
    boolean allowByDefault = gen.onceIn(2);
    Authorizer authorizer = Authorizer.of(rules, allowByDefault);
    for (int question = 0; question < 50; question++) {
      Resource resource = gen.oneOf(Resource.KEY, Resource.SERVICE);
      Access asked = gen.oneOf(Access.READ, Access.LIST, Access.WRITE);
      String name = name(gen);
      boolean expected = naive(rules, allowByDefault, resource, asked, name);
      assertThat(authorizer.allows(resource, asked, name)).as(name).isEqualTo(expected);
      assertThat(authorizer.allows(resource, asked, Bytes.utf8(name))).isEqualTo(expected);

      boolean tree = naiveUnder(rules, allowByDefault, resource, asked, name);
      assertThat(authorizer.allowsUnder(resource, asked, Bytes.utf8(name)))
          .as("all under " + name)
          .isEqualTo(tree);
    }
    assertThat(authorizer.allows(Resource.KEY, Access.READ))
        .isEqualTo(authorizer.allowsUnder(Resource.KEY, Access.READ, Bytes.EMPTY));
  }

  @Test
  void allowsAnyOnlyIfARuleOrTheDefaultPolicyGrantsSomeName() {
    Authorizer one = denying("service \"web\" { policy = \"read\" }");
    Authorizer overridden =
        Authorizer.of(List.of(Rule.prefix(Resource.SERVICE, "", Access.DENY)), true);

    assertThat(one.allowsAny(Resource.SERVICE, Access.READ)).isTrue();
    assertThat(one.allowsAny(Resource.SERVICE, Access.WRITE)).isFalse();
    assertThat(one.allowsAny(Resource.NODE, Access.READ)).isFalse();
    assertThat(overridden.allowsAny(Resource.SERVICE, Access.READ)).isFalse();
    assertThat(overridden.allowsAny(Resource.NODE, Access.READ)).isTrue();
  }

  @Test
  void refusesATreeWithAForbiddenSubtree() {
    String write = "key_prefix \"a/\" { policy = \"write\" }";

    assertThat(under(denying(write + "key_prefix \"a/b/\" { policy = \"read\" }"), "a/")).isFalse();
    assertThat(under(denying(write + "key_prefix \"a/b/\" { policy = \"write\" }"), "a/")).isTrue();
  }

  @SeededTest(runs = 50)
  void scansExactlyTheReadableKeys(Gen gen) {
    TestServer node = new TestServer();
    for (int i = 0; i < 60; i++) {
      node.put(gen.oneOf("a", "b") + gen.text("ab", 3), "");
    }
    List<KvEntry> all = node.store.snapshot().rows(KvTable.TABLE).toList();
    for (int round = 0; round < 20; round++) {
      Authorizer authorizer =
          Authorizer.of(
              gen.list(
                  6,
                  () ->
                      new Rule(
                          Resource.KEY,
                          gen.text("ab", 3),
                          gen.onceIn(2),
                          gen.oneOf(Access.DENY, Access.READ))),
              gen.onceIn(2));
      TreeScan<KvEntry> scan = node.store.snapshot().rows(KvTable.TABLE);

      assertThat(
              Stream.generate(() -> Optional.ofNullable(authorizer.nextReadable(scan)))
                  .takeWhile(Optional::isPresent)
                  .map(Optional::orElseThrow)
                  .toList())
          .as("%s", authorizer.rules())
          .isEqualTo(
              all.stream()
                  .filter(
                      entry -> authorizer.allows(Resource.KEY, Access.READ, entry.key().encoded()))
                  .toList());
    }
  }

  @Test
  void hasADigestThatChangesExactlyWithThePermissionsForKeys() {
    String read = "key \"a\" { policy = \"read\" }";

    assertThat(denying(read + " operator = \"write\"").keyRulesDigest())
        .isEqualTo(denying(read).keyRulesDigest());
    assertThat(
            List.of(
                denying(""),
                denying(read),
                denying(read.replace("read", "deny")),
                denying(read.replace("key", "key_prefix")),
                denying(read.replace("\"a\"", "\"b\"")),
                Authorizer.of(RuleParser.parse(read), true)))
        .map(Authorizer::keyRulesDigest)
        .doesNotHaveDuplicates();
  }

  /// `Aa` and `BB` have the same hash code.
  @Test
  void keepsRulesApartWhoseNamesHaveEqualHashCodes() {
    Rule granted = Rule.exact(Resource.KEY, "Aa", Access.WRITE);
    Rule other = Rule.exact(Resource.KEY, "BB", Access.READ);
    Authorizer both = Authorizer.of(List.of(granted, other), false);

    assertThat(both.allows(Resource.KEY, Access.WRITE, "BB")).isFalse();
    assertThat(both.allows(Resource.KEY, Access.READ, "BB")).isTrue();
    assertThat(Authorizer.of(List.of(granted), false))
        .isNotEqualTo(Authorizer.of(List.of(Rule.exact(Resource.KEY, "BB", Access.WRITE)), false));
  }

  private static Rule rule(Gen gen) {
    return new Rule(
        gen.oneOf(Resource.KEY, Resource.SERVICE),
        name(gen),
        gen.onceIn(2),
        gen.oneOf(Access.values()));
  }

  private static String name(Gen gen) {
    return gen.text("ab/é\uffff", 5);
  }

  private static boolean naive(
      List<Rule> rules, boolean allowByDefault, Resource resource, Access asked, String name) {
    List<Rule> own = rules.stream().filter(rule -> rule.resource() == resource).toList();
    Optional<List<Access>> decisive =
        Stream.concat(
                Stream.of(
                    own.stream()
                        .filter(rule -> !rule.prefix() && rule.name().equals(name))
                        .toList()),
                own.stream()
                    .filter(rule -> rule.prefix() && name.startsWith(rule.name()))
                    .map(Rule::name)
                    .distinct()
                    .sorted(Comparator.comparingInt(String::length).reversed())
                    .map(prefix ->
                        own.stream()
                            .filter(rule -> rule.prefix() && rule.name().equals(prefix))
                            .toList()))
            .filter(level -> !level.isEmpty())
            .findFirst()
            .map(level -> level.stream().map(Rule::access).toList());
    return decisive
        .map(level ->
            !level.contains(Access.DENY)
                && level.stream().anyMatch(access -> access.compareTo(asked) >= 0))
        .orElse(allowByDefault);
  }

  /// Asks about the names where the answer can change: those of rules, and one without a rule of
  /// its own behind each of them.
  private static boolean naiveUnder(
      List<Rule> rules, boolean allowByDefault, Resource resource, Access asked, String prefix) {
    return Stream.concat(Stream.of(prefix), rules.stream().map(Rule::name))
        .filter(name -> name.startsWith(prefix))
        .flatMap(name -> Stream.of(name, name + "#"))
        .allMatch(name -> naive(rules, allowByDefault, resource, asked, name));
  }

  private static boolean under(Authorizer authorizer, String prefix) {
    return authorizer.allowsUnder(Resource.KEY, Access.WRITE, Bytes.utf8(prefix));
  }

  private static Authorizer denying(String rules) {
    return Authorizer.of(RuleParser.parse(rules), false);
  }
}
