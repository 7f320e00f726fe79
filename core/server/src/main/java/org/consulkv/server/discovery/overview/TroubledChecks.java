package org.consulkv.server.discovery.overview;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.discovery.catalog.CatalogRead;
import org.consulkv.server.discovery.catalog.HealthDetails.DetailedCheck;
import org.consulkv.server.discovery.catalog.ReadableResults;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// The checks that fail or are flapping, for `consul health`. The others are only counted.
///
/// @param omitted the number of checks that pass and are not flapping
public record TroubledChecks(List<DetailedCheck> checks, long omitted) {
  public static final JsonMapping<TroubledChecks> JSON =
      JsonMapping.of(TroubledChecks.class)
          .field("Checks", DetailedCheck.JSON.list())
          .field("Omitted");

  /// Considers all checks that the caller may read.
  public record Find() implements CatalogRead<TroubledChecks> {
    @Override
    public Indexed<TroubledChecks> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      Authorizer caller = context.authorizer();
      List<DetailedCheck> troubled = flapping(state, caller);
      long omitted = -troubled.size();
      TreeScan<Check> all = state.everything(CatalogTables.CHECK_ID, context.watches());
      for (Check check = all.next(); check != null; check = all.next()) {
        if (!CatalogPermissions.mayRead(caller, check)) {
          context.reportHidden();
        } else if (check.status().equals(Check.PASSING)) {
          omitted++;
        } else {
          troubled.add(new DetailedCheck(check.withoutSecrets(), CheckHistory.of(state, check)));
        }
      }
      return state.indexed(
          state.lastIndex(CatalogTables.CHECKS), new TroubledChecks(troubled, omitted));
    }

    @Override
    public ResultFilter<TroubledChecks> filter() {
      return ReadableResults.whileReading();
    }
  }

  /// Only those that pass at present.
  private static List<DetailedCheck> flapping(Snapshot state, Authorizer caller) {
    List<DetailedCheck> flapping = new ArrayList<>();
    state
        .rows(CheckHistory.TABLE)
        .forEach(row -> {
          if (row.history().isFlapping()) {
            state
                .first(
                    CatalogTables.CHECK_ID, new NodeScopedId(row.node(), row.id()), WatchSet.NONE)
                .filter(check -> check.status().equals(Check.PASSING))
                .filter(check -> CatalogPermissions.mayRead(caller, check))
                .ifPresent(check ->
                    flapping.add(new DetailedCheck(check.withoutSecrets(), row.history())));
          }
        });
    return flapping;
  }
}
