package org.consulkv.watch;

import java.time.Duration;
import java.util.List;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.watch.WatchLoop;

/// Decides what a watch of the activity log sends next, and when (ADR 0920).
///
/// A watch sends the [#message] for its waiting rows, and calls [#step] with the outcome. A row is
/// skipped only if the receiver has refused it, accepted a notice that names it, and then refused
/// it again. So an outage skips nothing, whatever its status and whenever it ends.
///
/// @param row the ID of the row that the state is about
/// @param limit the most rows in the next message
/// @param refusals of that row alone
/// @param failures since the receiver has last accepted a message
/// @param pause before the next message
/// @param isThrottled whether the receiver has asked for the pause
public record Delivery(
    State state,
    long row,
    int limit,
    int refusals,
    int failures,
    Duration pause,
    boolean isThrottled) {
  public static final int MAX_ROWS = 100;
  public static final Delivery START = flowing(State.FLOWING, Duration.ZERO);

  /// One more than the tries of a shared watch's sender, so that a second agent has one.
  private static final int REFUSALS_BEFORE_NOTICE = 4;

  private static final long MAX_BACKOFF_SECONDS = 30;

  /// Such tries burden no receiver, and the next agent may reach it.
  private static final long MAX_NO_ANSWER_SECONDS = 8;

  private static final Duration SHORT_PAUSE = Duration.ofSeconds(1);

  public enum State {
    /// Sends as many rows as fit.
    FLOWING,
    /// A list that ends with the row was refused, and is sent in smaller parts.
    SPLITTING,
    /// The row was refused, and is sent alone.
    RETRYING,
    /// Sends a notice with the row's subject, and without its reason.
    NAMING,
    /// Sends a notice without any text of the row, because the subject may be the cause.
    NAMING_BY_ID,
    /// The notice was accepted, and the row gets its last try.
    NAMED,
    /// A row was skipped. The next is sent alone, and named at its first refusal.
    SKIPPED
  }

  /// @param passed how many of the waiting rows are done with
  public record Step(Delivery next, int passed) {}

  /// Returns what to send for the waiting rows, of which there is at least one.
  public List<JsonObject> message(List<JsonObject> waiting) {
    return switch (stateFor(waiting)) {
      case FLOWING -> Messages.fitting(waiting, MAX_ROWS);
      case SPLITTING -> Messages.fitting(waiting, limit);
      case RETRYING, NAMED, SKIPPED -> Messages.fitting(waiting, 1);
      case NAMING -> List.of(Messages.undelivered(waiting.getFirst(), true));
      case NAMING_BY_ID -> List.of(Messages.undelivered(waiting.getFirst(), false));
    };
  }

  /// Decides after the [#message] for these rows was sent.
  public Step step(List<JsonObject> waiting, Outcome outcome) {
    State current = stateFor(waiting);
    int sent = message(waiting).size();
    long last = waiting.get(sent - 1).number("ID");
    Duration asked = outcome.pause();
    Duration backoff = WatchLoop.doubling(failures + 1, MAX_BACKOFF_SECONDS);
    return switch (outcome.kind()) {
      case ACCEPTED ->
          switch (current) {
            case NAMING, NAMING_BY_ID ->
                new Step(new Delivery(State.NAMED, row, 1, 0, 0, asked, false), 0);
            case SPLITTING ->
                has(waiting.subList(sent, waiting.size()), row)
                    ? new Step(new Delivery(current, row, limit, 0, 0, asked, false), sent)
                    : new Step(flowing(State.FLOWING, asked), sent);
            case FLOWING, RETRYING, NAMED, SKIPPED -> new Step(flowing(State.FLOWING, asked), sent);
          };
      case REFUSED ->
          switch (current) {
            case FLOWING, SPLITTING ->
                sent > 1
                    ? failed(State.SPLITTING, last, (sent + 1) / 2, 0, SHORT_PAUSE)
                    : failed(State.RETRYING, last, 1, 1, backoff);
            case RETRYING ->
                refusals + 1 < REFUSALS_BEFORE_NOTICE
                    ? failed(current, row, 1, refusals + 1, backoff)
                    : naming(row, refusals + 1);
            case SKIPPED -> naming(last, REFUSALS_BEFORE_NOTICE);
            case NAMING, NAMING_BY_ID -> failed(State.RETRYING, row, 1, refusals, backoff);
            case NAMED -> new Step(flowing(State.SKIPPED, SHORT_PAUSE), 1);
          };
      case THROTTLED -> outage(current, asked.compareTo(backoff) > 0 ? asked : backoff, true);
      case UNAVAILABLE -> outage(current, backoff, false);
      case NO_ANSWER ->
          outage(current, WatchLoop.doubling(failures + 1, MAX_NO_ANSWER_SECONDS), false);
    };
  }

  /// Whether the next message is the notice for a refusal that has just happened.
  public boolean isNaming() {
    return state == State.NAMING || state == State.NAMING_BY_ID;
  }

  /// The row may have been evicted, or a notice may have come before it.
  private State stateFor(List<JsonObject> waiting) {
    return switch (state) {
      case FLOWING, SKIPPED -> state;
      case SPLITTING -> has(waiting, row) ? state : State.FLOWING;
      case RETRYING, NAMING, NAMING_BY_ID, NAMED ->
          waiting.getFirst().number("ID") == row ? state : State.FLOWING;
    };
  }

  private static boolean has(List<JsonObject> rows, long id) {
    return rows.stream().anyMatch(it -> it.number("ID") == id);
  }

  private static Delivery flowing(State state, Duration pause) {
    return new Delivery(state, 0, MAX_ROWS, 0, 0, pause, false);
  }

  private Step failed(State next, long id, int rows, int refused, Duration wait) {
    return new Step(new Delivery(next, id, rows, refused, failures + 1, wait, false), 0);
  }

  /// The two notices take turns.
  private Step naming(long id, int refused) {
    State next = (refused - REFUSALS_BEFORE_NOTICE) % 2 == 0 ? State.NAMING : State.NAMING_BY_ID;
    return failed(next, id, 1, refused, SHORT_PAUSE);
  }

  /// After an outage, the row is tried first, and an earlier notice proves nothing.
  private Step outage(State current, Duration wait, boolean throttled) {
    State next =
        switch (current) {
          case NAMING, NAMING_BY_ID, NAMED -> throttled ? current : State.RETRYING;
          case FLOWING, SPLITTING, RETRYING, SKIPPED -> current;
        };
    return new Step(new Delivery(next, row, limit, refusals, failures + 1, wait, throttled), 0);
  }
}
