package org.consulkv.http.kv;

import java.util.OptionalLong;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.keyvalue.kv.KvSync;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvOutcome;

/// `/v1/kv-sync/:prefix`. The body is streamed, so agents that forward it do not hold it.
///
/// @param maxValueBytes `limits.kv_max_value_size`
record KvSyncRoutes(long maxValueBytes) {
  private static final JsonMapping<KvOutcome.Synced> SYNCED =
      JsonMapping.of(KvOutcome.Synced.class).field("Index").field("Written").field("Deleted");

  void addTo(Routes routes) {
    routes
        .at("/v1/kv-sync/")
        .on("PUT", Guard.of("key:write", _ -> KvSync.ANY_KEY), this::sync)
        .with(Route.Trait.STREAMS_BODY, Route.Trait.REFUSES_NAMESPACES);
  }

  private static OptionalLong cas(QueryString query) {
    try {
      return query.has("cas")
          ? OptionalLong.of(Long.parseUnsignedLong(query.first("cas")))
          : OptionalLong.empty();
    } catch (NumberFormatException _) {
      throw ApiRequest.badRequest("cas must be the X-Consul-Index of a list of the prefix");
    }
  }

  private void sync(ApiRequest request) {
    QueryString query = request.query();
    KvRoutes.refuseUnsupported(query, "ttl", "flags", "acquire", "release", "passing");
    KvRoutes.refuseBinding(query);
    OptionalLong cas = cas(query);
    request.api().routing().require(request);
    request.respond(
        new KvSync(
            request.capabilities().syncs(),
            new Key(request.rest()),
            cas,
            query.first("message"),
            request.exchange().bodyStream(),
            maxValueBytes),
        SYNCED);
  }
}
