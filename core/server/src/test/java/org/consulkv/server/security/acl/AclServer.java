package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.security.acl.NewGrants.Link;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.Token;
import org.consulkv.testkit.time.SeededRandomSource;

/// A server that leads, denies by default, and has its built-in tokens and policies.
final class AclServer {
  static final String MANAGEMENT = "management";

  final TestServer node = new TestServer();
  final AclClient writes = new AclClient(node.server);
  final AclResolver resolver = new AclResolver(node.time, settings(""));
  final AclMaintenance upkeep = upkeep(MANAGEMENT);

  AclServer() {
    upkeep.start();
  }

  AclMaintenance upkeep(String initialManagement) {
    return new AclMaintenance(
        node.server.writes(),
        node.store::snapshot,
        node.time,
        node.time,
        new SeededRandomSource(initialManagement.length()),
        settings(initialManagement));
  }

  private static AclSettings settings(String initialManagement) {
    return new AclSettings(true, false, "dc1", initialManagement);
  }

  Snapshot state() {
    return node.store.snapshot();
  }

  void apply(Command command) {
    node.server.writes().propose(command).join();
  }

  /// A token with a new policy of this name.
  Token token(String policy, String rules) {
    writes.createPolicy(policy, "", rules, List.of()).join();
    return writes.createToken(newToken("", policies(policy))).join();
  }

  static NewGrants policies(String... names) {
    return new NewGrants(
        List.of(names).stream().map(name -> new Link("", name)).toList(),
        List.of(),
        List.of(),
        List.of());
  }

  boolean allows(Token token, Access access, String key) {
    return resolver.resolve(state(), token.secret()).authorizer().allows(Resource.KEY, access, key);
  }

  void assertUnknown(String secret) {
    assertThatThrownBy(() -> resolver.resolve(state(), secret))
        .hasMessage("ACL not found")
        .extracting(error -> ((ApiException) error).kind())
        .isEqualTo(ErrorKind.FORBIDDEN);
  }

  static void assertRefused(CompletableFuture<?> answer, String message) {
    assertThatThrownBy(answer::join).cause().isInstanceOf(ApiException.class).hasMessage(message);
  }

  /// A global token with random ids that does not expire.
  static NewToken newToken(String description, NewGrants grants) {
    return new NewToken("", "", description, List.of(), grants, false, "", "", Duration.ZERO, null);
  }
}
