package org.consulkv.simulator;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.alert.AlertWatch;
import org.consulkv.base.binary.Bytes;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.log.LogSettings;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.watch.AlertReceiver;
import org.consulkv.simulator.workload.watch.AlertReceiver.Mode;
import org.consulkv.simulator.workload.watch.SharedAlerts;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// Three servers share a watch of the activity log (ADR 0920).
class SharedWatchTest {
  private static final String POSITION = "/v1/kv/" + AlertReceiver.KEYS + "position";
  private static final String RECOVERY =
      """
      {"Node":"alerting","Address":"10.1.0.9","Check":{"Name":"c0","Status":"passing"}}
      """;

  private static final class Alerts {
    final Caller operator;
    final AlertReceiver receiver;
    private final List<String> failed = new ArrayList<>();

    Alerts(Caller operator) {
      this.operator = operator;
      receiver = new AlertReceiver(operator.cluster(), "");
      receiver.startWatches();
      operator.sleep(ofSeconds(5));
    }

    void fail(int count) {
      for (int i = 0; i < count; i++) {
        operator.require(SharedAlerts.failure(failed.size()));
        failed.add("c" + failed.size());
      }
    }

    /// The checks that this test has failed, as they have arrived.
    List<String> received() {
      return receiver.rows().stream()
          .filter(row -> row.text("Node").equals("alerting"))
          .map(row -> row.text("CheckID"))
          .toList();
    }

    void assertEachOnce(Duration after) {
      operator.sleep(after);
      assertThat(received()).isEqualTo(failed);
    }

    Node sender() {
      return receiver.sender().orElseThrow();
    }

    int gaps() {
      return receiver.rowsOfKind("gap").size();
    }
  }

  private static void run(Gen gen, Consumer<Alerts> steps) {
    run(gen, List.of(), steps);
  }

  private static void run(Gen gen, List<String> config, Consumer<Alerts> steps) {
    Script.run(
        gen,
        new ClusterSettings(3, 1, false, 1, LogSettings.DEFAULT, config),
        operator -> {
          var alerts = new Alerts(operator);
          steps.accept(alerts);
          alerts.receiver.stop();
          operator.cluster().nodes().forEach(Node::start);
          operator.sleep(ofSeconds(15));
        });
  }

  private static void kill(Node node) {
    node.process().orElseThrow().process().kill();
  }

  @SeededTest(runs = 2)
  void deliversEachFailureExactlyOnceWithoutFaults(Gen gen) {
    run(
        gen,
        alerts -> {
          alerts.fail(200);

          alerts.assertEachOnce(ofSeconds(30));
          assertThat(alerts.receiver.rows()).hasSize(200);
          assertThat(Set.copyOf(alerts.receiver.takeHeartbeats()))
              .containsExactly(alerts.sender().name());
        });
  }

  @SeededTest(runs = 3)
  void reportsTheDeathOfItsSenderAndLaterFailuresButNoElection(Gen gen) {
    run(
        gen,
        alerts -> {
          Node sender = alerts.sender();
          kill(sender);
          alerts.fail(3);

          alerts.assertEachOnce(ofSeconds(25));
          assertThat(
                  alerts.receiver.rows().stream().filter(it -> !it.text("Node").equals("alerting")))
              .singleElement()
              .satisfies(row -> assertThat(row.text("Node")).isEqualTo(sender.name()));
        });
  }

  @SeededTest(runs = 2)
  void handsOverIfOnlyTheSenderCannotDeliver(Gen gen) {
    run(
        gen,
        alerts -> {
          alerts.receiver.setUnreachableFrom(alerts.sender().name()::equals);
          alerts.fail(3);

          alerts.assertEachOnce(ofSeconds(10));
        });
  }

