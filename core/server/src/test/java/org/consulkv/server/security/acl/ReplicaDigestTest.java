package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.junit.jupiter.api.Test;

class ReplicaDigestTest {
  private static final ReplicaDigest EMPTY = new ReplicaDigest(List.of(), List.of(), List.of());

  private final AclServer primary = new AclServer();

  /// A replica that has the anonymous token counts as complete.
  @Test
  void sendsTheAnonymousTokenLast() {
    List<AclEntry> entries = EMPTY.changesTo(primary.state(), true).command().entries();

    assertThat(entries)
        .map(entry -> entry instanceof Token token ? token.secret() : "policy")
        .containsExactly("policy", "policy", AclServer.MANAGEMENT, Token.ANONYMOUS_SECRET);
  }

  @Test
  void sendsAnEntryAloneIfItIsLargerThanABatch() {
    primary.writes.createPolicy("a", "x".repeat(600_000), "", List.of()).join();

    ReplicationReads.Changes changes = EMPTY.changesTo(primary.state(), true);

    assertThat(changes.command().entries())
        .map(entry -> ((Policy) entry).name())
        .containsExactly("a");
    assertThat(changes.complete()).isFalse();
  }

  @Test
  void refusesAShortHash() {
    assertThatThrownBy(() -> new ReplicaDigest.Hash(new AclId(new UUID(7, 1)), Bytes.EMPTY))
        .hasMessageContaining("a hash has 0 bytes");
  }

  @Test
  void isIncompleteWhileDeletionsOfAnyKindRemain() {
    List<ReplicaDigest.Hash> many = new ArrayList<>();
    for (int i = 0; i < 4_097; i++) {
      many.add(new ReplicaDigest.Hash(new AclId(new UUID(7, i)), Bytes.owning(new byte[32])));
    }

    assertThat(
            List.of(
                new ReplicaDigest(many, List.of(), List.of()),
                new ReplicaDigest(List.of(), many, List.of()),
                new ReplicaDigest(List.of(), List.of(), many)))
        .noneMatch(replica -> replica.changesTo(primary.state(), true).complete());
    assertThat(EMPTY.changesTo(primary.state(), true).complete()).isTrue();
  }
}
