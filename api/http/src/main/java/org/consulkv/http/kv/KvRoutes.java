package org.consulkv.http.kv;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.http.ApiCall;
import org.consulkv.http.Headers;
import org.consulkv.http.RequestRouting;
import org.consulkv.http.Route;
import org.consulkv.http.Routes;
import org.consulkv.http.access.Permission;
import org.consulkv.http.access.ResultFilter;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.stream.ChangeFeeds;
import org.consulkv.ports.Bytes;
import org.consulkv.server.Server;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.kv.KvWrites;
import org.consulkv.server.log.Timeline;
import org.consulkv.server.text.GoNumberParser;
import org.consulkv.state.Snapshot;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvOutcome;

/// `/v1/kv/:key`, and the extensions `/v1/kv-renew`, `/v1/kv-history`, `/v1/kv-rollback` and
/// `/v1/kv-purge`.
public final class KvRoutes {
  private static final ResultFilter<List<KvEntry>> ENTRIES =
      ResultFilter.each(
          (caller, entry) -> caller.allows(Resource.KEY, Access.READ, entry.key().encoded()),
          Resource.KEY);

  private final ReadHandler reading;
  private final KvWrites writes;
  private final ChangeFeeds changes;
  private final RequestRouting routing;
  private final Function<Snapshot, Timeline> timelines;

  public KvRoutes(ReadHandler reading, Server server, RequestRouting routing) {
    changes = new ChangeFeeds(reading, routing, server);
    timelines = server::timeline;
    this.reading = reading;
    writes = server.kv();
    this.routing = routing;
  }

  /// @param maxValueBytes `limits.kv_max_value_size`
  public void addTo(Routes routes, long maxValueBytes) {
    routes
        .preferred("/v1/kv/")
        .on("GET", Permission.rule("key:read", KvRoutes::requireRead), this::get)
        .on("PUT", Permission.rule("key:write", KvRoutes::requireWrite), this::put, maxValueBytes)
        .on("DELETE", Permission.rule("key:write", KvRoutes::requireDelete), this::delete)
        .with(Route.Trait.BLOCKING, Route.Trait.REFUSES_NAMESPACES);
    routes
        .at("/v1/kv-renew/")
        .on("PUT", Permission.rule("key:write", KvRoutes::requireWrite), this::renew)
        .with(Route.Trait.REFUSES_NAMESPACES);
    routes
        .at("/v1/kv-history/")
        .on(
            "GET",
            Permission.rule("key:read", call -> requireKey(call, Access.READ)),
            this::history)
        .with(Route.Trait.BLOCKING, Route.Trait.REFUSES_NAMESPACES);
    routes
        .at("/v1/kv-rollback/")
        .on("PUT", Permission.rule("key:write", KvRoutes::requireDelete), this::rollback)
        .with(Route.Trait.REFUSES_NAMESPACES);
    routes
        .at("/v1/kv-purge/")
        .on(
            "PUT",
            Permission.rule("key:write and operator:write", KvRoutes::requirePurge),
            this::purge)
        .with(Route.Trait.REFUSES_NAMESPACES);
  }

  /// Results of `?recurse` and `?keys` are filtered. With `acl.enable_key_list_policy`, they also
  /// require the permission `list` for the prefix.
  private static void requireRead(ApiCall call) {
    if (!call.query().has("keys") && !call.query().has("recurse")) {
      requireKey(call, Access.READ);
    } else if (call.api().access().isListRestricted()) {
      require(call.caller().allows(Resource.KEY, Access.LIST, call.rest()));
    }
  }

  private static void requireWrite(ApiCall call) {
    requireKey(call, Access.WRITE);
  }

  private static void requirePurge(ApiCall call) {
    requireWrite(call);
    if (!call.caller().allows(Resource.OPERATOR, Access.WRITE)) {
      throw new ApiException(
          ErrorKind.FORBIDDEN, ApiCall.PERMISSION_DENIED + ": Missing operator:write permissions");
    }
  }

