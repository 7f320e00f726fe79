package org.consulkv.server.cluster.activity;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.Index;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.Subject;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The rows that a reader asks for. A row must meet all conditions.
///
/// The health of an instance depends on its node, and that of a key on the checks that it names. So
/// a selection by service or key includes the rows about these, as they are connected now. A
/// service also includes the rows of a node from before its last instance there was removed.
///
/// @param service empty for any
/// @param node empty for any
/// @param keyPrefix null for any row; the empty prefix selects those that concern any key
/// @param sinceMillis the earliest time, since 1970
/// @param untilMillis the latest time
/// @param failuresAndRecoveries whether to select only failures and their [Recoveries]
public record ActivitySelection(
    String service,
    String node,
    @Nullable Key keyPrefix,
    long sinceMillis,
    long untilMillis,
    boolean failuresAndRecoveries,
    Filter<Activity> filter) {
  /// Whether the reader has given the whole name of the row's key.
  boolean names(Activity row) {
    return keyPrefix != null && keyPrefix.encoded().equals(row.transition().subject().key());
  }

  /// Returns the test for one evaluation, and for one thread. It takes rows in order.
  Predicate<Activity> in(ReadContext context) {
    return new Test(context);
  }

  /// Threading: confined to one thread.
  private final class Test implements Predicate<Activity> {
    private final ReadContext context;
    private final Recoveries recoveries;
    private final Predicate<Activity> matches;

    /// By node, whether it has an instance of the service.
    private final Map<FoldedName, Boolean> hosts = new HashMap<>();

    /// By node, the index of its last row about the service. Null until it is needed.
    private @Nullable Map<FoldedName, Long> lastIndexes;

    /// The node and id of the checks on which the keys depend, and their nodes with the empty id.
    /// Null until they are needed.
    private @Nullable Set<OrderedKey> dependencies;

    Test(ReadContext context) {
      this.context = context;
      matches = filter.withTimeLimit(context.clock());
      recoveries = new Recoveries(context.snapshot());
    }

    @Override
    public boolean test(Activity row) {
      Subject subject = row.transition().subject();
      return row.timeMillis() >= sinceMillis
          && row.timeMillis() <= untilMillis
          && (node.isEmpty() || FoldedName.same(node, subject.node()))
          && (service.isEmpty() || concernsService(row))
          && (keyPrefix == null || concernsKeys(subject, keyPrefix))
          && matches.test(row)
          && (!failuresAndRecoveries || row.transition().isFailure() || recoveries.contains(row));
    }

    /// The virtual node has no health of its own, and may have very many instances.
    private boolean concernsService(Activity row) {
      Subject subject = row.transition().subject();
      if (!isOfNode(subject)) {
        return FoldedName.same(service, subject.service());
      }
      FoldedName host = FoldedName.of(subject.node());
      return context.authorizer().allows(Resource.SERVICE, Access.READ, service)
          && !AgentlessNode.hasName(subject.node())
          && (hosts.computeIfAbsent(host, _ -> hasInstance(subject.node()))
              || row.index() <= lastIndexes().getOrDefault(host, -1L));
    }

    /// Reads the whole log, because the removal may be outside the range that is selected.
    private Map<FoldedName, Long> lastIndexes() {
      if (lastIndexes == null) {
        lastIndexes = new HashMap<>();
        for (var rows = Activity.after(context.snapshot(), 0, WatchSet.NONE); rows.hasNext(); ) {
          Activity row = rows.next();
          Subject subject = row.transition().subject();
          if (FoldedName.same(service, subject.service())) {
            lastIndexes.put(FoldedName.of(subject.node()), row.index());
          }
        }
      }
      return lastIndexes;
    }

    private boolean hasInstance(String host) {
      return context
          .snapshot()
          .prefix(CatalogTables.SERVICE_ID, Index.nameKey(host), WatchSet.NONE)
          .stream()
          .anyMatch(instance -> FoldedName.same(service, instance.name()));
    }

    private boolean concernsKeys(Subject subject, Key prefix) {
      return switch (subject.kind()) {
        case KEY, LOCK -> subject.key().startsWith(prefix.encoded());
        case REFUSAL ->
            subject.key().startsWith(prefix.encoded())
                || prefix.encoded().startsWith(subject.key());
        case CHECK, MAINTENANCE, NODE ->
            dependencies(prefix)
                .contains(name(subject.node(), isOfNode(subject) ? "" : subject.checkId()));
        case INSTANCE, LEADER, VOTERS, RESTORE, OVERLOAD, STORAGE -> false;
      };
    }

    private Set<OrderedKey> dependencies(Key prefix) {
      if (dependencies == null) {
        dependencies = new HashSet<>();
        TreeScan<BoundKey> keys =
            context.snapshot().prefix(BindingTables.ID, prefix.encoded(), WatchSet.NONE);
        for (BoundKey key;
            (key = context.authorizer().nextAllowed(keys, BoundKey::key, Access.READ)) != null; ) {
          add(key.binding(), dependencies);
        }
      }
      return dependencies;
    }

    private static void add(Binding binding, Set<OrderedKey> names) {
      for (Binding.CheckRef check : binding.checks()) {
        names.add(name(check.node(), check.id()));
        names.add(name(check.node(), ""));
      }
      Binding.OwnCheck own = binding.own();
      if (own != null && own.dependsOnNode()) {
        names.add(name(own.node(), ""));
      }
    }

    private static OrderedKey name(String host, String checkId) {
      return OrderedKey.of(FoldedName.of(host), FoldedName.of(checkId));
    }

    /// Whether the subject is a node, or its own check or maintenance mode.
    private static boolean isOfNode(Subject subject) {
      return switch (subject.kind()) {
        case CHECK, MAINTENANCE, NODE -> subject.serviceId().isEmpty();
        case INSTANCE, KEY, LOCK, LEADER, VOTERS, RESTORE, OVERLOAD, REFUSAL, STORAGE -> false;
      };
    }
  }
}
