package org.consulkv.http.ui;

import org.consulkv.base.text.FoldedName;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.request.QueryString;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.catalog.FailureTimes;
import org.consulkv.state.kv.Key;

/// The endpoints with which the built-in web interface browses the catalog and the keys. Consul
/// does not have them.
public final class BrowsingRoutes {
  /// In the worst case, a search costs its length times the length of all values.
  private static final int MAX_SEARCH_CHARS = 256;

  private final ReadHandler reading;
  private final FailureTimes failureTimes;

  public BrowsingRoutes(ReadHandler reading, FailureTimes failureTimes) {
    this.reading = reading;
    this.failureTimes = failureTimes;
  }

  public void addTo(Routes routes) {
    Guard list =
        new Guard(
            Guard.Kind.FILTERED, "", Guard.rule("", BrowsingRoutes::requireList).permission());
    routes.at("/v1/internal/ui/health").onBlockingGet(Guard.FILTERED, this::health);
    routes.at("/v1/internal/ui/folder").onBlockingGet(list, this::folder);
    routes.at("/v1/internal/ui/entries").onBlockingGet(list, this::entries);
  }

  private void health(ApiCall call) {
    answer(call, new HealthSummary.Query(failureTimes));
  }

  private void answer(ApiCall call, CallerView.Source source) {
    reading.answer(call, reading.options(call), CallerView.query(source), ResultFilter.none());
  }

  private void folder(ApiCall call) {
    QueryString query = call.query();
    String offset = query.value("offset").orElse("0");
    if (!offset.matches("[0-9]{1,18}")) {
      throw ApiCall.badRequest("Invalid offset: must be a number that is not negative");
    }
    String search = FoldedName.fold(query.first("search"));
    if (search.length() > MAX_SEARCH_CHARS) {
      throw ApiCall.badRequest("Invalid search: longer than " + MAX_SEARCH_CHARS + " characters");
    }
    var page = new FolderPage(prefix(call), search, query.has("values"), Long.parseLong(offset));
    answer(call, page);
  }

  private void entries(ApiCall call) {
    var batch = new EntryBatch(prefix(call), Key.of(call.query().first("after")));
    answer(call, batch);
  }

  private static Key prefix(ApiCall call) {
    return Key.of(call.query().first("prefix"));
  }

  /// The same rule as for `/v1/kv/:prefix?recurse`: results are filtered, and
  /// `acl.enable_key_list_policy` also requires the permission `list`.
  private static void requireList(ApiCall call) {
    if (call.api().access().isListRestricted()) {
      call.require(Resource.KEY, Access.LIST, prefix(call).text());
    }
  }
}
