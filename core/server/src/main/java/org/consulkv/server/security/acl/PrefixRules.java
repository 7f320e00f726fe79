package org.consulkv.server.security.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.pki.Blake2b;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;

/// The permissions of a token as Consul had them before 1.4, when every rule was for a prefix. A
/// client agent of Consul 1.7 to 1.10 asks for these until it has seen the servers in its pool.
///
/// A rule for one name becomes a rule for that prefix, and one for each byte that can follow, which
/// restores what the longer names had. Beyond [#MAX_EXACT_RULES] the token loses permissions: a
/// rule that grants is omitted, and one that restricts applies to the whole prefix.
public final class PrefixRules {
  private static final int MAX_EXACT_RULES = 16;

  private PrefixRules() {}

  /// Returns the fields of the reply to `ACL.GetPolicy`, with names in Base64. It has rules only
  /// for the resources on which an agent decides by itself.
  ///
  /// @param ttl for which the agent may keep the result
  public record Get(Duration ttl) implements Action<Map<String, Object>> {
    @Override
    public Placement placement() {
      return Placement.HEALTHY_SERVER;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<Map<String, Object>> run(Context context) {
      Authorizer caller = context.caller().authorizer();
      // The work grows with the number of rules.
      return CompletableFuture.supplyAsync(() -> reply(caller, ttl), context.mayBlock());
    }
  }

  private static Map<String, Object> reply(Authorizer caller, Duration ttl) {
    Map<String, Object> policy = new TreeMap<>();
    policy.put("Agents", list(caller, Resource.AGENT, "Node"));
    policy.put("Events", list(caller, Resource.EVENT, "Event"));
    policy.put("Nodes", list(caller, Resource.NODE, "Name"));
    policy.put("Services", list(caller, Resource.SERVICE, "Name"));
    Map.of(Resource.ACL, "ACL", Resource.KEYRING, "Keyring", Resource.OPERATOR, "Operator")
        .forEach((resource, field) ->
            rules(caller, resource).forEach(rule -> policy.put(field, rule.access().word())));
    String parent = caller.allowsByDefault() ? "allow" : "deny";
    String id = HexFormat.of().formatHex(Blake2b.digest(policy.toString().getBytes(UTF_8)));
    policy.put("ID", id);
    return Map.of(
        "Parent", parent, "ETag", parent + ":" + id, "TTL", ttl.toNanos(), "Policy", policy);
  }

  private static List<Map<String, String>> list(
      Authorizer caller, Resource resource, String field) {
    Base64.Encoder base64 = Base64.getEncoder();
    return prefixes(rules(caller, resource).toList(), caller.allowsByDefault()).entrySet().stream()
        .<Map<String, String>>map(rule ->
            new TreeMap<>(
                Map.of(
                    field,
                    base64.encodeToString(rule.getKey().getBytes(ISO_8859_1)),
                    "Policy",
                    rule.getValue().word())))
        .toList();
  }

  private static Stream<Rule> rules(Authorizer caller, Resource resource) {
    return caller.rules().stream().filter(rule -> rule.resource() == resource).sorted();
  }

  /// @param rules merged rules for one resource
  /// @return by prefix, with one character for each byte of its UTF-8
  static SortedMap<String, Access> prefixes(List<Rule> rules, boolean allowByDefault) {
    NavigableMap<String, Access> given = new TreeMap<>();
    rules.stream().filter(Rule::prefix).forEach(rule -> given.put(bytes(rule), rule.access()));
    SortedMap<String, Access> all = new TreeMap<>(given);
    int expanded = 0;
    // A name precedes its continuations, so their own rules replace what it has restored.
    for (Rule rule :
        rules.stream()
            .filter(it -> !it.prefix())
            .sorted(Comparator.comparing(PrefixRules::bytes))
            .toList()) {
      String name = bytes(rule);
      Access inherited =
          longestMatch(given, name).orElse(allowByDefault ? Access.WRITE : Access.DENY);
      if (rule.access() != inherited && expanded++ < MAX_EXACT_RULES) {
        all.put(name, rule.access());
        for (char next = 0; next <= 0xff; next++) {
          all.putIfAbsent(name + next, inherited);
        }
      } else if (rule.access().compareTo(inherited) < 0) {
        all.put(name, rule.access());
      }
    }
    return all;
  }

  private static Optional<Access> longestMatch(NavigableMap<String, Access> given, String name) {
    String rest = name;
    for (var floor = given.floorEntry(rest); floor != null; floor = given.floorEntry(rest)) {
      if (rest.startsWith(floor.getKey())) {
        return Optional.of(floor.getValue());
      }
      rest = rest.substring(0, Arrays.mismatch(rest.toCharArray(), floor.getKey().toCharArray()));
    }
    return Optional.empty();
  }

  private static String bytes(Rule rule) {
    return new String(rule.name().getBytes(UTF_8), ISO_8859_1);
  }
}
