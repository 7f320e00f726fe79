package org.consulkv.simulator.workload.watch;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.watch.ChangeFeed;
import org.consulkv.protocol.watch.QueryCursor;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.state.Snapshot;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Watches one query with one token, and judges what it receives against the committed states.
///
/// Each result must be what the token could read in one state. Several states can have the same
/// result, so the judge assumes the earliest that is possible, which can never convict a correct
/// agent. That state must not be before any of these:
///
/// - The index that comes with the result.
/// - For a default or consistent read, the latest applied state when the request was sent.
/// - The state that is due at the agent, by [LeaderContact].
/// - The state of the previous result from the same run of the agent, unless the data was restored.
///   Only a read that does not block may go back, and only if it reports that there is no leader
///   (`docs/guides/failover.md`).
///
/// A leader denies a request without the read barrier, so that a caller without permission cannot
/// make it contact a majority. Status 403 may therefore also come from the state of any leader,
/// even a deposed one.
///
/// A stream of changes keeps a copy, which is a result after `sync` and after each group. If the
/// stream promises every change, no state between two groups may have other rows.
///
/// Half of the blocking queries and streams of changes run [QueryCursor] and [ChangeFeed], as our
/// clients do. The others stand for other programs, which always wait long, keep their index after
/// a failure, and resume within a group.
///
/// Threading: confined to the simulation's thread.
final class Watcher extends Follower {
  /// After this time without contact, a server counts as having no leader.
  private static final long LEADERLESS_MILLIS = 3000;

  private final Query query;
  private final Access access;
  private final Mode mode;
  private final Style style;
  private final boolean isOurClient;
  private final QueryCursor cursor = new QueryCursor();
  private final ChangeFeed feed = new ChangeFeed(wait);

  /// The last result; null before the first.
  private @Nullable Content held;

  /// The earliest state that the last result can be from.
  private long heldState;

  /// The run of the agent that has sent the last result; empty if that is not certain.
  private Optional<AgentProcess> source = Optional.empty();

  /// The latest applied state when the present request was sent.
  private long askedState;

  /// The oldest state of a leader at that time.
  private long askedLeaderState;

  /// The index of the next blocking query; 0 for none.
  private long index;

  /// Whether the present request is a blocking query.
  private boolean blocks;

  private String lastId = "";
  private final Map<String, String> copy = new TreeMap<>();
  private boolean isSynced;
  private int nextPosition;

  private enum Style {
    READS,
    BLOCKING_QUERIES,
    STREAM_OF_RESULTS,
    STREAM_OF_CHANGES
  }

  /// A token, and what it may read in each state.
  interface Access {
    Request authorize(Request request);

    /// Tests the names of keys, nodes and services; empty if the token does not exist.
    Optional<Predicate<String>> readable(Snapshot state);

    /// Reports a judged result.
    ///
    /// @param wasOpen whether its request was sent before this state
    default void received(Content result, long state, boolean wasOpen, boolean isStream) {}
  }

  Watcher(Caller caller, Context context, Query query, Access access) {
    super(caller, context);
    this.query = query;
    this.access = access;
    style = chooseStyle();
    isOurClient =
        (style == Style.BLOCKING_QUERIES || style == Style.STREAM_OF_CHANGES)
            && random().chance(0.5);
    mode = Mode.choose(random(), query.isCacheable() && style != Style.STREAM_OF_CHANGES);
  }

  /// Creates one that repeats reads which do not block, in this mode.
  Watcher(Caller caller, Context context, Query query, Access access, Mode mode) {
    super(caller, context);
    this.query = query;
    this.access = access;
    this.mode = mode;
    style = Style.READS;
    isOurClient = false;
  }

  private Style chooseStyle() {
    if (random().chance(0.6)) {
      return random().chance(0.3) ? Style.READS : Style.BLOCKING_QUERIES;
    }
    boolean hasChoice = query instanceof Query.Instances;
    return query.changes() == Query.Changes.NONE || (hasChoice && random().chance(0.3))
        ? Style.STREAM_OF_RESULTS
        : Style.STREAM_OF_CHANGES;
  }

  @Override
  boolean exchange() {
    askedState = states.latestApplied();
    askedLeaderState = states.oldestOfLeaders();
    return switch (style) {
      case READS -> {
        boolean hasSucceeded = read();
        caller.sleep(random().between(Duration.ofMillis(20), Duration.ofSeconds(1)));
        yield hasSucceeded;
      }
      case BLOCKING_QUERIES -> read();
      case STREAM_OF_RESULTS, STREAM_OF_CHANGES -> readStream();
    };
  }

