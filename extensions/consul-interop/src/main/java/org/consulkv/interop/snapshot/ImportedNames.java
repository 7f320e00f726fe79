package org.consulkv.interop.snapshot;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.log.NameValidator;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.session.Session;

/// Reports the names in a snapshot of Consul that are invalid here, and those that are several
/// names there and one [FoldedName] here.
///
/// Threading: confined to one conversion.
final class ImportedNames {
  private final ConversionReport report;

  /// The spelling of each row's key.
  private final Map<Key, List<String>> rows = new HashMap<>();

  /// The spellings in rows and rules, by their folded form.
  private final Map<Resource, NavigableMap<String, SortedSet<String>>> spellings =
      new EnumMap<>(Resource.class);

  private final Set<Rule> grants = new LinkedHashSet<>();

  private record Key(String what, List<FoldedName> parts) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return OrderedKey.compare(this, other);
    }
  }

  ImportedNames(ConversionReport report) {
    this.report = report;
  }

  /// Whether a row can be stored. Otherwise this reports why it is omitted.
  ///
  /// @param what the kind of the row, in the plural
  boolean admit(String what, Object row) {
    List<String> key = key(row);
    Optional<String> problem =
        NameValidator.problem(row).or(() -> reserved(row)).or(() -> collision(what, key));
    if (problem.isPresent()) {
      report.omitProtection(what + " " + quoted(key), problem.get());
      return false;
    }
    switch (row) {
      case Node node -> {
        note(Resource.NODE, node.name());
        note(Resource.AGENT, node.name());
        note(Resource.SESSION, node.name());
      }
      case Service service -> note(Resource.SERVICE, service.name());
      case ConfigEntry entry -> add(entry);
      case PreparedQuery query -> note(Resource.QUERY, query.name());
      default -> {}
    }
    return true;
  }

  /// In Consul it is an ordinary node. Here it would keep the virtual node from being created, and
  /// nothing could update it. Its services and checks are omitted with it.
  private static Optional<String> reserved(Object row) {
    String node =
        switch (row) {
          case Node it -> it.name();
          case Session it -> it.node();
          default -> "";
        };
    return AgentlessNode.hasName(node)
        ? Optional.of(
            "the node name " + AgentlessNode.NAME + " is reserved for agentless instances")
        : Optional.empty();
  }

  /// The names that identify a row; none if its table has another key.
  private static List<String> key(Object row) {
    return switch (row) {
      case Node node -> List.of(node.name());
      case Service service -> List.of(service.node(), service.id());
      case Check check -> List.of(check.node(), check.id());
      case ConfigEntry entry -> List.of(entry.kind(), entry.name());
      case PreparedQuery query -> List.of(query.name());
      case Session session -> List.of(session.id().text());
      default -> List.of();
    };
  }

  private Optional<String> collision(String what, List<String> key) {
    List<String> first =
        rows.computeIfAbsent(new Key(what, key.stream().map(FoldedName::of).toList()), _ -> key);
    return first.equals(key)
        ? Optional.empty()
        : Optional.of("the name is another spelling of " + quoted(first));
  }

  /// Notes the service of an entry, and the sources of its intentions.
  void add(ConfigEntry entry) {
    note(Resource.SERVICE, entry.name());
    entry.data().objects("Sources").forEach(source -> note(Resource.SERVICE, source.text("Name")));
  }

  /// Notes a rule of a policy.
  void add(Rule rule) {
    if (rule.resource().foldsNames() && rule.resource() != Resource.INTENTION) {
      note(rule.resource(), rule.name());
      if (rule.access() != Access.DENY && !rule.name().isEmpty()) {
        grants.add(rule);
      }
    }
  }

  private void note(Resource resource, String name) {
    spellingsOf(resource).computeIfAbsent(FoldedName.fold(name), _ -> new TreeSet<>()).add(name);
  }

  private NavigableMap<String, SortedSet<String>> spellingsOf(Resource resource) {
    return spellings.computeIfAbsent(resource, _ -> new TreeMap<>());
  }

  /// Reports names with several spellings, and rules that grant more than they did in Consul.
  void finish() {
    spellings.forEach((resource, names) ->
        names.values().stream()
            .filter(all -> all.size() > 1)
            .forEach(all ->
                report.omit(
                    "the difference between " + resource.word() + " names",
                    all.stream().map(Quoting::go).collect(Collectors.joining(", "))
                        + " are one name")));
    grants.forEach(this::reportOtherSpelling);
  }

  private void reportOtherSpelling(Rule rule) {
    String start = FoldedName.fold(rule.name());
    for (var name : spellingsOf(rule.resource()).tailMap(start).entrySet()) {
      if (!(rule.prefix() ? name.getKey().startsWith(start) : name.getKey().equals(start))) {
        return;
      }
      Optional<String> other =
          name.getValue().stream().filter(it -> !it.startsWith(rule.name())).findFirst();
      if (other.isPresent()) {
        String block = rule.resource().word() + (rule.prefix() ? "_prefix " : " ");
        report.omitProtection(
            "the case of the rule " + block + Quoting.go(rule.name()),
            "it also applies to " + Quoting.go(other.get()));
        return;
      }
    }
  }

  private static String quoted(List<String> key) {
    return Quoting.go(String.join("/", key));
  }
}