  private static void requireDelete(ApiCall call) {
    if (call.query().has("recurse")) {
      require(call.caller().allowsUnder(Resource.KEY, Access.WRITE, call.rest()));
    } else {
      requireKey(call, Access.WRITE);
    }
  }

  /// Requires permission for the key. An empty key is allowed here and refused later, so that every
  /// caller gets the same error.
  private static void requireKey(ApiCall call, Access access) {
    require(call.rest().isEmpty() || call.caller().allows(Resource.KEY, access, call.rest()));
  }

  private static void require(boolean allowed) {
    if (!allowed) {
      throw new ApiException(ErrorKind.FORBIDDEN, ApiCall.PERMISSION_DENIED);
    }
  }

  private void get(ApiCall call) {
    ReadOptions options = reading.options(call);
    Key key = new Key(call.rest());
    QueryString query = call.query();
    boolean pretty = call.pretty();
    if (query.isEmpty()) {
      reading.answer(
          call, options, new KvReads.One(required(key), false, pretty), ResultFilter.none());
    } else if (ChangeFeeds.isPoll(call)) {
      changes.answer(call, options);
    } else if ((query.has("keys") || query.has("recurse")) && KvListOptions.areUsedBy(query)) {
      KvListOptions list = KvListOptions.parse(key, query, separator(query));
      reading.answer(
          call,
          options,
          new KvListQuery(list, pretty, call.caller(), timelines),
          ResultFilter.none());
    } else if (query.has("keys")) {
      reading.answer(
          call,
          options,
          new KvReads.Keys(key, separator(query), pretty, call.caller()),
          ResultFilter.none());
    } else if (query.has("recurse")) {
      reading.answer(call, options, new KvReads.Recurse(key, pretty), ENTRIES);
    } else if (query.has("details")) {
      refuseConflict(query, "details", "raw", "at");
      reading.answer(
          call, options, new KvReads.Detailed(required(key), pretty), ResultFilter.none());
    } else if (query.has("at")) {
      var past =
          new KvReads.Past(required(key), KvParameters.point(query), query.has("raw"), pretty);
      reading.answer(call, options, past, ResultFilter.none());
    } else {
      boolean raw = query.has("raw");
      reading.answer(
          call, options, new KvReads.One(required(key), raw, pretty), ResultFilter.none());
    }
  }

  /// Reads `?separator`. Old clients send the misspelled `?seperator`.
  private static Optional<Bytes> separator(QueryString query) {
    String separator = query.first("separator");
    if (separator.isEmpty()) {
      separator = query.first("seperator");
    }
    return separator.isEmpty() ? Optional.empty() : Optional.of(Bytes.utf8(separator));
  }

  private static Key required(Key key) {
    if (key.encoded().isEmpty()) {
      throw ApiCall.badRequest("Missing key name");
    }
    return key;
  }

  private void put(ApiCall call) {
    QueryString query = call.query();
    checkReadParameters(call);
    Key key = required(new Key(call.rest()));
    refuseConflict(query, "cas", "acquire", "release");
    long flags =
        query.value("flags").map(text -> GoNumberParser.unsigned("flags", text)).orElse(0L);
    Optional<Long> cas = query.value("cas").map(text -> GoNumberParser.unsigned("cas", text));
    Duration ttl = KvParameters.ttl(query);
    Bytes value = Bytes.owning(call.rawBody("kv_max_value_size"));
    routing.require(call);
    KvCommand.ValueWrite write;
    if (cas.isPresent()) {
      write = new KvCommand.CompareAndSet(key, value, flags, cas.get());
    } else if (query.has("acquire")) {
      write = new KvCommand.Lock(key, value, flags, query.first("acquire"));
    } else if (query.has("release")) {
      write = new KvCommand.Unlock(key, value, flags, query.first("release"));
    } else {
      write = new KvCommand.Set(key, value, flags);
    }
    if (ttl.isZero() && !query.has("details")) {
      answer(call, writesOf(call).write(write));
    } else {
      call.follow(writesOf(call).write(write, ttl), outcome -> answerWithFence(call, outcome));
    }
  }

