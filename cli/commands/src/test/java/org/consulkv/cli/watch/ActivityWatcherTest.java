package org.consulkv.cli.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.ScriptedClock;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.watch.ActivityWatcher;
import org.consulkv.watch.WatchResult;
import org.consulkv.watch.WatchSpec;
import org.consulkv.watch.Watcher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ActivityWatcherTest {
  private static final String START = "GET /v1/activity?latest=&limit=1";
  private static final String INDEX = "X-Consul-Index: 7";
  private static final String GAP = ",\"Gap\":true,\"CompleteSince\":\"2027-01-31T03:12:00Z\"";

  private final FakeAgent agent = new FakeAgent();
  private final List<String> calls = new ArrayList<>();

  @AfterEach
  void close() {
    agent.close();
  }

  private static String page(long next, String fields, long... ids) {
    String rows =
        LongStream.of(ids)
            .mapToObj(id -> "{\"ID\":" + id + ",\"Kind\":\"node\"}")
            .collect(Collectors.joining(","));
    return "{\"Rows\":[%s],\"Next\":%d%s}".formatted(rows, next, fields);
  }

  private static String after(long id, boolean waits) {
    return "GET /v1/activity?after="
        + id
        + (waits ? "&index=7&limit=100&wait=5000ms" : "&limit=100");
  }

  /// @param failingCall the number of the call that fails, from 1
  private void watch(int totalCalls, int failingCall) throws InterruptedException {
    var handler =
        new Watcher.WatchHandler() {
          @Override
          public boolean handle(String cursor, WatchResult result) {
            List<String> rows = new ArrayList<>();
            result.forEachObject(
                row -> rows.add(row.isTrue("Failure") ? row.text("Kind") : row.text("ID")));
            calls.add(String.join(" ", rows));
            return calls.size() < totalCalls;
          }

          @Override
          public boolean hasFailed() {
            return calls.size() == failingCall;
          }
        };
    var ends =
        new ActivityWatcher.Ends(new Client(ClientConfig.of(agent.address())), handler, false);
    var spec =
        new WatchSpec("activity", "", "", "", "", List.of(), false, "", "", "", "", false, false);
    new ActivityWatcher(spec, () -> ends, new ScriptedClock(_ -> {}), _ -> {}).run(() -> {});
  }

  @Test
  void startsWithNewRowsAndResumesAfterAnElection() throws InterruptedException {
    agent
        .on(START, 200, page(4, GAP, 4), INDEX)
        .on(after(4, true), 200, page(6, "", 5, 6), INDEX)
        .on(after(6, true), 200, page(7, ""), INDEX)
        .on(after(7, true).replace("5000ms", "60000ms"), 500, "No cluster leader")
        .on(after(7, false), 200, page(8, "", 8), INDEX);

    watch(2, 0);

    assertThat(calls).containsExactly("5 6", "8");
  }

  @Test
  void repeatsRowsUntilTheHandlerAcceptsThem() throws InterruptedException {
    agent
        .on(START, 200, page(4, ""), INDEX)
        .on(after(4, true), 200, page(5, "", 5), INDEX)
        .on(after(4, false), 200, page(6, "", 5, 6), INDEX);

    watch(3, 1);

    assertThat(calls).containsExactly("5", "5", "6");
  }

  @Test
  void sendsARefusedListInPartsAndNoRowTwice() throws InterruptedException {
    agent.on(START, 200, page(4, ""), INDEX).otherwise(200, page(8, "", 5, 6, 7, 8));

    watch(3, 1);

    assertThat(calls).containsExactly("5 6 7 8", "5 6", "7 8");
  }

  @Test
  void reportsAGapOnceAsAFailure() throws InterruptedException {
    agent
        .on(START, 200, page(4, ""), INDEX)
        .on(after(4, true), 200, page(9, GAP + ",\"More\":true", 9), INDEX)
        .on(after(9, false), 200, page(20, GAP, 20), INDEX);

    watch(2, 0);

    assertThat(calls).containsExactly("gap 9", "20");
  }

  @Test
  void missesNoRowOfALogThatItCannotReadAtFirst() throws InterruptedException {
    agent.on(START, 400, "The activity log is disabled").otherwise(200, page(2, "", 1, 2));

    watch(1, 0);

    assertThat(calls).containsExactly("1 2");
    assertThat(agent.requests().getLast()).matches("GET /v1/activity\\?limit=100&since=\\d+ms");
  }
}
