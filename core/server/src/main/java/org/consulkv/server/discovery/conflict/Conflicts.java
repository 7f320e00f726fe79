package org.consulkv.server.discovery.conflict;

import java.util.List;
import java.util.function.Predicate;
import org.consulkv.server.discovery.conflict.Replacements.Series;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;

/// The conflicts that `consul doctor` reports.
///
/// @param hidden whether there are others, which the caller may not read
public record Conflicts(List<Series> contested, List<Duplicate> duplicates, boolean hidden) {
  private static final int MAX_DUPLICATES = 100;

  public static final JsonMapping<Conflicts> JSON =
      JsonMapping.of(Conflicts.class)
          .field(
              "Contested",
              JsonMapping.of(Series.class)
                  .field("Node", "last.node")
                  .field("ServiceID", "last.id")
                  .field("Address", "last.address")
                  .field("FormerAddress", "last.formerAddress")
                  .field("Count")
                  .list())
          .field(
              "Duplicates",
              JsonMapping.of(Duplicate.class)
                  .field("Service")
                  .field("Address")
                  .field("Nodes")
                  .list())
          .field("Hidden");

  /// Keeps the conflicts for which the caller may read all services and nodes.
  public static final ResultFilter<Conflicts> READABLE =
      ResultFilter.of(Conflicts::readable, Resource.NODE, Resource.SERVICE);

  public Conflicts {
    contested = List.copyOf(contested);
    duplicates = List.copyOf(duplicates);
  }

  /// The conflicts among the local registrations of an agent, for any caller.
  public static Conflicts of(Replacements local) {
    return new Conflicts(local.contested(), List.of(), false);
  }

  private static Conflicts readable(Authorizer caller, Conflicts all) {
    Predicate<String> node = name -> caller.allows(Resource.NODE, Access.READ, name);
    Predicate<String> service = name -> caller.allows(Resource.SERVICE, Access.READ, name);
    List<Series> contested =
        all.contested.stream()
            .filter(it -> node.test(it.last().node()))
            .filter(
                it -> service.test(it.last().service()) && service.test(it.last().formerService()))
            .toList();
    List<Duplicate> duplicates =
        all.duplicates.stream()
            .filter(it -> service.test(it.service()) && it.nodes().stream().allMatch(node))
            .toList();
    return contested.size() == all.contested.size() && duplicates.size() == all.duplicates.size()
        ? all
        : new Conflicts(contested, duplicates, true);
  }

  /// Finds the conflicts in the catalog. Only the leader has seen the replacements, and only those
  /// that it has written itself.
  public record Find() implements Read<Conflicts> {
    /// The doctor asks for it, also during an overload.
    @Override
    public boolean hasPriority(Context context) {
      return true;
    }

    @Override
    public Placement placement() {
      return Placement.LEADER;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_READ;
    }

    @Override
    public Indexed<Conflicts> evaluate(ReadContext context) {
      var found =
          new Conflicts(
              context.capability(CatalogReplacements.class).contested(),
              Duplicate.find(context.snapshot()).stream().limit(MAX_DUPLICATES).toList(),
              false);
      return new Indexed<>(context.snapshot().index(), found);
    }

    @Override
    public ResultFilter<Conflicts> filter() {
      return READABLE;
    }
  }
}
