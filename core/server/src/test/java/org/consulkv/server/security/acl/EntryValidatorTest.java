package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.acl.AclId;
import org.junit.jupiter.api.Test;

class EntryValidatorTest {
  private final AclClient writes = new AclServer().writes;

  @Test
  void checksNamesAndDatacentersOfPoliciesAndRoles() {
    AclId id = writes.createPolicy("p", "", "", List.of()).join().id();

    assertRefused(writes.updatePolicy(id, "a b", "", "", List.of()), "invalid Name");
    assertRefused(writes.updatePolicy(id, "p", "", "", List.of("a b")), "invalid datacenter name");
    assertRefused(writes.createRole("a b", "", NewGrants.NONE), "invalid Name");
  }

  @Test
  void refusesToBootstrapWithASecretThatIsNoUuid() {
    assertRefused(writes.bootstrap(0, "password"), "must be a UUID");
  }

  private static void assertRefused(CompletableFuture<?> answer, String phrase) {
    assertThatThrownBy(answer::join)
        .cause()
        .isInstanceOf(ApiException.class)
        .hasMessageContaining(phrase);
  }
}
