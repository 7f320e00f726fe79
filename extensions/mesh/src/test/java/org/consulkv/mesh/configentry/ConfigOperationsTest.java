package org.consulkv.mesh.configentry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue;
import org.junit.jupiter.api.Test;

class ConfigOperationsTest {
  private final TestServer node = new TestServer();
  private final List<String> audited = new ArrayList<>();

  private final AuditTrail audit =
      new AuditTrail() {
        @Override
        public void concerns(Supplier<List<String>> resources) {
          audited.addAll(resources.get());
        }

        @Override
        public void denied() {
          audited.add("denied");
        }
      };

  @Test
  void deniesAConfigurationEntryWithoutWaitingForALeader() {
    node.log.lead(false);
    var put =
        new ConfigOperations.Put(
            ConfigEntry.of(ConfigEntry.SERVICE_DEFAULTS, "web", ConfigValue.Fields.NONE),
            OptionalLong.empty());
    var keysOnly = Authorizer.of(List.of(Rule.prefix(Resource.KEY, "a/", Access.WRITE)), false);
    var envelope =
        Envelope.of(
            Caller.of(() -> ResolvedToken.of(keysOnly), audit, CallerId.SYSTEM), Runnable::run);

    assertThat(node.server.gateway().execute(envelope, put).exceptionNow())
        .isInstanceOf(PermissionDeniedException.class);
    assertThat(audited).containsExactly("service-defaults:web", "denied");
  }
}
