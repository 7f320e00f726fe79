package org.consulkv.server.discovery.agentless;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.TestServer;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A restore makes a snapshot the state of this datacenter at this time.
class RestoredStateTest {
  private static final Duration TTL = AgentlessServer.TTL;

  @TempDir Path spool;

  private final AgentlessServer web = new AgentlessServer();
  private final TestServer node = web.node;

  private void saveAndRestoreAfter(Duration time) throws IOException {
    SnapshotOperations snapshots = node.server.capability(SnapshotOperations.class);
    var archive = new ByteArrayOutputStream();
    snapshots.save().writeTo(archive);
    node.time.advance(time);
    var restore =
        new SnapshotOperations.Restore(
            new ByteArrayInputStream(archive.toByteArray()), spool, false);
    node.run(restore).join();
  }

  private void assertEndsAfter(Duration time, BooleanSupplier lasts) {
    node.time.advance(time.minusSeconds(1));
    assertThat(lasts.getAsBoolean()).as("a second before").isTrue();
    node.time.advance(ofSeconds(2));
    assertThat(lasts.getAsBoolean()).as("a second after").isFalse();
  }

  /// The restore comes shortly before the original would end, or after it has ended.
  @ParameterizedTest
  @ValueSource(ints = {15, 25})
  void aSessionEndsAfterTwiceItsTtl(int seconds) throws IOException {
    var session = new NewSession("node1", "", ZERO, "", "10s", List.of(), List.of(), List.of());
    var created =
        node.server
            .capability(Sessions.class)
            .create(session, Caller.SYSTEM, node.server.writes())
            .join();
    assertThat(node.lock("lock", created.id().text())).isTrue();

    saveAndRestoreAfter(ofSeconds(seconds));

    assertEndsAfter(
        TTL.multipliedBy(2), () -> node.get("lock").orElseThrow().session().isPresent());
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 25})
  void aKeyEndsAfterItsRemainingTime(int seconds) throws IOException {
    var set = new KvCommand.Set(Key.of("k"), Bytes.EMPTY, 0);
    node.server.writes().propose(new ExtendedKvCommand.Write(set, TTL, null)).join();

    saveAndRestoreAfter(ofSeconds(seconds));

    assertEndsAfter(TTL, () -> node.get("k").isPresent());
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 25})
  void aCheckFailsAfterItsTtl(int seconds) throws IOException {
    web.start("a", ZERO);

    saveAndRestoreAfter(ofSeconds(seconds));

    assertEndsAfter(TTL, () -> web.status("a").orElseThrow().equals(Check.PASSING));
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 200})
  void aCriticalInstanceIsRemovedAfterItsWholeTime(int seconds) throws IOException {
    web.start("a", ofMinutes(2));
    web.send("a", Beat.of(Check.CRITICAL, "failed"));
    node.time.advance(TTL.plusSeconds(1));

    saveAndRestoreAfter(ofSeconds(seconds));

    assertEndsAfter(ofMinutes(2), () -> web.status("a").isPresent());
  }

  @Test
  void allNodesBelongToThisDatacenter() throws IOException {
    node.server
        .writes()
        .propose(
            new AgentlessCommand.Register(
                "old", Optional.empty(), List.of(), false, 0, Registrant.UNKNOWN))
        .join();
    web.start("a", ZERO);
    var far = new Node("", "far", "10.0.0.2", "old", null, null, Locality.NONE, 0, 0);
    node.server
        .writes()
        .propose(new CatalogCommand.Register(far, false, Optional.empty(), List.of()))
        .join();
    List<Node> before = web.state().rows(CatalogTables.NODES).toList();
    assertThat(before).filteredOn(it -> it.datacenter().equals("old")).hasSize(2);

    saveAndRestoreAfter(ZERO);

    assertThat(web.state().rows(CatalogTables.NODES).toList())
        .isEqualTo(before.stream().map(it -> it.withDatacenter("dc1")).toList());
    assertThat(web.status("a")).contains(Check.PASSING);
  }
}
