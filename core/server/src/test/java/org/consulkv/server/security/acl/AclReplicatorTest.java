package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.Server;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.RemoteReader;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AclReplicatorTest {
  private static final String READ = "operator = \"read\"";
  private final ReplicatedServers servers = new ReplicatedServers(true, "deny");

  private static List<AclEntry> globalEntries(Server server) {
    Snapshot state = server.reads().snapshot();
    List<AclEntry> all = new ArrayList<>(AclQueries.policies(state, WatchSet.NONE).value());
    all.addAll(AclQueries.roles(state, WatchSet.NONE, Optional.empty()).value());
    AclQueries.tokens(state, WatchSet.NONE, AclQueries.TokenFilter.ALL).value().stream()
        .filter(token -> !token.local())
        .forEach(all::add);
    return all.stream().map(entry -> entry.withIndexes(0, 0)).toList();
  }

  private AclReplicator.Status status() {
    return servers.secondary.capability(AclReplicator.class).status();
  }

  @SeededTest(runs = 40)
  void convergesAfterRandomChangesOutagesAndRestarts(Gen gen) {
    var pair = new ReplicatedServers(true, "deny");
    for (int step = 0; step < 80; step++) {
      switch (gen.below(10)) {
        case 0 -> pair.reachable = !pair.reachable;
        case 1 -> pair.secondary.capability(AclReplicator.class).restart();
        case 2 -> pair.advanceSeconds(gen.below(20));
        default -> pair.primary.writes().propose(change(gen, step)).join();
      }
    }
    pair.reachable = true;
    pair.advanceSeconds(20);
    assertThat(globalEntries(pair.secondary)).isEqualTo(globalEntries(pair.primary));
    long index = pair.secondary.reads().snapshot().index();
    pair.advanceSeconds(90);
    assertThat(pair.secondary.reads().snapshot().index()).isEqualTo(index);
  }

  /// Few ids and names, so that names and secrets move from one entry to another.
  private static AclCommand change(Gen gen, int step) {
    AclId id = new AclId(new UUID(1, gen.below(3)));
    String name = gen.oneOf("a", "A", "b", "c");
    AclEntry named =
        gen.onceIn(2)
            ? new Policy(id, name, "", READ, List.of(), 0, 0)
            : new Role(id, name, "", Grants.of(id), 0, 0);
    return gen.oneOf(
        new AclCommand.Create(named),
        new AclCommand.Create(named),
        new AclCommand.Update(named),
        new AclCommand.Create(Token.of(id, name, "", Grants.of(id), Instant.ofEpochSecond(step))),
        new AclCommand.DeletePolicy(id),
        new AclCommand.DeleteRole(id),
        new AclCommand.DeleteToken(id));
  }

  @Test
  void replicatesARevocationWithoutWaitingForATimer() {
    Token token = servers.token(READ);
    assertThat(servers.access(token.secret())).as("before the first round").isEqualTo("read");
    servers.advanceSeconds(1);
    new AclClient(servers.primary).deleteToken(token.accessor()).join();
    assertThat(servers.access(token.secret())).isEqualTo("ACL not found");
  }

  @Test
  void replicatedTokensWorkWhileThePrimaryIsDown() {
    Token token = servers.token(READ);
    servers.advanceSeconds(1);
    servers.reachable = false;
    servers.advanceSeconds(100);
    assertThat(servers.access(token.secret())).isEqualTo("read");
    assertThat(status().lastErrorMessage()).isEqualTo("No path to datacenter");
    assertThat(status().lastError()).isAfter(status().lastSuccess());
  }

  @Test
  void localTokensStayInTheirDatacenter() {
    Token ofPrimary = ReplicatedServers.localToken(servers.primary).join();
    servers.advanceSeconds(1);
    Token ofSecondary = ReplicatedServers.localToken(servers.secondary).join();
    servers.advanceSeconds(100);
    assertThat(servers.access(ofPrimary.secret())).isEqualTo("ACL not found");
    assertThat(servers.access(ofSecondary.secret())).isEqualTo("write");
    assertThat(servers.access("ignored")).as("initial_management").isEqualTo("ACL not found");
  }

  @Test
  void usesThePrimaryUntilAllBatchesHaveArrived() {
    for (int i = 0; i < 4; i++) {
      servers.token(READ + " #" + "x".repeat(300_000));
    }
    servers.advanceSeconds(0);
    assertThat(globalEntries(servers.secondary)).isNotEmpty().allMatch(Policy.class::isInstance);
    assertThat(status().lastSuccess()).isNull();
    assertThat(servers.access(ReplicatedServers.ROOT)).isEqualTo("write");
    servers.advanceSeconds(1);
    assertThat(globalEntries(servers.secondary)).isEqualTo(globalEntries(servers.primary));
    assertThat(status().indexes().tokens())
        .isEqualTo(servers.primary.reads().snapshot().lastIndex(AclTables.TOKENS));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsADenyRuleWhileItsNameMovesInAnEarlierBatch(boolean ofRole) {
    AclId successor = new AclId(new UUID(1, 1));
    AclId denying = new AclId(new UUID(1, 2));
    String large = "x".repeat(300_000);
    String deny = "operator = \"deny\"";
    create(new Policy(denying, "a", "", deny, List.of(), 0, 0));
    create(new Role(denying, "a", "", Grants.of(denying), 0, 0));
    new AclClient(servers.primary).createPolicy("read", "", READ, List.of()).join();
    List<NewGrants.Link> roles = ofRole ? List.of(new NewGrants.Link("", "a")) : List.of();
    NewGrants grants = ofRole ? AclServer.policies("read") : AclServer.policies("read", "a");
    var token = new NewToken("", "", "", roles, grants, false, "", "", Duration.ZERO, null);
    String secret = new AclClient(servers.primary).createToken(token).join().secret();
    servers.advanceSeconds(1);
    String denied = servers.access(secret);
    assertThat(denied).isNotEqualTo("read");

    servers.reachable = false;
    if (ofRole) {
      update(new Role(denying, "b", large, Grants.of(denying), 0, 0));
      create(new Role(successor, "a", large, Grants.of(denying), 0, 0));
    } else {
      update(new Policy(denying, "b", large, deny, List.of(), 0, 0));
      create(new Policy(successor, "a", large, READ, List.of(), 0, 0));
    }
    servers.reachable = true;
    for (int step = 0; step < 100; step++) {
      servers.time.advance(Duration.ofMillis(50));
      assertThat(servers.access(secret)).isEqualTo(denied);
    }
    assertThat(globalEntries(servers.secondary)).isEqualTo(globalEntries(servers.primary));
  }

  private void create(AclEntry entry) {
    servers.primary.writes().propose(new AclCommand.Create(entry)).join();
  }

  private void update(AclEntry entry) {
    servers.primary.writes().propose(new AclCommand.Update(entry)).join();
  }

  @Test
  void replicatesNoSecretsWithAReadOnlyToken() {
    servers.replicationToken = servers.token("acl = \"read\"").secret();
    servers.advanceSeconds(5);
    assertThat(globalEntries(servers.secondary)).isEmpty();
    assertThat(status().lastErrorMessage()).contains("lacks acl:write");
  }

  @Test
  void replicatesOnlyPoliciesAndRolesWithoutTokenReplication() {
    var pair = new ReplicatedServers(false, "deny");
    pair.replicationToken = pair.token("acl = \"read\"").secret();
    pair.advanceSeconds(1);
    assertThat(globalEntries(pair.secondary)).hasSize(3).allMatch(Policy.class::isInstance);
    AclServer.assertRefused(
        ReplicatedServers.localToken(pair.secondary),
        "Local tokens are disabled: set acl.enable_token_replication");
  }

  @Test
  void discardsTheAnswerToAFormerLeader() {
    servers.advanceSeconds(1);
    servers.secondary.capability(AclReplicator.class).stop();
    Token token = servers.token(READ);
    servers.advanceSeconds(100);
    assertThat(servers.access(token.secret())).isEqualTo("ACL not found");
    assertThat(status().running()).isFalse();
  }

  /// Another leader may have replicated later changes meanwhile.
  @Test
  void appliesNoAnswerThatArrivesAfterItHasStopped() {
    Queue<Runnable> delayed = new ArrayDeque<>();
    AclReplicator replicator = servers.secondary.capability(AclReplicator.class);
    var slow =
        new RemoteReader() {
          @Override
          public <T> CompletableFuture<Indexed<T>> read(
              Read<T> read, String token, QueryOptions options) {
            return servers.read(read, token, options).thenApplyAsync(it -> it, delayed::add);
          }
        };
    replicator.connect(slow, () -> ReplicatedServers.ROOT);
    servers.advanceSeconds(0);
    assertThat(status().running()).isTrue();

    replicator.stop();
    delayed.remove().run();
    assertThat(globalEntries(servers.secondary)).isEmpty();

    replicator.start();
    servers.advanceSeconds(0);
    delayed.remove().run();
    assertThat(globalEntries(servers.secondary)).isEqualTo(globalEntries(servers.primary));
  }

  @Test
  void aSecondaryWritesNoPoliciesRolesOrGlobalTokens() {
    AclClient writes = new AclClient(servers.secondary);
    String refusal = "Only the primary datacenter can write policies, roles and global tokens";

    AclServer.assertRefused(writes.createPolicy("p", "", "", List.of()), refusal);
    AclServer.assertRefused(writes.createRole("r", "", NewGrants.NONE), refusal);
    AclServer.assertRefused(writes.createToken(AclServer.newToken("", NewGrants.NONE)), refusal);
    AclServer.assertRefused(
        writes.bootstrap(0, ""), "Only the primary datacenter can be bootstrapped");
  }

  @Test
  void thePrimaryAdmitsOnlyTokensThatMayReadAccessControl() {
    var compare =
        new ReplicationReads.Compare(new ReplicaDigest(List.of(), List.of(), List.of()), false);

    assertThat(
            servers.read(compare, servers.token("acl = \"read\"").secret(), QueryOptions.DEFAULT))
        .isCompleted();
    AclServer.assertRefused(
        servers.read(compare, servers.token(READ).secret(), QueryOptions.DEFAULT),
        "Permission denied: the replication token lacks acl:read");
  }
}
