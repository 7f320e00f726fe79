package org.consulkv.watch;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.watch.QueryCursor;
import org.consulkv.protocol.watch.WatchLoop;
import org.jspecify.annotations.Nullable;

/// Passes the new rows of the activity log to a handler, in order.
///
/// A [Delivery] decides what to send and when. The log is the queue: whatever happens during an
/// election, a slow handler or a failing one is read afterwards, from any server. A call gets a
/// list of rows, so that a mass failure does not start a process for each check.
///
/// The watch begins at the end of the log. If it cannot read the log at first, because there is no
/// leader or the log is off, it begins with the rows that are younger than itself.
///
/// Threading: confined to one thread.
public final class ActivityWatcher {
  /// The `type` of the watch.
  public static final String TYPE = "activity";

  private static final long MAX_RETRY_SECONDS = 30;

  /// An outage ends by itself, and its alerts are urgent.
  private static final long MAX_OUTAGE_RETRY_SECONDS = 2;

  private final ActivityQuery query;
  private final QueryCursor cursor = new QueryCursor();
  private final Supplier<Ends> ends;
  private final WatchLoop loop;
  private final ClientClock clock;
  private final long startNanos = System.nanoTime();

  /// The last page that was handled; null until the log could be read.
  private @Nullable ActivityPage handled;

  /// The IDs of the rows after that page that are done with.
  private final Set<Long> passed = new HashSet<>();

  private Delivery delivery = Delivery.START;

  /// Whether the first request has failed, and not all rows since then are handled.
  private boolean startsLate;

  /// The source and the destination of rows.
  ///
  /// @param forChat as for [ActivityText#handlerInput]
  public record Ends(Transport client, Watcher.WatchHandler handler, boolean forChat) {}

  /// @param ends asked before each use, so that a reload can replace them and keep the position
  public ActivityWatcher(
      WatchSpec spec, Supplier<Ends> ends, ClientClock clock, Watcher.ErrorOutput errors) {
    query = query(spec);
    this.ends = ends;
    this.clock = clock;
    loop =
        new WatchLoop(
            clock,
            (error, failures, isNew) -> {
              cursor.reset();
              startsLate |= handled == null;
              if (isNew) {
                errors.print(Watcher.errorLine(TYPE, error, "will retry"));
              }
              return WatchLoop.doubling(
                  failures, error.isTransient() ? MAX_OUTAGE_RETRY_SECONDS : MAX_RETRY_SECONDS);
            });
  }

  /// The rows that a watch selects.
  public static ActivityQuery query(WatchSpec spec) {
    String prefix = spec.prefix().isEmpty() ? null : spec.prefix();
    return new ActivityQuery(
        spec.service(), spec.node(), prefix, spec.filter(), spec.failuresOnly(), spec.recoveries());
  }

  /// Watches until the handler returns false or the thread is interrupted.
  ///
  /// @param onStart runs once, when the position is known from which no row will be missed
  public void run(Runnable onStart) throws InterruptedException {
    loop.run(() -> {
      boolean isFirst = handled == null;
      ActivityPage page =
          ActivityPage.read(cursor.send(request(ends.get().client()), ActivityQuery.WAIT));
      boolean isPast = isFirst && !startsLate;
      List<JsonObject> waiting =
          page.rowsAfter(handled).stream().filter(it -> !passed.contains(it.number("ID"))).toList();
      if (!isPast && !waiting.isEmpty()) {
        if (!deliver(waiting, page.index())) {
          return false;
        }
        if (!passed.contains(waiting.getLast().number("ID"))) {
          cursor.reset();
          return true; // reads the page again, with the rows that have gathered
        }
      }
      passed.clear();
      handled = page;
      if (page.hasMore()) {
        cursor.reset();
      } else if (!page.rows().isEmpty()) {
        cursor.resultChanged();
      }
      startsLate &= page.hasMore();
      if (isFirst) {
        onStart.run();
      }
      return true;
    });
  }

  private Request request(Transport client) {
    if (handled == null && !startsLate) {
      return query.request(client, 1).param("latest", "");
    }
    Request request = query.request(client, Delivery.MAX_ROWS, ActivityQuery.WAIT_TIMEOUT);
    long ageMillis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
    request.paramIf(startsLate, "since", ageMillis + "ms");
    return handled == null ? request : request.param("after", Long.toString(handled.next()));
  }

  /// Sends one message, and pauses after it. Returns whether the watch continues.
  private boolean deliver(List<JsonObject> waiting, String index)
      throws IOException, InterruptedException {
    Ends current = ends.get();
    String input = ActivityText.handlerInput(delivery.message(waiting), current.forChat());
    if (!handle(current.handler(), index, input)) {
      return false;
    }
    Outcome outcome = Outcome.of(current.handler(), "the handler failed", current.forChat());
    Delivery.Step step = delivery.step(waiting, outcome);
    delivery = step.next();
    waiting.subList(0, step.passed()).forEach(row -> passed.add(row.number("ID")));
    if (delivery.pause().isPositive()) {
      clock.pause(delivery.pause());
    }
    return true;
  }

  /// Passes a text to a handler, and returns its result.
  public static boolean handle(Watcher.WatchHandler handler, String index, String json)
      throws IOException {
    try (var result = new WatchResult(TemporaryFile.directory())) {
      result.write(json);
      return handler.handle(index, result);
    }
  }
}
