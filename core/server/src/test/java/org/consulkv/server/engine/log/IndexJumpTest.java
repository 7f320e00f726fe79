package org.consulkv.server.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateImage;
import org.consulkv.state.StateVersion;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.restore.RestoreOutcome;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class IndexJumpTest {
  private static final String ALICE = "00000000-0000-4000-8000-00000000000a";
  private static final long GAP = 1_000_000;

  private final VirtualTime time = new VirtualTime();
  private final IndexJump jump = new IndexJump(time, () -> "cluster/1");
  private final Cluster old = new Cluster(StateVersion.latest());

  @Test
  void indexesContinueAMillionAboveBothStates() throws IOException {
    Cluster next = new Cluster(StateVersion.latest());
    lockOften(old);
    restore(next, old.image());
    assertThat(next.index()).isEqualTo(old.index() + GAP);

    long before = next.index();
    restore(next, old.image());
    assertThat(next.index()).isEqualTo(before + GAP);
  }

  @Test
  void repeatedCopiesOfAFollowedClusterSkipIndexesOnce() throws IOException {
    Cluster next = new Cluster(StateVersion.latest());
    for (int i = 0; i < 5; i++) {
      restore(next, old.image(), true);
    }
    assertThat(next.index()).isBetween(GAP, GAP + 100);
  }

  @Test
  void tokensExceedThoseOfEveryClusterThatHadTheSnapshot() throws IOException {
    byte[] image = old.image();
    long highest = lockOften(old);
    for (int i = 0; i < 2; i++) {
      time.advance(Duration.ofSeconds(1));
      Cluster next = new Cluster(StateVersion.latest());
      restore(next, image);
      assertThat(lock(next, "a")).isGreaterThan(highest).isEqualTo(nowMicros());
      highest = lockOften(next);
    }
  }

  @Test
  void heldLocksKeepTheirTokens() throws IOException {
    long first = lock(old, "first");
    restore(old, old.image());
    long second = lock(old, "second");
    time.advance(Duration.ofSeconds(1));
    restore(old, old.image());

    assertThat(lock(old, "first")).isEqualTo(first);
    assertThat(lock(old, "second")).isEqualTo(second);
  }

  @Test
  void aRestartKeepsTheOffset() throws IOException {
    restore(old, old.image());
    var restarted = new Cluster(StateVersion.latest());
    restarted.store.restore(new ByteArrayInputStream(old.image()));

    assertThat(lock(restarted, "a")).isEqualTo(lock(old, "a"));
    assertThat(restarted.store.checksums().at(old.index()))
        .isEqualTo(old.store.checksums().at(old.index()));
  }

  @Test
  void tokensRiseAlsoIfTheClockIsBehind() throws IOException {
    byte[] early = old.image();
    restore(old, early);
    byte[] late = old.image();
    long highest = lockOften(old);
    time.moveWallClock(Duration.ofMinutes(-1));

    Cluster next = new Cluster(StateVersion.latest());
    restore(next, late);
    restore(old, early);

    assertThat(lock(next, "a")).isGreaterThan(highest);
    assertThat(lock(old, "a")).isGreaterThan(highest);
  }

  @Test
  void tokensStayExactAsDoublesWithAnyClock() throws IOException {
    time.moveWallClock(Duration.ofDays(365_000));
    restore(old, old.image());
    restore(old, old.image());
    assertThat(lock(old, "a")).isLessThan(1L << 53);
  }

  @Test
  void tokensRiseInDataWhoseIndexHasJumpedInVersion5() throws IOException {
    Cluster jumped = new Cluster(StateVersion.INDEX_JUMPS);
    restore(jumped, jumped.image());
    assertThat(jumped.index()).isEqualTo(nowMicros());
    long held = lock(jumped, "held");
    assertThat(held).isEqualTo(jumped.index());
    byte[] image = jumped.image();
    jumped.apply(new Command.RaiseVersion(StateVersion.latest()));
    long highest = lockOften(jumped);
    assertThat(highest).isGreaterThan(held);

    time.advance(Duration.ofHours(1));
    restore(old, old.image()); // its offset must not add to the large index
    restore(old, image);

    assertThat(lock(old, "a")).isBetween(highest + 1, nowMicros() + 100);
    assertThat(lock(old, "held")).isEqualTo(held);
  }

  @Test
  void aRecoveryRaisesTokensByTheClockAndIndexesByAMillionOnce() {
    long before = old.index();
    assertThat(jump.isDueAfterRecovery(old.store.snapshot())).isTrue();

    old.apply(jump.afterRecovery(old.store.snapshot()));

    assertThat(old.index()).isEqualTo(before + GAP);
    assertThat(lock(old, "a")).isEqualTo(nowMicros());
    assertThat(jump.isDueAfterRecovery(old.store.snapshot())).isFalse();
  }

  @Test
  void aRecoveryInVersion5NeedsNoLaterVersion() {
    Cluster previous = new Cluster(StateVersion.INDEX_JUMPS);
    RestoreCommand.Jump command = jump.afterRecovery(previous.store.snapshot());

    assertThat(command).isEqualTo(new RestoreCommand.Jump(nowMicros(), 0, ""));
    assertThat(command.requiredVersion()).isEqualTo(StateVersion.INDEX_JUMPS);
  }

  private long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time.now());
  }

  /// The state of a cluster with one session.
  private static final class Cluster {
    final Store store = new Store();

    Cluster(int version) {
      var node = new Node("", "node", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
      var session =
          new Session(
              SessionId.parse(ALICE).orElseThrow(),
              "",
              "node",
              Duration.ZERO,
              Session.Behavior.RELEASE,
              "",
              List.of(),
              List.of(),
              List.of(),
              null,
              0,
              0);
      apply(
          new Command.RaiseVersion(version),
          new CatalogCommand.Register(node, false, Optional.empty(), List.of()),
          new SessionCommand.Create(session, ""));
    }

    Outcome apply(Command... commands) {
      return store.apply(Stream.of(commands).map(CommandCodec::encode).toList()).getLast();
    }

    long index() {
      return store.snapshot().index();
    }

    byte[] image() throws IOException {
      var out = new ByteArrayOutputStream();
      store.capture().writeTo(out);
      return out.toByteArray();
    }
  }

  /// Returns the token.
  private static long lock(Cluster cluster, String key) {
    cluster.apply(new KvCommand.Lock(Key.of(key), Bytes.EMPTY, 0, ALICE));
    return KvQueries.fence(cluster.store.snapshot(), Key.of(key));
  }

  /// Returns the last token.
  private static long lockOften(Cluster cluster) {
    for (int i = 0; i < 200; i++) {
      lock(cluster, "busy");
      cluster.apply(new KvCommand.Unlock(Key.of("busy"), Bytes.EMPTY, 0, ALICE));
    }
    return lock(cluster, "busy");
  }

  private void restore(Cluster cluster, byte[] image) throws IOException {
    restore(cluster, image, false);
  }

  private void restore(Cluster cluster, byte[] image, boolean isCopy) throws IOException {
    var upload = new ByteArrayOutputStream();
    StateImage.rewrite(
        new ByteArrayInputStream(image),
        upload,
        saved -> jump.afterRestore(cluster.store.snapshot(), saved, isCopy),
        CatalogTables.NODES,
        node -> node);
    assertThat(
            cluster.apply(
                new RestoreCommand.Begin(1),
                new RestoreCommand.Chunk(1, 0, Bytes.owning(upload.toByteArray())),
                new RestoreCommand.Commit(1, 1, null)))
        .isInstanceOf(RestoreOutcome.Restored.class);
  }
}
