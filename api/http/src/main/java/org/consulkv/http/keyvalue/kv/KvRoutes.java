package org.consulkv.http.keyvalue.kv;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.SafetySnapshotHeader;
import org.consulkv.http.route.WriteSubjects;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.http.stream.ChangeFeeds;
import org.consulkv.http.stream.LeaderPresences;
import org.consulkv.http.stream.Presences;
import org.consulkv.http.stream.ProxyRestarts;
import org.consulkv.http.stream.RowPolls;
import org.consulkv.ports.Clock;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.text.GoNumberParser;
import org.consulkv.server.keyvalue.keycheck.KeyCheckOperations;
import org.consulkv.server.keyvalue.kv.GetFolderSecret;
import org.consulkv.server.keyvalue.kv.KvListPage;
import org.consulkv.server.keyvalue.kv.KvPage;
import org.consulkv.server.keyvalue.kv.KvPermissions;
import org.consulkv.server.keyvalue.kv.KvReads;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.kv.LockList;
import org.consulkv.server.keyvalue.kv.PrefixHistory;
import org.consulkv.server.keyvalue.kv.RollbackPreview;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;

/// `/v1/kv/:key`, and the extensions `/v1/kv-renew`, `/v1/kv-history`, `/v1/kv-rollback`,
/// `/v1/kv-locks`, `/v1/kv-secret` and `/v1/kv-purge`.
public final class KvRoutes {
  /// Denies a request before its required parameter is checked.
  private static final RouteGuard ROLLBACK =
      RouteGuard.of(
          "key:write", request -> KvPermissions.write(new Key(request.rest()), recurses(request)));

  private static final RouteGuard PREVIEW =
      RouteGuard.of(
          "key:read", request -> KvPermissions.read(new Key(request.rest()), recurses(request)));

  /// Denies a request before its body is parsed. The operation authorizes the checks.
  private static final RouteGuard BIND =
      RouteGuard.of("key:write", request -> KvPermissions.write(new Key(request.rest()), false));

  /// A presence request must not wait for its turn, or stay open, without the permission.
  private static final RouteGuard HEARTBEAT =
      RouteGuard.of(
          "key:write",
          request ->
              request.query().has(Parameter.PRESENCE)
                  ? KvPermissions.write(new Key(request.rest()), false)
                  : Permission.NONE);

  private static final ResponseFormat<LockList.Report> LOCKS =
      ResponseFormat.json(LockList.Report.JSON::write);

  private final ReadHandler reading;
  private final Clock clock;
  private final ChangeFeeds changes;
  private final LeaderPresences presences;

  /// @param clock the one that dates changes, for ages such as `at=5m`
  public KvRoutes(ReadHandler reading, Cluster cluster, Clock clock, ProxyRestarts restarts) {
    presences = new LeaderPresences(cluster, restarts);
    this.clock = clock;
    changes = new ChangeFeeds(reading);
    this.reading = reading;
  }

