package org.consulkv.simulator.workload.watch;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Callers that follow the activity log, in pages or as a stream, while checks change. Each must
/// get every row once and in order, also across a restore. It may miss a row only if the log has
/// dropped that, and it was notified of a gap (`docs/reference/activity.md`).
///
/// The seed chooses whether rows are dropped: for their age, or because floods fill the log.
public final class ActivityWatches implements Workload {
  /// So many rows with the longest reason take a third of the smallest log.
  private static final int FLOOD_ROWS = 400;

  private final WatchedData data = new WatchedData("activity");
  private int floods;

  private enum Situation {
    ACTIVITY_GAP_REPORTED,
    ACTIVITY_ROWS_MISSED_IN_A_GAP,
    ACTIVITY_FOLLOWED_ACROSS_RESTORE,
    /// A reader has asked a server whose log had not reached its position.
    ACTIVITY_READ_AT_LAGGING_SERVER
  }

  @Override
  public ClusterSettings adjust(ClusterSettings chosen) {
    return chosen.withConfig("activity { max_age = \"1s\", max_bytes = 1048576 }");
  }

  @Override
  public boolean toleratesRestores() {
    return true;
  }

  @Override
  public String rules() {
    return data.rules("write")
        + Stream.of("key", "node", "service", "session")
            .map(kind -> " " + kind + "_prefix \"\" { policy = \"read\" }")
            .collect(Collectors.joining())
        + " operator = \"read\"";
  }

  @Override
  public Enum<?>[] situations() {
    return Stream.<Enum<?>>concat(
            Stream.of(Situation.values()), Stream.of(WatchSituation.WAIT_JUDGED_DURING_A_FAULT))
        .toArray(Enum<?>[]::new);
  }

  @Override
  public void start(Callers callers, Caller operator) {
    var context = new Follower.Context(callers, operator);
    var rows = new CommittedRows(context.states());
    callers.repeat("activity-data", 1, data::change);
    if (operator.random().chance(0.15)) {
      callers.repeat("activity-flood", 1, this::flood);
    }
    callers.repeat(
        "activity",
        operator.random().between(1, 3),
        caller ->
            new Reader(caller, context, rows)
                .follow(caller.random().between(Duration.ofSeconds(20), Duration.ofMinutes(10))));
  }

  /// Lets many checks fail or warn in turn.
  private void flood(Caller caller) {
    caller.sleep(caller.random().between(Duration.ofSeconds(2), Duration.ofSeconds(12)));
    ObjectNode body =
        JsonNodeFactory.instance
            .objectNode()
            .put("Node", "activity-flood")
            .put("Address", "10.1.0.1");
    ArrayNode checks = body.putArray("Checks");
    String status = floods++ % 2 == 0 ? Check.CRITICAL : Check.WARNING;
    for (int i = 0; i < FLOOD_ROWS; i++) {
      checks.addObject().put("Name", "c" + i).put("Status", status).put("Output", "x".repeat(256));
    }
    caller.send(Request.put("/v1/catalog/register", body.toString()));
  }

  /// The readers have judged each row when it arrived.
  @Override
  public void judge(Caller operator) {}

  /// The rows that any committed state has had.
  private static final class CommittedRows {
    private final CommittedStates states;
    private final NavigableMap<Long, Activity> byId = new TreeMap<>();
    private long readStates;

    CommittedRows(CommittedStates states) {
      this.states = states;
    }

    NavigableMap<Long, Activity> byId() {
      for (Snapshot state : states.from(readStates)) {
        Activity.after(state, byId.isEmpty() ? 0 : byId.lastKey(), WatchSet.NONE)
            .forEachRemaining(row -> byId.put(row.id(), row));
      }
      readStates = states.latest() + 1;
      return byId;
    }
  }

  private static final class Reader extends Follower {
    private final CommittedRows rows;
    private final Mode mode;
    private final boolean streams;
    private final boolean onlyFailures;
    private final int limit;

    /// The id up to which it has all rows, or knows of a gap.
    private long position;

    /// The index of the next blocking query; 0 for none.
    private long index;

    /// The latest state when the last gap was reported; 0 before the first.
    private long gapState;

