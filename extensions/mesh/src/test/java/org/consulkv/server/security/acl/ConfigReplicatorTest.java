package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.consulkv.mesh.configentry.ConfigOperations;
import org.consulkv.mesh.configentry.ConfigReplicator;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

/// In this package because it shares [ReplicatedServers] with the replication of ACLs.
class ConfigReplicatorTest {
  private final ReplicatedServers servers = new ReplicatedServers(true, "deny");
  private final Replication replication = new Replication("dc2", "dc1");
  private final ConfigReplicator replicator =
      new ConfigReplicator(
          servers.secondary.localReplica(),
          replication,
          servers,
          () -> servers.replicationToken,
          servers.time);

  private static void put(Server server, String kind, String name, String protocol) {
    Fields data = Fields.NONE.with("Name", new Text(name)).with("Protocol", new Text(protocol));
    server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new ConfigOperations.Put(ConfigEntry.of(kind, name, data), OptionalLong.empty()))
        .join();
  }

  private static List<ConfigEntry> entries(Server server) {
    return ConfigQueries.all(server.reads().snapshot(), WatchSet.NONE).value().stream()
        .map(entry -> ConfigEntry.of(entry.kind(), entry.name(), entry.data()))
        .toList();
  }

  private void assertEqualAfterSeconds(int seconds) {
    servers.advanceSeconds(seconds);
    assertThat(entries(servers.secondary)).isEqualTo(entries(servers.primary));
    assertThat(replicator.isHealthy()).isTrue();
  }

  private boolean isComplete(Replication of) {
    return of.isComplete(Replication.Data.CONFIG, servers.secondary.reads().snapshot());
  }

  @Test
  void aReplicaIsCompleteOnlyForThePrimaryThatItHasCopied() {
    assertThat(isComplete(replication)).isFalse();
    replicator.start();
    assertEqualAfterSeconds(1);

    assertThat(isComplete(replication)).isTrue();
    assertThat(isComplete(new Replication("dc2", "dc3"))).isFalse();
  }

  @Test
  void replacesEntriesThatDependOnEachOtherOrDifferInCase() {
    put(servers.secondary, "service-defaults", "web", "http");
    put(servers.secondary, "service-router", "web", "");
    put(servers.primary, "service-defaults", "WEB", "tcp");
    replicator.start();
    assertEqualAfterSeconds(1);
  }

  @Test
  void copiesChangesAtOnceAndWritesNothingOtherwise() {
    replicator.start();
    assertEqualAfterSeconds(1);
    put(servers.primary, "service-defaults", "größe", "tcp");
    assertEqualAfterSeconds(1);
    assertThat(replicator.index()).isEqualTo(servers.primary.reads().snapshot().index());
    long index = servers.secondary.reads().snapshot().index();
    assertEqualAfterSeconds(100);
    assertThat(servers.secondary.reads().snapshot().index()).isEqualTo(index);
    servers
        .primary
        .gateway()
        .execute(Envelope.ofSystem(), new ConfigOperations.Delete("service-defaults", "größe"))
        .join();
    assertEqualAfterSeconds(1);
  }

  @Test
  void splitsALargeDifferenceAndDeletesLast() {
    put(servers.secondary, "service-intentions", "old", "");
    for (String name : List.of("a", "b", "c")) {
      put(servers.primary, "service-intentions", name, "x".repeat(300_000));
    }
    replicator.start();
    servers.time.advance(Duration.ofMillis(150));
    assertThat(entries(servers.secondary))
        .extracting(ConfigEntry::name)
        .containsExactly("a", "b", "old");
    assertThat(isComplete(replication)).isFalse();
    assertEqualAfterSeconds(1);
  }

  @Test
  void keepsTheReplicaWhileTheTokenCannotReadEverything() {
    put(servers.secondary, "service-intentions", "db", "");
    servers.replicationToken =
        servers
            .token(
                """
                service_prefix "" { policy = "read" }
                service "db" { policy = "read" intentions = "deny" }
                """)
            .secret();
    replicator.start();
    servers.advanceSeconds(60);
    assertThat(replicator.isHealthy()).isFalse();
    assertThat(entries(servers.secondary)).hasSize(1);

    servers.replicationToken = servers.token("acl = \"write\"").secret();
    assertEqualAfterSeconds(10);
  }
}