  /// @param maxValueBytes `limits.kv_max_value_size`
  public void addTo(Routes routes, long maxValueBytes) {
    new KvSyncRoutes(maxValueBytes).addTo(routes);
    List.of(
            routes
                .preferred("/v1/kv/{key}")
                .with(Route.Trait.VIEWED, Route.Trait.CACHED_AND_REFRESHED, Route.Trait.RETRYABLE)
                .mayHavePriority(KvRoutes::mayConcernLock)
                .orderedBy(
                    WriteSubjects.ofTarget(KvRoutes::mayConcernLock, KvParameters::subjects)
                        .timedIf(KvParameters::namesSession))
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::get)
                .describe(
                    "readKey",
                    "Read a key, or the keys below a prefix",
                    ApiType.KV_ENTRY.list().or(ApiType.STRING.list(), ApiType.KV_COUNT),
                    ApiType.TEXT)
                .takes(
                    Parameter.RECURSE,
                    Parameter.KEYS,
                    Parameter.RAW,
                    Parameter.SEPARATOR,
                    Parameter.SEPERATOR,
                    Parameter.DETAILS,
                    Parameter.AT,
                    Parameter.LIMIT_KEYS,
                    Parameter.CURSOR,
                    Parameter.COUNT,
                    Parameter.DEPTH,
                    Parameter.FILTER_KEYS,
                    Parameter.PASSING_KEY)
                .documentsHeader("X-Consul-Next-Cursor")
                .documentsPermission("key:read")
                .on("PUT", RouteGuard.LEFT_TO_OPERATION, this::put, maxValueBytes)
                .describe("writeKey", "Write a key", ApiType.BOOL)
                .takes(
                    Parameter.FLAGS,
                    Parameter.CAS,
                    Parameter.ACQUIRE,
                    Parameter.QUEUE,
                    Parameter.WAIT_QUEUE,
                    Parameter.RELEASE,
                    Parameter.TTL,
                    Parameter.DETAILS,
                    Parameter.MESSAGE)
                .takes(KvParameters.BINDING)
                .documentsBody(ApiType.BYTES)
                .documentsHeader("X-Consul-Fence")
                .documentsHeader("X-Consul-Fair-Locks")
                .documentsPermission("key:write")
                .on("DELETE", RouteGuard.LEFT_TO_OPERATION, KvRoutes::delete)
                .describe("deleteKey", "Delete a key, or the keys below a prefix", ApiType.BOOL)
                .takes(Parameter.RECURSE, Parameter.CAS, Parameter.MESSAGE, Parameter.REQUIRE_UNDO)
                .documentsHeader(SafetySnapshotHeader.NAME)
                .documentsPermission("key:write"),
            routes
                .at("/v1/kv-health/{key}")
                .with(Route.Trait.NOT_IN_CONSUL)
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::health)
                .describe(
                    "readKeyHealth",
                    "Read the health of a key, or of the keys below a prefix",
                    ApiType.KEY_HEALTH.list().or(ApiType.KV_COUNT))
                .takes(
                    Parameter.RECURSE,
                    Parameter.PASSING_KEY,
                    Parameter.FILTER,
                    Parameter.LIMIT,
                    Parameter.CURSOR,
                    Parameter.COUNT,
                    Parameter.DEPTH,
                    Parameter.SEPARATOR_HEALTH,
                    Parameter.SEPERATOR_HEALTH)
                .documentsHeader("X-Consul-Next-Cursor")
                .documentsPermission("key:read")
                .on("PUT", BIND, KvRoutes::bind)
                .describe(
                    "bindKey",
                    "Replace the checks of a key with those in the body, or else in the parameters",
                    ApiType.BOOL)
                .takes(KvParameters.BINDING)
                .documentsBody(ApiType.KV_BINDING)
                .on("DELETE", RouteGuard.LEFT_TO_OPERATION, KvRoutes::unbind)
                .describe("unbindKey", "Remove the checks of a key", ApiType.BOOL)
                .documentsPermission("key:write"),
            routes
                .at("/v1/kv-heartbeat/{key}")
                .with(Route.Trait.NOT_IN_CONSUL)
                .with(Route.Trait.HEARTBEAT, Route.Trait.PRESENCE)
                .on("PUT", HEARTBEAT, this::heartbeat)
                .describe(
                    "sendKeyHeartbeat",
                    "Set the status of a key's TTL check, and restart its TTL",
                    ApiType.BOOL)
                .takes(Parameter.STATUS, Parameter.NOTE, Parameter.PRESENCE, Parameter.WAIT)
                .documentsPermission("key:write"),
            routes
                .at("/v1/kv-renew/{key}")
                .with(Route.Trait.NOT_IN_CONSUL)
                .with(Route.Trait.HEARTBEAT, Route.Trait.RETRYABLE)
                .on("PUT", RouteGuard.LEFT_TO_OPERATION, KvRoutes::renew)
                .describe("renewKey", "Renew a key's TTL", ApiType.BOOL)
                .takes(Parameter.TTL)
                .documentsPermission("key:write"),
            routes
                .at("/v1/kv-history/{key}")
                .onBlockingGet(RouteGuard.LEFT_TO_OPERATION, this::history)
                .describe(
                    "listKeyVersions",
                    "List the versions of a key, or the changes below a prefix",
                    ApiType.KV_VERSION.list())
                .takes(Parameter.LIMIT, Parameter.RECURSE)
                .documentsPermission("key:read"),
            routes
                .at("/v1/kv-rollback/{key}")
                .with(Route.Trait.NOT_IN_CONSUL)
                .on("GET", PREVIEW, this::preview)
                .describe(
                    "previewRollback",
                    "Show what a rollback would change",
                    ApiType.KV_ROLLBACK_PREVIEW)
                .takes(
                    Parameter.STALE, Parameter.CONSISTENT, Parameter.AT_ROLLBACK, Parameter.RECURSE)
                .on("PUT", ROLLBACK, this::rollback)
                .describe(
                    "rollBackKey",
                    "Restore a key or a prefix from the history",
                    ApiType.KV_ROLLBACK)
                .takes(
                    Parameter.AT_ROLLBACK,
                    Parameter.RECURSE,
                    Parameter.CAS_ROLLBACK,
                    Parameter.ALL_KEYS,
                    Parameter.BREAK_LOCKS,
                    Parameter.REQUIRE_UNDO,
                    Parameter.MESSAGE)
                .documentsHeader(SafetySnapshotHeader.NAME),
            routes
                .at("/v1/kv-locks/{key}")
                .with(Route.Trait.NOT_IN_CONSUL)
                .on("GET", RouteGuard.FILTERED, this::locks)
                .describe(
                    "listLocks",
                    "List the locks below a prefix, with their holders and the number of waiters",
                    ApiType.KV_LOCKS)
                .documentsPermission("key:read")
                .answeredBy(Placement.LEADER),
            routes
                .at("/v1/kv-secret/{key}")
                .with(Route.Trait.NOT_IN_CONSUL)
                .on("PUT", RouteGuard.LEFT_TO_OPERATION, KvRoutes::secret)
                .describe(
                    "getFolderSecret",
                    "Get the secret with which the readers of a folder name its versions",
                    ApiType.STRING)
                .documentsPermission("key:read"),
            routes
                .at("/v1/kv-purge/{key}")
                .with(Route.Trait.NOT_IN_CONSUL)
                .on("PUT", RouteGuard.LEFT_TO_OPERATION, KvRoutes::purge)
                .describe(
                    "purgeKey",
                    "Erase the previous values of a key from the history and from streams",
                    ApiType.BOOL.or(ApiType.KV_PURGE))
                .takes(Parameter.DETAILS_PURGE)
                .documentsPermission("key:write", "operator:write"))
        .forEach(route -> route.with(Route.Trait.REFUSES_NAMESPACES));
  }

  private void get(ApiRequest request) {
    ReadOptions options = reading.options(request);
    Key key = new Key(request.rest());
    QueryString query = request.query();
    boolean passing = KvParameters.passing(query);
    if (passing) { // as in Consul, `?cached` has no effect on other reads of keys
      options = reading.cached(request, options, key);
    }
    if (query.isEmpty()) {
      reading.answer(request, options, new KvReads.Get(key), KvFormats.ENTRY);
    } else if (ChangeFeeds.isPoll(request) && passing) {
      RowPolls.ofPassingKeys(reading, request, options);
    } else if (ChangeFeeds.isPoll(request)) {
      changes.answer(request, options);
    } else if (query.has(Parameter.KEYS) || query.has(Parameter.RECURSE)) {
      list(request, options, key);
    } else if (query.has(Parameter.DETAILS)) {
      KvParameters.refuseConflict(query, Parameter.DETAILS, Parameter.RAW, Parameter.AT);
      reading.answer(
          request, options, new KvReads.GetDetails(key, passing), new KvFormats.Page(true));
    } else {
      reading.answer(
          request,
          options,
          query.has(Parameter.AT)
              ? new KvReads.GetPast(key, KvParameters.point(query, clock))
              : new KvReads.Get(key, passing),
          query.has(Parameter.RAW) ? KvFormats.RAW : KvFormats.ENTRY);
    }
  }

  private void list(ApiRequest request, ReadOptions options, Key prefix) {
    QueryString query = request.query();
    boolean hasPrefix = !prefix.encoded().isEmpty();
    if (KvParameters.hasListOptions(query)) {
      var page =
          new KvListPage(KvParameters.listOptions(prefix, query, separator(query), false, clock));
      reading.answer(request, options, page, new KvFormats.Page(hasPrefix));
    } else if (query.has(Parameter.KEYS)) {
      var keys = new KvReads.Keys(prefix, separator(query));
      reading.answer(request, options, keys, hasPrefix ? KvFormats.KEYS : KvFormats.ALL_KEYS);
    } else {
      reading.answer(request, options, new KvReads.Entries(prefix), KvFormats.ENTRIES);
    }
  }

  private void health(ApiRequest request) {
    QueryString query = request.query();
    Key key = new Key(request.rest());
    refuseUnsupported(query, "at", "keys", "raw");
    Read<KvPage> read;
    if (query.has(Parameter.RECURSE)) {
      read = new KvListPage(KvParameters.listOptions(key, query, separator(query), true, clock));
    } else {
      refuseUnsupported(query, "filter", "limit", "cursor", "count", "depth");
      read = new KvReads.GetHealth(key, KvParameters.passing(query));
    }
    reading.answer(request, read, new KvFormats.Page(true));
  }

  /// Reads `?separator`. Old clients send the misspelled `?seperator`.
  private static Optional<Bytes> separator(QueryString query) {
    String separator = query.first(Parameter.SEPARATOR);
    if (separator.isEmpty()) {
      separator = query.first(Parameter.SEPERATOR);
    }
    return separator.isEmpty() ? Optional.empty() : Optional.of(Bytes.utf8(separator));
  }

  /// Reports a missing name before errors in the parameters, as Consul does.
  private static Key required(ApiRequest request) {
    if (request.rest().isEmpty()) {
      throw ApiRequest.badRequest("Missing key name");
    }
    return new Key(request.rest());
  }

  /// The first read of a holder that watches its lock has no index yet, but is consistent.
  private static boolean mayConcernLock(ApiRequest request) {
    return !request.query().isEmpty()
        && request.query().has(request.isWrite() ? Parameter.RELEASE : Parameter.CONSISTENT);
  }

  private void put(ApiRequest request) {
    QueryString query = request.query();
    checkReadParameters(request);
    Key key = required(request);
    KvParameters.refuseConflict(query, Parameter.CAS, Parameter.ACQUIRE, Parameter.RELEASE);
    long flags =
        query.value(Parameter.FLAGS).map(text -> GoNumberParser.unsigned("flags", text)).orElse(0L);
    Optional<Long> cas =
        query.value(Parameter.CAS).map(text -> GoNumberParser.unsigned("cas", text));
    Duration ttl = KvParameters.ttl(query);
    Bytes value = Bytes.owning(RequestBudget.rawBody(request, "kv_max_value_size"));
    KvCommand.ValueWrite write;
    if (cas.isPresent()) {
      write = new KvCommand.CompareAndSet(key, value, flags, cas.get());
    } else if (query.has(Parameter.ACQUIRE)) {
      write = new KvCommand.Lock(key, value, flags, query.first(Parameter.ACQUIRE));
    } else if (query.has(Parameter.RELEASE)) {
      write = new KvCommand.Unlock(key, value, flags, query.first(Parameter.RELEASE));
    } else {
      write = new KvCommand.Set(key, value, flags);
    }
    boolean isQueued = query.isOn(Parameter.QUEUE);
    if (isQueued && !query.has(Parameter.ACQUIRE)) {
      throw ApiRequest.badRequest("The parameter queue needs the parameter acquire");
    }
    boolean reportsFence = isQueued || !ttl.isZero() || query.has(Parameter.DETAILS);
    var put =
        new KvWrites.Put(
            write,
            ttl,
            reportsFence,
            BindingReader.fromParameters(request),
            query.first(Parameter.MESSAGE));
    if (isQueued) {
      request.run(
          LockWait.begin(request, put, reading.times()),
          result -> answerPut(request, result.outcome(), result.isQueued()));
    } else {
      request.run(put, outcome -> answerPut(request, outcome, false));
    }
  }

  private static void answerPut(ApiRequest request, KvOutcome outcome, boolean isQueued) {
    Response reply = Headers.fairLocks(request.reply(200), isQueued);
    if (outcome instanceof KvOutcome.Acquired(long fence)) {
      reply.header(Headers.FENCE, fence);
    }
    request
        .responder()
        .json(reply, json -> json.writeBoolean(!(outcome instanceof KvOutcome.Refused)));
  }

  private static void bind(ApiRequest request) {
    Binding binding = BindingReader.fromParameters(request);
    if ((binding == null) == (RequestBudget.rawBody(request).length == 0)) {
      throw ApiRequest.badRequest("Give the checks either in the body or as parameters");
    }
    Consumer<Binding> bind = it -> answer(request, new KvWrites.Bind(new Key(request.rest()), it));
    if (binding == null) {
      request.decode(
          body ->
              BindingReader.fromJson(
                  request, JsonObject.of(JsonReader.read(JsonReader.requireText(body)))),
          bind);
    } else {
      bind.accept(binding);
    }
  }

  private static void unbind(ApiRequest request) {
    answer(request, new KvWrites.Bind(new Key(request.rest()), Binding.NONE));
  }

  private void heartbeat(ApiRequest request) {
    QueryString query = request.query();
    String status = query.value(Parameter.STATUS).orElse("passing");
    Key key = new Key(request.rest());
    var heartbeat = new KeyCheckOperations.Heartbeat(key, status, query.first(Parameter.NOTE));
    String datacenter =
        request.head().datacenter().equals(request.head().agentDatacenter())
            ? ""
            : request.head().datacenter();
    Consumer<Void> acknowledge = _ -> request.json(json -> json.writeBoolean(true));
    if (Presences.isRequestedBy(request)) {
      presences.open(request, new KeyTarget(key), datacenter, heartbeat.beat());
    } else if (request.passes().arrival().isLate()) {
      request.follow(
          presences.sendLate(request, new KeyTarget(key), datacenter, heartbeat.beat()),
          acknowledge);
    } else {
      request.run(heartbeat, acknowledge);
    }
  }

  private record KeyTarget(Key key) implements LeaderPresences.Target {
    @Override
    public Read<String> id() {
      return new KeyCheckOperations.TtlCheckId(key);
    }

    @Override
    public Optional<Read<String>> address() {
      return Optional.empty();
    }

    @Override
    public Action<Void> heartbeat(String id, Beat beat) {
      return new KeyCheckOperations.Heartbeat(key, id, beat);
    }

    @Override
    public String toString() {
      return "key:" + key;
    }
  }

  private static void renew(ApiRequest request) {
    answer(request, new KvWrites.Renew(new Key(request.rest()), KvParameters.ttl(request.query())));
  }

  private static void secret(ApiRequest request) {
    request.run(
        new GetFolderSecret(new Key(request.rest())),
        secret -> request.json(json -> json.writeString(secret)));
  }

  private void locks(ApiRequest request) {
    refuseUnsupported(
        request.query(), "index", "at", "filter", "depth", "limit", "cursor", "count");
    reading.answer(request, new LockList(new Key(request.rest())), LOCKS);
  }

  private void history(ApiRequest request) {
    refuseUnsupported(request.query(), "at", "filter", "depth", "cursor", "count", "passing");
    int limit = KvParameters.positive(request.query(), Parameter.LIMIT, Integer.MAX_VALUE);
    Key key = new Key(request.rest());
    if (request.query().has(Parameter.RECURSE)) {
      reading.answer(request, new PrefixHistory(key, limit), KvFormats.KEY_VERSIONS);
    } else {
      reading.answer(request, new KvReads.Versions(key, limit), KvFormats.VERSIONS);
    }
  }

  private static Key rollbackScope(ApiRequest request) {
    return recurses(request) ? new Key(request.rest()) : required(request);
  }

  /// Reads `?recurse` of a write or its preview. Other reads ignore the value, as in Consul.
  private static boolean recurses(ApiRequest request) {
    return request.query().hasUnlessFalse(Parameter.RECURSE);
  }

  private void preview(ApiRequest request) {
    QueryString query = request.query();
    Key key = rollbackScope(request);
    refuseUnsupported(
        query, "cas", "index", "filter", "depth", "limit", "cursor", "count", "passing", "exclude");
    for (Parameter parameter : KvParameters.BINDING) {
      refuseUnsupported(query, parameter.key());
    }
    var preview = new RollbackPreview(key, recurses(request), KvParameters.point(query, clock));
    reading.answer(request, preview, KvFormats.PREVIEW);
  }

  private void rollback(ApiRequest request) {
    QueryString query = request.query();
    Key key = rollbackScope(request);
    if (key.encoded().isEmpty() != query.isOn(Parameter.ALL_KEYS)) {
      throw ApiRequest.badRequest(
          "Name either a key or prefix, or all keys with the parameter all");
    }
    if (query.has(Parameter.CAS) && !query.first(Parameter.CAS).matches("[1-9][0-9]{0,17}")) {
      throw ApiRequest.badRequest("cas must be the Index of a preview of the rollback");
    }
    long cas = query.value(Parameter.CAS).map(Long::parseLong).orElse(0L);
    request.run(
        new KvWrites.Rollback(
            key,
            recurses(request),
            KvParameters.point(query, clock),
            cas,
            query.first(Parameter.MESSAGE),
            query.isOn(Parameter.BREAK_LOCKS),
            query.isOn(Parameter.REQUIRE_UNDO)),
        done ->
            request
                .responder()
                .json(
                    SafetySnapshotHeader.add(request.reply(200), done.snapshot()),
                    json -> {
                      var restored = done.result();
                      json.writeStartObject();
                      json.writeNumberProperty("Written", restored.written());
                      json.writeNumberProperty("Deleted", restored.deleted());
                      if (restored.skipped() > 0) {
                        json.writeNumberProperty("Skipped", restored.skipped());
                      }
                      json.writeEndObject();
                    }));
  }

  private static void purge(ApiRequest request) {
    boolean details = request.query().has(Parameter.DETAILS_PURGE);
    request.run(
        new KvWrites.Purge(new Key(request.rest())),
        result -> request.json(json -> KvFormats.writePurge(json, result, details)));
  }

  /// Refuses parameters of other requests from which a client could expect another effect.
  private static void refuseUnsupported(QueryString query, String... names) {
    for (String name : names) {
      if (query.has(name)) {
        throw ApiRequest.badRequest("This request does not support the parameter " + name);
      }
    }
  }

  private static void delete(ApiRequest request) {
    QueryString query = request.query();
    checkReadParameters(request);
    Key key = new Key(request.rest());
    if (recurses(request)) {
      KvParameters.refuseConflict(query, Parameter.RECURSE, Parameter.CAS);
    }
    refuseUnsupported(query, "filter", "depth", "limit", "cursor", "count", "at", "passing");
    Optional<Long> cas =
        query.value(Parameter.CAS).map(text -> GoNumberParser.unsigned("cas", text));
    String message = query.first(Parameter.MESSAGE);
    var delete = new KvWrites.Delete(key, recurses(request), message);
    if (delete.recurse()) {
      request.run(
          new KvWrites.DeleteTree(key, message, query.isOn(Parameter.REQUIRE_UNDO)),
          saved ->
              request
                  .responder()
                  .json(
                      SafetySnapshotHeader.add(request.reply(200), saved),
                      json -> json.writeBoolean(true)));
    } else {
      answer(request, cas.isPresent() ? new KvWrites.DeleteCas(key, cas.get(), message) : delete);
    }
  }

  /// Checks the parameters of reads. Writes do not use them, but refuse malformed ones as Consul
  /// does.
  private static void checkReadParameters(ApiRequest request) {
    var _ = ReadOptions.of(request);
  }

  private static void answer(ApiRequest request, Action<Boolean> write) {
    request.run(write, done -> request.json(json -> json.writeBoolean(done)));
  }
}
