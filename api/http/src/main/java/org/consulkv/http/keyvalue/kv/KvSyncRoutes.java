package org.consulkv.http.keyvalue.kv;

import java.util.OptionalLong;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.SafetySnapshotHeader;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.keyvalue.kv.KvSync;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.SyncCommand;

/// `/v1/kv-sync/:prefix`. The body is streamed, so agents that forward it do not hold it.
///
/// @param maxValueBytes `limits.kv_max_value_size`
record KvSyncRoutes(long maxValueBytes) {
  private static final JsonMapping<KvOutcome.Synced> SYNCED =
      JsonMapping.of(KvOutcome.Synced.class).field("Index").field("Written").field("Deleted");

  void addTo(Routes routes) {
    routes
        .at("/v1/kv-sync/{key}")
        .with(Route.Trait.NOT_IN_CONSUL)
        .on("PUT", RouteGuard.of("key:write", _ -> KvSync.ANY_KEY), this::sync)
        .describe("syncKeys", "Write and delete keys below a prefix atomically", ApiType.KV_SYNCED)
        .takes(
            Parameter.CAS_SYNC,
            Parameter.SOURCE_SYNC,
            Parameter.SOURCE_CAS,
            Parameter.MESSAGE,
            Parameter.BREAK_LOCKS,
            Parameter.REQUIRE_UNDO)
        .documentsHeader(SafetySnapshotHeader.NAME)
        .documentsBody(ApiType.KV_SYNC)
        .with(Route.Trait.STREAMS_BODY, Route.Trait.REFUSES_NAMESPACES);
  }

  private static OptionalLong cas(QueryString query, Parameter name) {
    try {
      return query.has(name)
          ? OptionalLong.of(Long.parseUnsignedLong(query.first(name)))
          : OptionalLong.empty();
    } catch (NumberFormatException _) {
      throw ApiRequest.badRequest(
          name.key() + " must be the X-Consul-Index of a list of the prefix");
    }
  }

  private void sync(ApiRequest request) {
    QueryString query = request.query();
    OptionalLong cas = cas(query, Parameter.CAS_SYNC);
    OptionalLong sourceCas = cas(query, Parameter.SOURCE_CAS);
    String source = query.first(Parameter.SOURCE_SYNC);
    if (query.has(Parameter.SOURCE_SYNC) != sourceCas.isPresent()
        || (sourceCas.isPresent() && source.isEmpty())) {
      throw ApiRequest.badRequest("Give a prefix in source together with source-cas, or neither");
    }

    request.run(
        new KvSync(
            new Key(request.rest()),
            cas,
            query.first(Parameter.MESSAGE),
            request.exchange().bodyStream(),
            maxValueBytes,
            query.isOn(Parameter.BREAK_LOCKS),
            query.isOn(Parameter.REQUIRE_UNDO),
            sourceCas.isEmpty()
                ? null
                : new SyncCommand.Source(Key.of(source), sourceCas.getAsLong())),
        done ->
            request
                .responder()
                .json(
                    SafetySnapshotHeader.add(request.reply(200), done.snapshot()),
                    json -> SYNCED.write(json, done.result())));
  }
}
