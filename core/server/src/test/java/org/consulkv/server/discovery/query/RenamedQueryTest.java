package org.consulkv.server.discovery.query;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.security.acl.RuleParser;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.PreparedQuery.Template;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.query.QueryId;
import org.junit.jupiter.api.Test;

class RenamedQueryTest {
  private final TestServer one = new TestServer();

  private static PreparedQuery named(String name) {
    var id = new QueryId(new UUID(0, 0));
    return new PreparedQuery(id, name, "", "", ServiceQuery.of("a"), "", Template.NONE, 0, 0);
  }

  @Test
  void aQueryThatIsRenamedAfterItsAuthorizationIsAuthorizedAgain() {
    String id = one.run(new QueryOperations.Create("", named("mine"))).join().text();
    Authorizer rules =
        Authorizer.of(RuleParser.parse("query \"mine\" { policy = \"write\" }"), false);
    Action<Void> deleteDuringRename =
        new Action<>() {
          @Override
          public Permission permission(Context context) {
            return Permission.NONE;
          }

          @Override
          public CompletableFuture<Void> run(Context context) {
            return QueryOperations.change(
                context,
                id,
                stored -> {
                  one.run(new QueryOperations.Update(id, named("theirs"))).join();
                  return new QueryCommand.Delete(stored.id());
                });
          }
        };
    var deleted =
        one.server
            .gateway()
            .execute(
                Envelope.of(
                    Caller.of(() -> ResolvedToken.of(rules), AuditTrail.NONE, CallerId.SYSTEM),
                    Runnable::run),
                deleteDuringRename);
    assertThatThrownBy(deleted::join).hasCauseInstanceOf(PermissionDeniedException.class);
  }
}