  @SeededTest(runs = 2)
  void showsTheErrorAndSendsNoHeartbeatWhileTheReceiverIsAway(Gen gen) {
    run(
        gen,
        alerts -> {
          alerts.receiver.setUnreachableFrom(_ -> true);
          alerts.fail(50);
          alerts.receiver.takeHeartbeats();
          alerts.operator.sleep(ofMinutes(1));

          assertThat(alerts.receiver.takeHeartbeats()).isEmpty();
          for (Node server : alerts.operator.cluster().servers()) {
            AlertWatch.Status status = alerts.receiver.statusAt(server);
            assertThat(status.isFailing()).isTrue();
            assertThat(status.lastError()).endsWith("connection refused");
            assertThat(status.lag(alerts.operator.process().now())).isGreaterThan(ofSeconds(55));
          }
          alerts.receiver.setUnreachableFrom(_ -> false);
          alerts.assertEachOnce(ofSeconds(15));
          assertThat(alerts.receiver.takeHeartbeats()).isNotEmpty();
        });
  }

  @SeededTest(runs = 1)
  void namesARefusedRowAndDeliversTheOthers(Gen gen) {
    run(
        gen,
        alerts -> {
          alerts.fail(10);
          alerts.operator.require(SharedAlerts.failure(999, AlertReceiver.BLOCKED_TEXT));
          alerts.fail(10);

          alerts.assertEachOnce(ofSeconds(30));
          assertThat(alerts.receiver.rowsOfKind("undelivered"))
              .singleElement()
              .satisfies(row -> assertThat(row.text("Summary")).contains("c999"));
        });
  }

  @SeededTest(runs = 1)
  void backsOffOnAllAgentsAndSkipsNothingWhileAllIsRefused(Gen gen) {
    run(
        gen,
        alerts -> {
          for (Mode mode : List.of(Mode.ARCHIVED, Mode.PROHIBITED)) {
            alerts.receiver.setMode(mode);
            alerts.fail(5);
            alerts.operator.sleep(ofMinutes(1));
            int before = alerts.receiver.requests();
            alerts.operator.sleep(ofMinutes(2));

            assertThat(alerts.receiver.requests() - before).isBetween(3, 8);
            for (Node server : alerts.operator.cluster().servers()) {
              assertThat(alerts.receiver.statusAt(server).lastError())
                  .containsAnyOf("410: channel_is_archived", "403: action_prohibited");
            }
            alerts.receiver.setMode(Mode.WORKING);
            alerts.assertEachOnce(ofSeconds(40));
          }
        });
  }

  @SeededTest(runs = 2)
  void waitsForRetryAfterAcrossAHandoverAndThenSendsOneMessage(Gen gen) {
    run(
        gen,
        alerts -> {
          alerts.receiver.setMode(Mode.THROTTLING);
          alerts.fail(50);
          alerts.operator.sleep(ofSeconds(3));
          alerts.receiver.setMode(Mode.WORKING);
          kill(alerts.sender());
          alerts.operator.sleep(ofSeconds(45));
          assertThat(alerts.receiver.requests()).isOne();

          alerts.assertEachOnce(ofSeconds(20));
          assertThat(alerts.receiver.requests()).isEqualTo(2);
        });
  }

  @SeededTest(runs = 1)
  void holdsBackTheNoticeOfAMissingLeaderForRetryAfter(Gen gen) {
    run(
        gen,
        alerts -> {
          alerts.receiver.setMode(Mode.THROTTLING);
          alerts.fail(1);
          alerts.operator.sleep(ofSeconds(3));
          alerts.receiver.setMode(Mode.WORKING);
          List<Node> servers = new ArrayList<>(alerts.operator.cluster().servers());
          servers.remove(alerts.sender());
          kill(alerts.sender());
          kill(servers.getFirst());
          alerts.operator.sleep(ofSeconds(50));
          assertThat(alerts.receiver.requests()).isOne();

          alerts.operator.sleep(ofSeconds(25));
          assertThat(alerts.receiver.rowsOfKind("no-leader")).hasSize(1);
        });
  }

  @SeededTest(runs = 2)
  void reportsOnceThatThereIsNoLeader(Gen gen) {
    run(
        gen,
        alerts -> {
          List<Node> servers = alerts.operator.cluster().servers();
          Node survivor = alerts.operator.random().pick(servers);
          servers.stream().filter(it -> !it.equals(survivor)).forEach(SharedWatchTest::kill);
          alerts.operator.sleep(ofSeconds(40));
          assertThat(alerts.receiver.rowsOfKind("no-leader")).hasSize(1);

          alerts.operator.sleep(ofMinutes(2));
          assertThat(alerts.receiver.rows())
              .singleElement()
              .satisfies(row -> assertThat(row.text("Node")).isEqualTo(survivor.name()));
        });
  }

