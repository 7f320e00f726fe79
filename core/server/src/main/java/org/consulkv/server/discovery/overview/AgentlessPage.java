package org.consulkv.server.discovery.overview;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.discovery.agentless.AgentlessOperations;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.discovery.catalog.CatalogRead;
import org.consulkv.server.discovery.catalog.CheckSecrets;
import org.consulkv.server.discovery.catalog.HealthDetails.DetailedHealth;
import org.consulkv.server.discovery.catalog.ReadableResults;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Index;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// Reads one page of the agentless instances, which may be too many for a browser. Those with
/// failing checks come first, the critical ones before the others.
///
/// @param search a part of the ID, the name, the address or a tag, in any case; empty for all
/// @param onlyUnchecked whether to leave out the instances that have a health check
public record AgentlessPage(String search, boolean onlyUnchecked, long offset)
    implements CatalogRead<AgentlessPage.Rows> {
  static final int ROWS = 100;
  private static final int MAX_SEARCH_CHARS = 256;

  /// Searching so many characters takes as long as visiting a row.
  private static final int CHARS_PER_ROW = 128;

  /// @param exists whether there is a virtual node that the caller may read
  /// @param total the number of rows on all pages
  /// @param instances the number of readable instances, regardless of the search
  /// @param failing how many of those have a check that is not passing
  public record Rows(
      boolean exists, List<DetailedHealth> rows, long total, long instances, long failing) {
    public static final JsonMapping<Rows> JSON =
        JsonMapping.of(Rows.class)
            .field("Exists")
            .field("Rows", DetailedHealth.JSON.list())
            .field("Total")
            .field("Instances")
            .field("Failing");
  }

  public AgentlessPage {
    search = FoldedName.fold(search);
  }

  @Override
  public void validate() {
    if (search.length() > MAX_SEARCH_CHARS) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "Invalid search: longer than " + MAX_SEARCH_CHARS + " characters");
    }
  }

  @Override
  public Indexed<Rows> evaluate(ReadContext context) {
    if (context.isRestricted()) {
      context.reportHidden();
    }
    return new Indexed<>(
        OverviewReads.index(context), read(context.snapshot(), context.authorizer()));
  }

  @Override
  public ResultFilter<Rows> filter() {
    return ReadableResults.whileReading();
  }

  Rows read(Snapshot state, Authorizer caller) {
    Optional<Node> node =
        state
            .first(CatalogTables.NODE_NAME, AgentlessNode.NAME, WatchSet.NONE)
            .filter(
                it -> AgentlessNode.is(state, it.name()) && CatalogPermissions.mayRead(caller, it));
    if (node.isEmpty()) {
      return new Rows(false, List.of(), 0, 0, 0);
    }
    Map<String, Boolean> isCritical = new TreeMap<>(FoldedName.ORDER);
    for (Check check : CatalogQueries.failingChecks(state)) {
      if (AgentlessNode.hasName(check.node()) && CatalogPermissions.mayRead(caller, check)) {
        boolean critical =
            check.status().equals(Check.CRITICAL) && !Check.isMaintenance(check.id());
        isCritical.merge(check.serviceId(), critical, Boolean::logicalOr);
      }
    }
    List<Service> critical = new ArrayList<>();
    List<Service> troubled = new ArrayList<>();
    List<Service> passing = new ArrayList<>();
    long instances = 0;
    var all =
        state.prefix(CatalogTables.SERVICE_ID, Index.nameKey(AgentlessNode.NAME), WatchSet.NONE);
    for (Service instance = all.next(); instance != null; instance = all.next()) {
      if (CatalogPermissions.mayRead(caller, instance)) {
        instances++;
        if (matches(state, instance)
            && (!onlyUnchecked
                || AgentlessOperations.Instance.lacksCheck(checksOf(state, instance)))) {
          Boolean failure = isCritical.get(instance.id());
          (failure == null ? passing : failure ? critical : troubled).add(instance);
        }
      }
    }
    List<Health> page =
        Stream.of(critical, troubled, passing)
            .flatMap(List::stream)
            .skip(offset)
            .limit(ROWS)
            .map(instance -> new Health(node.get(), instance, checksOf(state, instance)))
            .toList();
    long total = (long) critical.size() + troubled.size() + passing.size();
    return new Rows(
        true,
        DetailedHealth.of(state, CheckSecrets.instances(CheckSecrets.READER, page)),
        total,
        instances,
        isCritical.size());
  }

  private boolean matches(Snapshot state, Service instance) {
    if (search.isEmpty()) {
      return true;
    }
    List<String> tags = instance.tags();
    return Stream.concat(
            Stream.of(instance.id(), instance.name(), instance.address()),
            tags == null ? Stream.empty() : tags.stream())
        .anyMatch(text -> contains(state, text));
  }

  private boolean contains(Snapshot state, String text) {
    state.visit(text.length() / CHARS_PER_ROW);
    return FoldedName.fold(text).contains(search);
  }

  private static List<Check> checksOf(Snapshot state, Service instance) {
    return state
        .all(CatalogTables.CHECK_NODE_SERVICE, AgentlessNode.scoped(instance.id()), WatchSet.NONE)
        .toList();
  }
}