  private boolean read() {
    String target = query.target() + mode.parameters;
    blocks = style == Style.BLOCKING_QUERIES && index > 0;
    Reply reply =
        isOurClient
            ? through(access::authorize, transport -> sendQuery(transport, target))
            : poll(target + (blocks ? "index=" + index + "&" : ""), access::authorize);
    if (!reply.isOk() && reply.status() != 404) {
      failed(reply.status());
      return false;
    }
    boolean isLeaderless = isLeaderless(reply);
    if (isLeaderless) {
      caller.world().reached(WatchSituation.LEADERLESS_ANSWER);
    }
    if (blocks && isRestoredAfter(askedState)) {
      caller.world().reached(WatchSituation.BLOCKING_QUERY_ENDED_BY_RESTORE);
    }
    Content result = reply.isOk() ? query.parse(reply.json()) : Content.of(Map.of());
    judge(result, reply.index(), isLeaderless && !blocks);
    index = reply.index() < index ? 0 : reply.index();
    return true;
  }

  private Reply sendQuery(Transport transport, String target) throws InterruptedException {
    Response response = cursor.send(transport.get(withoutSeparator(target)), wait);
    blocks = response.request().blocking() != null;
    String headers = String.join("\n", response.headerLines()) + "\n";
    return new Reply(response.status(), headers, Bytes.owning(response.bytes()));
  }

  private static String withoutSeparator(String target) {
    return target.substring(0, target.length() - 1);
  }

  /// Ends only by throwing.
  private Reply readGroups(Transport transport, String target)
      throws IOException, InterruptedException {
    try (Response response = feed.resuming(transport.get(withoutSeparator(target))).send()) {
      feed.open(response);
      while (true) {
        var group = new Events();
        if (feed.read(group).isPresent()) {
          group.events.forEach(this::handle);
          feed.acknowledge();
        }
      }
    }
  }

  /// Sometimes loses its connection, also within a group.
  private final class Events implements ChangeFeed.Group {
    private final List<JsonNode> events = new ArrayList<>();

    @Override
    public JsonObject parse(InputStream line) throws IOException {
      var event = (JsonObject) Objects.requireNonNull(JsonReader.read(line.readAllBytes()));
      if (event.text("Type").equals("error")) {
        handle(Reply.json(JsonWriter.compact(event)));
      } else if (random().chance(0.02)) {
        throw new IOException("the connection is lost");
      }
      return event;
    }

    @Override
    public void add(JsonObject event) {
      events.add(Reply.json(JsonWriter.compact(event)));
    }
  }

  private static boolean isLeaderless(Reply reply) {
    String lastContact = reply.header("X-Consul-Lastcontact");
    return reply.header("X-Consul-Knownleader").equals("false")
        || (!lastContact.isEmpty() && Long.parseLong(lastContact) >= LEADERLESS_MILLIS);
  }

  private void failed(int status) {
    if (status == 403) {
      long leaderState = Math.min(askedLeaderState, states.oldestOfLeaders());
      if (find(Content.DENIED, askedState).isEmpty()
          && expected(states.get(leaderState)).isDenied()) {
        accept(Content.DENIED, leaderState);
      } else {
        judge(Content.DENIED, 0, false);
      }
      index = 0;
      lastId = "";
      feed.reset();
    } else {
      check(isTemporary(status), "gets status " + status);
    }
  }

  private boolean readStream() {
    if (!lastId.isEmpty() && !source.equals(agent().process())) {
      caller.world().reached(WatchSituation.STREAM_RESUMED_AT_ANOTHER_AGENT);
    }
    if (nextPosition > 0) {
      caller.world().reached(WatchSituation.STREAM_RESUMED_WITHIN_A_GROUP);
    }
    boolean asksForChanges = style == Style.STREAM_OF_CHANGES && query instanceof Query.Instances;
    String target = query.target() + mode.parameters + (asksForChanges ? "changes&" : "");
    Reply head =
        isOurClient
            ? through(access::authorize, transport -> readGroups(transport, target))
            : stream(target, access::authorize, lastId, this::handle);
    if (!head.isOk()) {
      failed(head.status());
    }
    return false;
  }

  private void handle(JsonNode event) {
    lastId = event.path("ID").asString(lastId);
    long eventIndex = event.path("Index").asLong();
    switch (event.path("Type").asString()) {
      case "result" -> judge(query.parse(event.path("Result")), eventIndex, false);
      case "reset" -> reset();
      case "put", "delete" -> change(event, eventIndex);
      case "sync" -> {
        check(!isSynced, "gets a sync without a reset");
        isSynced = true;
        judge(Content.of(copy), eventIndex, false);
      }
      case "error" -> {
        int status = event.path("Status").asInt();
        failed(status);
        if (status >= 500) {
          caller.world().reached(WatchSituation.STREAM_ENDED_BY_OUTAGE);
        }
      }
      default -> {}
    }
  }