  private static void answerWithFence(ApiCall call, KvOutcome outcome) {
    Response reply = call.reply(200);
    if (outcome instanceof KvOutcome.Acquired(long fence)) {
      reply.header(Headers.FENCE, fence);
    }
    call.json(reply, json -> json.writeBoolean(!(outcome instanceof KvOutcome.Refused)));
  }

  private KvWrites writesOf(ApiCall call) {
    return call.api().access().isEnabled() ? writes.by(call::accessor) : writes;
  }

  private void renew(ApiCall call) {
    Key key = required(new Key(call.rest()));
    refuseUnsupported(call.query(), "cas", "acquire", "release", "recurse");
    Duration ttl = KvParameters.ttl(call.query());
    routing.require(call);
    answer(call, writes.renew(key, ttl));
  }

  private void history(ApiCall call) {
    Key key = required(new Key(call.rest()));
    refuseUnsupported(call.query(), "recurse", "at", "filter");
    int limit = KvParameters.positive(call.query(), "limit", Integer.MAX_VALUE);
    reading.answer(
        call,
        reading.options(call),
        new KvReads.Versions(key, limit, call.pretty()),
        ResultFilter.none());
  }

  private void rollback(ApiCall call) {
    boolean recurse = call.query().has("recurse");
    Key key = recurse ? new Key(call.rest()) : required(new Key(call.rest()));
    refuseUnsupported(call.query(), "cas", "filter", "depth", "limit", "cursor", "count");
    HistoryPoint point = KvParameters.point(call.query());
    routing.require(call);
    call.follow(
        writesOf(call).rollback(key, recurse, point),
        restored ->
            call.json(json -> {
              json.writeStartObject();
              json.writeNumberField("Written", restored.written());
              json.writeNumberField("Deleted", restored.deleted());
              json.writeEndObject();
            }));
  }

  private void purge(ApiCall call) {
    Key key = required(new Key(call.rest()));
    refuseUnsupported(call.query(), "recurse", "cas", "at", "limit", "filter");
    routing.require(call);
    answer(call, writesOf(call).purge(key));
  }

  /// Refuses parameters of other requests from which a client could expect another effect.
  private static void refuseUnsupported(QueryString query, String... names) {
    for (String name : names) {
      if (query.has(name)) {
        throw ApiCall.badRequest("This request does not support the parameter " + name);
      }
    }
  }

  private void delete(ApiCall call) {
    QueryString query = call.query();
    checkReadParameters(call);
    Key key = new Key(call.rest());
    refuseConflict(query, "recurse", "cas");
    refuseUnsupported(query, "filter", "depth", "limit", "cursor", "count", "at");
    boolean recurse = query.has("recurse");
    Optional<Long> cas = query.value("cas").map(text -> GoNumberParser.unsigned("cas", text));
    if (!recurse) {
      required(key);
    }
    routing.require(call);
    if (recurse) {
      answer(call, writesOf(call).deleteTree(key));
    } else if (cas.isPresent()) {
      answer(call, writesOf(call).deleteCas(key, cas.get()));
    } else {
      answer(call, writesOf(call).delete(key));
    }
  }

  /// Checks the parameters of reads. Writes do not use them, but refuse malformed ones as Consul
  /// does.
  private static void checkReadParameters(ApiCall call) {
    var _ = ReadOptions.of(call);
  }

  static void refuseConflict(QueryString query, String... exclusive) {
    int found = 0;
    for (String name : exclusive) {
      found += query.has(name) ? 1 : 0;
    }
    if (found > 1) {
      throw ApiCall.badRequest("Conflicting flags: " + query.canonical());
    }
  }

  private static void answer(ApiCall call, CompletableFuture<Boolean> written) {
    call.follow(written, done -> call.json(json -> json.writeBoolean(done)));
  }
}
