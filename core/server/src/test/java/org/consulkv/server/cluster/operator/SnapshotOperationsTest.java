package org.consulkv.server.cluster.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.blocking.BlockingQuery;
import org.consulkv.server.engine.blocking.Waiter;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotOperationsTest {
  @TempDir Path spool;

  private final TestServer node = new TestServer();

  private record Get(Key key) implements BlockingQuery<Optional<KvEntry>> {
    @Override
    public Indexed<Optional<KvEntry>> evaluate(Snapshot snapshot, WatchSet watches) {
      return KvQueries.get(snapshot, watches, key);
    }
  }

  @Test
  void restoresTheSavedStateAndRemovesLaterChanges() throws IOException {
    for (int i = 0; i < 30_000; i++) {
      node.put("key" + i, "a value that takes some room " + i);
    }
    byte[] archive = save();
    node.put("key7", "changed");
    node.put("later", "x");
    long before = node.store.snapshot().index();

    node.server
        .capability(SnapshotOperations.class)
        .restore(
            Caller.SYSTEM,
            new SnapshotOperations.Restore(new ByteArrayInputStream(archive), spool, false));

    assertThat(value("key7")).isEqualTo("a value that takes some room 7");
    assertThat(node.get("later")).isEmpty();
    assertThat(node.store.snapshot().index()).isGreaterThan(before);
  }

  @Test
  void continuesAMillionAboveTheIndexesOfTheSnapshot() throws IOException {
    for (int i = 0; i < 200; i++) {
      node.put("a", "" + i);
    }
    long saved = node.store.snapshot().index();

    var next = new TestServer();
    restore(next, save());

    assertThat(next.store.snapshot().restoreIndex()).isEqualTo(saved + 1_000_000);
    assertThat(next.get("a")).isEqualTo(node.get("a"));
  }

  private void restore(TestServer server, byte[] archive) {
    var _ =
        server
            .run(new SnapshotOperations.Restore(new ByteArrayInputStream(archive), spool, false))
            .join();
  }

  private final List<Long> answered = new ArrayList<>();

  /// Asks and notes the index of the answer in `answered`, now or when it comes.
  private void ask(String key, long askedIndex) {
    Waiter<Optional<KvEntry>> waiter =
        new Waiter<>() {
          @Override
          public Executor executor() {
            return Runnable::run;
          }

          @Override
          public void answer(Indexed<Optional<KvEntry>> result) {
            answered.add(result.index());
          }

          @Override
          public void fail(RuntimeException failure) {
            throw failure;
          }
        };
    var _ = node.server.blockingQueries().ask(new Get(Key.of(key)), 0, askedIndex, waiter);
  }

  @Test
  void answersAllBlockingQueriesEvenForAnIndexThatWasNotReachedYet() throws IOException {
    node.put("a", "1");
    byte[] archive = save();
    ask("a", Long.MAX_VALUE);
    ask("missing", Long.MAX_VALUE);
    assertThat(answered).isEmpty();
    node.server
        .capability(SnapshotOperations.class)
        .restore(
            Caller.SYSTEM,
            new SnapshotOperations.Restore(new ByteArrayInputStream(archive), spool, false));
    assertThat(answered).hasSize(2);
    assertThat(node.server.blockingQueries().parked()).isZero();
  }

  @Test
  void answersQueriesImmediatelyIfTheirIndexIsFromBeforeTheRestore() throws IOException {
    node.put("a", "1");
    long saved = node.get("a").orElseThrow().modifyIndex();
    byte[] archive = save();
    node.put("a", "2");
    long lost = node.get("a").orElseThrow().modifyIndex();
    node.server
        .capability(SnapshotOperations.class)
        .restore(
            Caller.SYSTEM,
            new SnapshotOperations.Restore(new ByteArrayInputStream(archive), spool, false));
    long restored = node.store.snapshot().restoreIndex();

    ask("a", lost);
    assertThat(answered).containsExactly(restored);
    ask("a", saved);
    ask("a", restored);
    assertThat(answered).hasSize(1);
    ask("a", lost); // while others wait
    assertThat(answered).containsExactly(restored, restored);

    node.put("a", "3");
    long changed = node.get("a").orElseThrow().modifyIndex();
    assertThat(answered).containsExactly(restored, restored, changed, changed);
  }

  @Test
  void changesNothingWhenTheArchiveIsDamaged() throws IOException {
    node.put("a", "1");
    byte[] archive = save();
    node.put("a", "2");
    long index = node.store.snapshot().index();
    archive[archive.length / 2] ^= 1;
    InputStream damaged = new ByteArrayInputStream(archive);
    assertThatThrownBy(() ->
            node.server
                .capability(SnapshotOperations.class)
                .restore(Caller.SYSTEM, new SnapshotOperations.Restore(damaged, spool, false)))
        .isInstanceOf(ApiException.class);
    assertThat(value("a")).isEqualTo("2");
    assertThat(node.store.snapshot().index()).isEqualTo(index);
  }

  @Test
  void refusesToSaveInAForeignFormatWithoutAnExtension() {
    var save =
        node.server
            .gateway()
            .execute(Envelope.ofSystem(), new SnapshotOperations.Save("consul", false));

    assertThatThrownBy(save::join)
        .cause()
        .isInstanceOf(ApiException.class)
        .hasMessage("format must be native: this server has no extension for others");
  }

  @Test
  void refusesToRestoreAForeignFormatWithoutAnExtension() throws IOException {
    node.put("a", "1");
    SnapshotOperations snapshots = node.server.capability(SnapshotOperations.class);

    try (InputStream archive =
        Files.newInputStream(Path.of("../../tests/conformance/snapshots/consul-1.10.12.snap"))) {
      assertThatThrownBy(() ->
              snapshots.restore(
                  Caller.SYSTEM, new SnapshotOperations.Restore(archive, spool, false)))
          .isInstanceOf(ApiException.class)
          .hasMessage("failed to restore the snapshot: not a consul-kv snapshot");
    }
    assertThat(value("a")).isEqualTo("1");
  }

  @Test
  void refusesASecondRestoreAtTheSameTime() throws IOException {
    node.put("a", "1");
    byte[] archive = save();
    SnapshotOperations snapshots = node.server.capability(SnapshotOperations.class);
    InputStream outer =
        new FilterInputStream(new ByteArrayInputStream(archive)) {
          @Override
          public int read(byte[] buffer, int offset, int length) throws IOException {
            var inner = new ByteArrayInputStream(archive);
            assertThatThrownBy(() ->
                    snapshots.restore(
                        Caller.SYSTEM, new SnapshotOperations.Restore(inner, spool, false)))
                .hasMessage("another snapshot is being restored; try again later");
            return super.read(buffer, offset, length);
          }
        };
    snapshots.restore(Caller.SYSTEM, new SnapshotOperations.Restore(outer, spool, false));
    snapshots.restore(
        Caller.SYSTEM,
        new SnapshotOperations.Restore(new ByteArrayInputStream(archive), spool, false));
    assertThat(value("a")).isEqualTo("1");
  }

  @Test
  void refusesARestoreWhoseTokenLostItsPermissionDuringTheUpload() throws IOException {
    node.put("a", "1");
    byte[] archive = save();
    node.put("a", "2");
    var in = new ByteArrayInputStream(archive);
    Authorizer nothing = Authorizer.of(List.of(), false);
    Caller caller =
        Caller.of(
            () ->
                ResolvedToken.of(
                    in.available() == archive.length ? Authorizer.UNRESTRICTED : nothing),
            AuditTrail.NONE,
            CallerId.SYSTEM);

    var restore =
        node.server
            .gateway()
            .execute(
                Envelope.of(caller, Runnable::run),
                new SnapshotOperations.Restore(in, spool, false));

    assertThatThrownBy(restore::join).cause().isInstanceOf(PermissionDeniedException.class);
    assertThat(value("a")).isEqualTo("2");
  }

  @Test
  void savesForASecondCallerWhileTheSavesOfOneAreStuck() {
    var first = new CompletableFuture<Boolean>();
    var others = new CompletableFuture<Boolean>();
    try {
      List<CompletableFuture<?>> noisy = new ArrayList<>(List.of(saveAfter(first, "10.0.0.1")));
      for (int i = 0; i < 300; i++) {
        noisy.add(saveAfter(others, "10.0.0.1"));
      }
      assertThat(noisy.getLast())
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withMessageContaining("too many snapshots of this caller");
      CompletableFuture<?> second = saveAfter(CompletableFuture.completedFuture(true), "10.0.0.2");

      first.complete(true);

      assertThat(second).succeedsWithin(Duration.ofSeconds(30));
    } finally {
      others.complete(true);
    }
  }

  /// Starts a save that blocks on its thread until `proceed` completes.
  private CompletableFuture<?> saveAfter(CompletableFuture<Boolean> proceed, String address) {
    Caller caller =
        Caller.of(
            () -> {
              if (Thread.currentThread().getName().startsWith("snapshot-archive")) {
                var _ = proceed.join();
              }
              return ResolvedToken.of(Authorizer.UNRESTRICTED);
            },
            AuditTrail.NONE,
            CallerId.ofAddress(address));
    return node.server
        .gateway()
        .execute(Envelope.of(caller, Runnable::run), SnapshotOperations.Save.NATIVE);
  }

  @Test
  void reportsWhyTheLogRefused() throws IOException {
    node.put("a", "1");
    byte[] archive = save();
    node.log.failWith(Reason.STORAGE);
    InputStream in = new ByteArrayInputStream(archive);
    assertThatThrownBy(() ->
            node.server
                .capability(SnapshotOperations.class)
                .restore(Caller.SYSTEM, new SnapshotOperations.Restore(in, spool, false)))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("the log cannot be written");
    node.log.failWith(null);
    node.server
        .capability(SnapshotOperations.class)
        .restore(
            Caller.SYSTEM,
            new SnapshotOperations.Restore(new ByteArrayInputStream(archive), spool, false));
  }

  private byte[] save() throws IOException {
    var out = new ByteArrayOutputStream();
    node.server.capability(SnapshotOperations.class).save().writeTo(out);
    return out.toByteArray();
  }

  private String value(String key) {
    return node.get(key).orElseThrow().value().toUtf8();
  }
}