    Reader(Caller caller, Context context, CommittedRows rows) {
      super(caller, context);
      this.rows = rows;
      mode = Mode.choose(random(), false);
      streams = random().chance(0.5);
      onlyFailures = random().chance(0.3);
      limit = random().pick(List.of(40, 1000));
    }

    @Override
    boolean exchange() {
      String target =
          "/v1/activity?" + mode.parameters + (onlyFailures ? "filter=Failure%3D%3Dtrue&" : "");
      if (agent().server().filter(it -> lastId(it.store().snapshot()) < position).isPresent()) {
        caller.world().reached(Situation.ACTIVITY_READ_AT_LAGGING_SERVER);
      }
      Reply reply =
          streams
              ? stream(target, request -> request, position == 0 ? "" : "" + position, this::handle)
              : readPage(target);
      // A server that is behind may not know the token.
      check(
          reply.isOk() || isTemporary(reply.status()) || (reply.status() == 403 && position == 0),
          "gets " + reply);
      return reply.isOk() && !streams;
    }

    private Reply readPage(String target) {
      Reply reply =
          poll(
              target
                  + "limit="
                  + limit
                  + "&after="
                  + position
                  + (index == 0 ? "&" : "&index=" + index + "&"),
              request -> request);
      if (reply.isOk()) {
        JsonNode page = reply.json();
        if (page.path("Gap").asBoolean()) {
          gap();
        }
        page.path("Rows").forEach(this::row);
        skipTo(page.path("Next").asLong());
        index = page.path("More").asBoolean() ? 0 : reply.index();
      }
      return reply;
    }

    private void handle(JsonNode event) {
      switch (event.path("Type").asString()) {
        case "activity" -> row(event.path("Row"));
        case "gap" -> gap();
        case "heartbeat" -> skipTo(event.path("ID").asLong());
        default -> check(isTemporary(event.path("Status").asInt()), "gets " + event);
      }
    }

    private void gap() {
      gapState = states.latest();
      check(
          ActivityStatus.of(states.get(gapState), WatchSet.NONE).dropped().id() > position,
          "gets a gap, although no later row was dropped");
      caller.world().reached(Situation.ACTIVITY_GAP_REPORTED);
    }

    private void row(JsonNode received) {
      long id = received.path("ID").asLong();
      Activity row = rows.byId().get(id);
      check(
          row != null
              && isSelected(row)
              && row.index() == received.path("Index").asLong()
              && row.transition().to().equals(received.path("To").asString()),
          "gets " + received + " for " + row);
      if (position > 0 && received.path("Kind").asString().equals("restore")) {
        caller.world().reached(Situation.ACTIVITY_FOLLOWED_ACROSS_RESTORE);
      }
      skipTo(id - 1);
      position = id;
    }

    /// Moves the position without getting the rows up to there.
    private void skipTo(long id) {
      check(id >= position, "goes back to " + id);
      List<Activity> missed = unread().takeWhile(row -> row.id() <= id).toList();
      missed.forEach(row -> check(wasDroppedInGap(row), "misses " + row + " without a gap"));
      if (!missed.isEmpty()) {
        caller.world().reached(Situation.ACTIVITY_ROWS_MISSED_IN_A_GAP);
      }
      position = id;
    }

    private boolean wasDroppedInGap(Activity row) {
      return row.index() <= gapState && !has(states.get(gapState), row);
    }

    private static boolean has(Snapshot state, Activity row) {
      Iterator<Activity> later = Activity.after(state, row.id() - 1, WatchSet.NONE);
      return later.hasNext() && later.next().id() == row.id();
    }

    private static long lastId(Snapshot state) {
      return ActivityStatus.of(state, WatchSet.NONE).last().id();
    }

    private Stream<Activity> unread() {
      return rows.byId().tailMap(position, false).values().stream().filter(this::isSelected);
    }

    private boolean isSelected(Activity row) {
      return !onlyFailures || row.transition().isFailure();
    }

    @Override
    boolean isBehind(long state) {
      return unread().anyMatch(row -> row.index() <= state && !wasDroppedInGap(row));
    }

    @Override
    public String toString() {
      return "%s %s of the activity log after row %s; the last is %s"
          .formatted(
              mode, streams ? "stream" : "pages", position, lastId(states.get(states.latest())));
    }
  }
}
