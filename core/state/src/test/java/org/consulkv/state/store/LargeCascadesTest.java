package org.consulkv.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Stamp;
import org.consulkv.state.StateVersion;
import org.consulkv.state.TestStore;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.ActivityRetention;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/// Commands with more changes than a transaction lists, and more rows than the activity log holds.
class LargeCascadesTest {
  private static final String NODE = "n";
  private static final int ROUNDS = 4;

  /// The file has the checksums that [Workload] gave with the classes of release 2.1.0.
  @ParameterizedTest
  @IntegrationTier
  @CsvFileSource(resources = "large-cascades-2.1.0.csv")
  void giveTheStateOfRelease21AtItsVersion(long seed, long checksum) {
    assertThat(new Workload(new Gen(seed, 1), 3).run().checksum()).isEqualTo(checksum);
  }

  @SeededTest(runs = 6)
  @IntegrationTier
  void keepTheChecksumAndTheSizeEqualToThoseOfTheRows(Gen gen) throws IOException {
    TestStore driver = new Workload(gen, StateVersion.latest()).run();
    var loaded = new TestStore();
    loaded.restore(driver.image());

    assertThat(driver.checksum()).isEqualTo(loaded.checksum());
    assertThat(driver.store.bytes()).isEqualTo(loaded.store.bytes());
  }

  @Test
  void wakeTheWatchersOfTheLastRowsThatTheyChange() {
    var driver = new TestStore();
    for (int i = 1000; i < 4000; i++) {
      driver.register(NODE, Service.of(NODE, "s" + i, "s" + i, 1));
    }
    var watches = new WatchSet();
    var _ = driver.store.snapshot().all(CatalogTables.SERVICE_NAME, "s3999", watches);
    var hasFired = new AtomicBoolean();
    var _ = watches.onChange(() -> hasFired.set(true));
    List<Object> removed = new ArrayList<>();
    driver.store.observe(change -> removed.add(change.before()));

    driver.apply(new CatalogCommand.Deregister(NODE, "", ""));

    assertThat(hasFired).isTrue();
    assertThat(removed).filteredOn(Service.class::isInstance).hasSize(3000);
  }

  /// Rounds in which many sessions lose their locks at once, in every way that this can happen.
  static final class Workload {
    private final Gen gen;
    private final TestStore driver;
    private long nowMillis = Duration.ofDays(20_000).toMillis();
    private long sessions;

    Workload(Gen gen, int version) {
      this.gen = gen;
      driver = new TestStore(version);
    }

    TestStore run() {
      for (int round = 0; round < ROUNDS; round++) {
        long maxBytes = gen.oneOf(1L, 2L, 8L) << 20;
        apply(new ActivityCommand.Configure(new ActivityRetention(Duration.ofDays(7), maxBytes)));
        if (gen.onceIn(3)) {
          var retention = new HistoryRetention(Duration.ofDays(7), 10, 1 << 20);
          apply(new HistoryCommand.Configure(retention, nowMillis));
        }
        apply(register(Check.PASSING));
        for (int i = gen.oneOf(20, 300, 900); i > 0; i--) {
          addSession();
        }
        nowMillis += gen.oneOf(0, 1, 11, -3) * 60_000L;
        // The second command shares the entry of the log with the large one.
        apply(endOfSessions(), register(Check.WARNING));
        if (gen.onceIn(4)) {
          apply(
              new RestoreCommand.Begin(1),
              new RestoreCommand.Chunk(1, 0, Bytes.owning(driver.image())));
          apply(new RestoreCommand.Commit(1, 1, null));
        }
      }
      assertThat(driver.store.snapshot().rows(Activity.TABLE).count()).isPositive();
      return driver;
    }

    private void addSession() {
      var id = new SessionId(new UUID(0, ++sessions));
      var session =
          new Session(
              id,
              gen.text("aЖ\"", 300),
              NODE,
              Duration.ZERO,
              gen.oneOf(Session.Behavior.values()),
              "",
              List.of("c"),
              null,
              null,
              null,
              0,
              0);
      List<Command> commands = new ArrayList<>(List.of(new SessionCommand.Create(session, "")));
      for (int lock = gen.below(20); lock > 0; lock--) {
        String padding = gen.onceIn(500) ? "x".repeat(gen.below(100_000)) : "";
        Key key = Key.of(gen.oneOf("a/", "b/") + gen.below(50_000) + padding);
        commands.add(new KvCommand.Lock(key, Bytes.EMPTY, 0, id.text()));
      }
      apply(commands.toArray(Command[]::new));
    }

    private Command endOfSessions() {
      var fail = new TxnOp.CheckOp(CatalogVerb.SET, Check.of(NODE, "c", "c", Check.CRITICAL));
      var deleteTree = new TxnOp.KvOp(KvVerb.DELETE_TREE, Key.of("a/"), Bytes.EMPTY, 0, 0, "");
      var rollBack = new TxnOp.KvOp(KvVerb.GET, Key.of("missing"), Bytes.EMPTY, 0, 0, "");
      return gen.oneOf(
          register(Check.CRITICAL),
          new CatalogCommand.Deregister(NODE, "", ""),
          new TxnCommand(List.of(fail, deleteTree)),
          new TxnCommand(List.of(deleteTree, fail)),
          new TxnCommand(List.of(fail, rollBack)));
    }

    private static Command register(String status) {
      return new CatalogCommand.Register(
          TestStore.node(NODE), false, Optional.empty(), List.of(Check.of(NODE, "c", "c", status)));
    }

    private void apply(Command... commands) {
      var stamp = new Stamp(nowMillis, "", null);
      driver.apply(
          List.of(commands).stream()
              .map(command -> new Command.Stamped(command, stamp))
              .toArray(Command[]::new));
    }
  }
}