  @SeededTest(runs = 1)
  void reportsOneGapForEachPositionThatIsMissingInvalidOlderOrAhead(Gen gen) {
    run(
        gen,
        alerts -> {
          Bytes first = alerts.operator.require(Request.get(POSITION + "?raw")).body();
          alerts.fail(30);
          int gaps = 0;
          for (Request damage :
              List.of(
                  Request.delete(POSITION),
                  Request.delete("/v1/kv/_watches/?recurse"),
                  Request.put(POSITION, "nonsense"),
                  Request.put(POSITION, "{\"After\":0}"),
                  Request.put(POSITION, "{\"After\":5}"),
                  Request.put(POSITION, first),
                  Request.put(POSITION, "{\"After\":999999999999999999}"))) {
            alerts.assertEachOnce(ofSeconds(10));
            alerts.operator.require(damage);
            alerts.operator.sleep(ofSeconds(10));
            alerts.fail(1);

            alerts.assertEachOnce(ofSeconds(10));
            assertThat(alerts.gaps()).as(damage.toString()).isEqualTo(++gaps);
          }
          assertThat(alerts.receiver.rows())
              .extracting(row -> row.number("ID"))
              .doesNotHaveDuplicates();
        });
  }

  @SeededTest(runs = 2)
  void reportsOneGapAfterARestoreAndNeitherRepeatsNorLosesARow(Gen gen) {
    run(
        gen,
        alerts -> {
          alerts.fail(5);
          alerts.assertEachOnce(ofSeconds(5));
          Bytes snapshot = alerts.operator.require(Request.get("/v1/snapshot")).body();
          alerts.fail(5);
          alerts.assertEachOnce(ofSeconds(5));
          alerts.receiver.setUnreachableFrom(_ -> true);
          alerts.fail(5);
          alerts.operator.require(Request.put("/v1/snapshot", snapshot));
          alerts.fail(5);
          alerts.operator.sleep(ofSeconds(30));
          alerts.receiver.setUnreachableFrom(_ -> false);

          alerts.assertEachOnce(ofSeconds(60));
          assertThat(alerts.gaps()).isOne();
        });
  }

  @SeededTest(runs = 1)
  void watchesThatStartAfterARestoreReportIt(Gen gen) {
    run(
        gen,
        alerts -> {
          alerts.fail(1);
          Bytes snapshot = alerts.operator.require(Request.get("/v1/snapshot")).body();
          alerts.operator.require(Request.put("/v1/catalog/register", RECOVERY));
          alerts.receiver.stop();
          alerts.operator.sleep(ofSeconds(5));
          alerts.operator.require(Request.put("/v1/snapshot", snapshot));

          var later = new AlertReceiver(alerts.operator.cluster(), "");
          later.startWatches();
          alerts.operator.sleep(ofSeconds(60));
          later.stop();

          assertThat(later.rows())
              .extracting(row -> row.text("Kind"))
              .containsExactly("gap", "restore");
        });
  }

  @SeededTest(runs = 1)
  void reportsOneGapIfRowsWereEvictedWhileTheReceiverWasAway(Gen gen) {
    run(
        gen,
        List.of("activity { max_age = \"10s\" }"),
        alerts -> {
          alerts.receiver.setUnreachableFrom(_ -> true);
          alerts.fail(5);
          alerts.operator.sleep(ofMinutes(3));
          alerts.receiver.setUnreachableFrom(_ -> false);
          alerts.operator.sleep(ofSeconds(15));
          alerts.fail(1);
          alerts.operator.sleep(ofMinutes(3));

          assertThat(alerts.received()).containsExactly("c5");
          assertThat(alerts.gaps()).isOne();
        });
  }

  @SeededTest(runs = 1)
  void replacesALockThatWouldNeverExpire(Gen gen) {
    run(
        gen,
        alerts -> {
          alerts.operator.require(Request.put("/v1/kv/" + AlertReceiver.KEYS + "lock", "gone 1"));
          alerts.operator.sleep(ofSeconds(5));
          alerts.fail(1);

          alerts.assertEachOnce(ofSeconds(10));
        });
  }
}
