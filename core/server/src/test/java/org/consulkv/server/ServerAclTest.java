package org.consulkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.state.Outcome;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ServerAclTest {
  private final Store store = new Store();

  private Server lead(AclSettings acl) {
    VirtualTime time = new VirtualTime();
    DirectLog<Outcome> log = new DirectLog<>(store);
    ServerConfig config =
        ServerConfig.of("node1", "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", "dc1", "127.0.0.1", acl);
    Server server = Server.start(log, store, time, time, new SeededRandomSource(1), config);
    log.lead(true);
    return server;
  }

  private boolean hasAnonymousToken() {
    return AclQueries.token(store.snapshot(), WatchSet.NONE, Token.ANONYMOUS).value().isPresent();
  }

  @Test
  void createsTheBuiltInTokensAndPolicyWhenItLeads() {
    Server server = lead(new AclSettings(true, false, "dc1", "root"));
    assertThat(hasAnonymousToken()).isTrue();
    assertThat(
            server
                .capability(AclResolver.class)
                .resolve(store.snapshot(), "root")
                .token()
                .orElseThrow()
                .grants()
                .policies())
        .containsExactly(Policy.GLOBAL_MANAGEMENT);
  }

  @Test
  void writesNothingAndAllowsEverythingWithoutAccessControl() {
    Server server = lead(AclSettings.DISABLED);
    assertThat(hasAnonymousToken()).isFalse();
    assertThat(
            server
                .capability(AclResolver.class)
                .resolve(store.snapshot(), "whatever")
                .authorizer()
                .allows(Resource.ACL, Access.WRITE))
        .isTrue();
  }
}
