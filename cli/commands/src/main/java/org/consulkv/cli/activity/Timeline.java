package org.consulkv.cli.activity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.consulkv.cli.client.Client;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.watch.QueryCursor;
import org.consulkv.watch.ActivityPage;
import org.consulkv.watch.ActivityQuery;
import org.jspecify.annotations.Nullable;

/// Merges the rows of the activity log and the changes of keys, in the order of their indexes.
///
/// The two come from separate requests, and the cluster changes between them. Each round reads the
/// log first, so the history then has every change that precedes one of those rows. A change that
/// is later than all rows may follow a row that is not read yet, so it is held back for the next
/// round, which begins at once.
///
/// The position advances only when both requests have succeeded. A round that fails can therefore
/// be repeated, on any agent, and neither loses nor repeats a row.
///
/// Threading: confined to one thread. Blocking queries run on virtual threads, and only wake it.
final class Timeline {
  private static final TimeRange ALL_TIME = new TimeRange(Instant.EPOCH, null);

  /// The most rows, and the most changes of keys, in a round after the first.
  private static final int ROUND_LIMIT = 1000;

  private final Client client;
  private final ActivityQuery query;
  private final @Nullable KeyChanges keys;
  private final List<JsonObject> heldBack = new ArrayList<>();
  private final QueryCursor cursor = new QueryCursor();
  private ActivityPage page;
  private CompletableFuture<Void> logChanged = CompletableFuture.completedFuture(null);
  private CompletableFuture<Void> keysChanged = CompletableFuture.completedFuture(null);

  /// Reads the latest rows in the range, and as many changes of keys.
  Timeline(
      Client client, ActivityQuery query, TimeRange range, long limit, Consumer<String> notices) {
    this.client = client;
    this.query = query;
    Request request =
        query.request(client, limit).param("latest", "").param("since", range.since().toString());
    Instant until = range.until();
    page = ActivityPage.read(until == null ? request : request.param("until", until.toString()));
    String prefix = query.keyPrefix();
    keys =
        query.includesKeyChanges()
            ? new KeyChanges(client, prefix == null ? "" : prefix, notices)
            : null;
    if (keys != null) {
      heldBack.addAll(keys.read(range, limit));
    }
  }

  /// The last response of the log.
  ActivityPage page() {
    return page;
  }

  /// Returns the rows of the range. Call it once, before [#next].
  ///
  /// @param continues whether [#next] will be called
  List<JsonObject> first(boolean continues) {
    return merge(page.rowsAfter(null), continues ? 0 : Long.MAX_VALUE);
  }

  /// Returns the rows that follow; there may be none.
  ///
  /// @throws ClientError after which it may be called again
  List<JsonObject> next() {
    ActivityPage previous = page;
    ActivityPage read = ActivityPage.read(afterPage(ROUND_LIMIT, ActivityQuery.TIMEOUT));
    long known = read.hasMore() ? 0 : lastIndex(heldBack);
    if (keys != null) {
      heldBack.addAll(keys.read(ALL_TIME, ROUND_LIMIT));
    }
    page = read;
    return merge(read.rowsAfter(previous), known);
  }

  private Request afterPage(int limit, Duration timeout) {
    return query.request(client, limit, timeout).param("after", Long.toString(page.next()));
  }

  /// @param completeUpTo an index up to which the log is known to have no further rows
  private List<JsonObject> merge(List<JsonObject> rows, long completeUpTo) {
    long upTo = Math.max(completeUpTo, lastIndex(rows));
    // Within one write, the change of a key is the cause of the rows, so it comes first.
    List<JsonObject> merged = new ArrayList<>(heldBack);
    merged.removeIf(change -> change.number("Index") > upTo);
    heldBack.removeIf(change -> change.number("Index") <= upTo);
    merged.addAll(rows);
    merged.sort(Comparator.comparingLong(row -> row.number("Index")));
    return merged;
  }

  private static long lastIndex(List<JsonObject> rows) {
    return rows.stream().mapToLong(row -> row.number("Index")).max().orElse(0);
  }

  /// Returns when [#next] may have rows, or a request has failed.
  void awaitChange() throws InterruptedException {
    if (page.hasMore() || !heldBack.isEmpty()) {
      return;
    }
    if (logChanged.isDone()) {
      Request request = afterPage(1, ActivityQuery.WAIT_TIMEOUT);
      logChanged = send(cursor.after(page.index(), client, ActivityQuery.WAIT).apply(request));
    }
    CompletableFuture<?> any = logChanged;
    if (keys != null && keys.isAvailable()) {
      keysChanged = keysChanged.isDone() ? send(keys.nextChange()) : keysChanged;
      any = CompletableFuture.anyOf(logChanged, keysChanged);
    }
    try {
      var _ = any.get();
    } catch (ExecutionException _) {
      // The next round reports the error, if it lasts.
    }
  }

  private static CompletableFuture<Void> send(Request request) {
    return CompletableFuture.runAsync(() -> request.send().close(), Thread::startVirtualThread);
  }
}