  private void reset() {
    if (isSynced && isRestoredAfter(heldState)) {
      caller.world().reached(WatchSituation.STREAM_RESET_BY_RESTORE);
    } else if (isSynced && query.changes() == Query.Changes.ALL) {
      caller.world().reached(WatchSituation.STREAM_RESET_WITHOUT_RESTORE);
    }
    copy.clear();
    isSynced = false;
    nextPosition = 0;
  }

  private void change(JsonNode event, long eventIndex) {
    boolean isKey = event.has("Key");
    String name =
        isKey
            ? event.path("Key").asString()
            : event.path("Node").asString() + "/" + event.path("ServiceID").asString();
    String previous =
        event.path("Type").asString().equals("put")
            ? copy.put(name, query.row(isKey ? event : event.path("Instance")).getValue())
            : copy.remove(name);
    if (!isSynced) {
      return;
    }
    check(event.path("Position").asInt() == nextPosition++, "gets a misplaced change " + event);
    if (query.changes() == Query.Changes.ALL) {
      long previousIndex = event.path("PrevIndex").asLong();
      check(
          previous == null ? previousIndex == 0 : previous.endsWith("@" + previousIndex),
          "has " + previous + " before " + event);
    }
    if (event.path("Last").asBoolean()) {
      nextPosition = 0;
      endGroup(eventIndex);
    }
  }

  private void endGroup(long groupIndex) {
    Content result = Content.of(copy);
    if (query.changes() == Query.Changes.MERGED) {
      judge(result, groupIndex, false);
      return;
    }
    long next = states.first(heldState, state -> !expected(state).equals(held)).orElse(0);
    check(
        groupIndex == next && expected(states.get(next)).equals(result),
        "gets " + result + " at " + groupIndex + ", but the next change is that of state " + next);
    accept(result, next);
  }

  private void judge(Content result, long resultIndex, boolean mayGoBack) {
    long state = require(result, resultIndex, "its index");
    if (mode.isLinearizable()) {
      state = require(result, Math.max(state, askedState), "the request was sent");
    }
    state = require(result, Math.max(state, dueState()), "the bound");
    if (state < heldState) {
      boolean isSameAgent = source.isPresent() && source.equals(answeringProcess());
      if (isSameAgent && !mayGoBack && states.get(heldState).restoreIndex() <= state) {
        state = require(result, heldState, "the previous result");
      } else if (find(result, heldState).isEmpty()) {
        caller.world().reached(WatchSituation.WATCHER_WENT_BACK);
      }
    }
    if (find(result, askedState).isEmpty()) {
      caller.world().reached(WatchSituation.OUTDATED_ANSWER);
    }
    accept(result, state);
  }

  private long require(Content result, long least, String reason) {
    OptionalLong state = find(result, least);
    if (state.isEmpty()) {
      Content wanted = expected(states.get(Math.min(least, states.latest())));
      check(
          false,
          "gets %s, which no state since %s has; state %s has %s"
              .formatted(result, reason, least, wanted));
    }
    return state.orElse(0);
  }

  private void accept(Content result, long state) {
    held = result;
    heldState = state;
    source = answeringProcess();
    boolean isStream = style == Style.STREAM_OF_RESULTS || style == Style.STREAM_OF_CHANGES;
    access.received(result, state, askedState < state, isStream);
  }

  @Override
  boolean isBehind(long state) {
    return held == null || find(held, state).isEmpty();
  }

  /// A blocking query names only an index, so no server can know that the permissions have changed
  /// between its previous result and its start.
  @Override
  boolean isOverdue(long state, long openedState) {
    Snapshot due = states.get(state);
    boolean hasChangedBetween =
        style == Style.BLOCKING_QUERIES
            && held != null
            && expected(due, states.get(heldState)).equals(held)
            && expected(due, states.get(openedState)).equals(expected(due));
    return isBehind(state) && !hasChangedBetween;
  }

  private OptionalLong find(Content result, long least) {
    return states.first(least, state -> expected(state).equals(result));
  }

  private Content expected(Snapshot state) {
    return expected(state, state);
  }

  private Content expected(Snapshot state, Snapshot permissions) {
    return access
        .readable(permissions)
        .map(names -> query.expected(state, names))
        .orElse(Content.DENIED);
  }

  private boolean isRestoredAfter(long state) {
    return states.get(states.latest()).restoreIndex() > state;
  }

  @Override
  public String toString() {
    return "%s of %s%s, which has %s from state %s; the latest is %s"
        .formatted(style, query.target(), mode.parameters, held, heldState, states.latest());
  }
}
