package org.consulkv.server.security.acl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.consulkv.server.format.json.JsonTypes.BASE64;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.pki.Blake2b;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// Reads the roles and policies of the caller's own token, which needs no permission. Consul's
/// client agents evaluate them for their own endpoints. An entry that was deleted is left out, and
/// the id of one that the token does not have is denied.
public final class OwnGrants {
  /// Agents cache parsed rules by the hash alone, and [ConsulHash] can be the same for other rules.
  public static final JsonMapping<Policy> POLICY =
      AclJson.POLICY
          .without("Hash")
          .computed(
              "Hash",
              BASE64,
              policy -> Bytes.owning(Blake2b.digest(policy.rules().getBytes(UTF_8))));

  private OwnGrants() {}

  /// A read of what the token itself has.
  interface OwnRead<R> extends Action<R> {
    @Override
    default Placement placement() {
      return Placement.HEALTHY_SERVER;
    }

    @Override
    default Optional<Replication.Data> replicatedData(Context context) {
      // A token that this datacenter stores arrives after its policies and roles.
      return Optional.of(Replication.Data.ACL)
          .filter(_ -> AclResolver.usesPrimary(context.aclSettings(), context.snapshot()));
    }

    @Override
    default Permission permission(Context context) {
      return Permission.NONE;
    }
  }

  /// The policies of the token and of its roles that have these ids.
  public record Policies(List<String> ids) implements OwnRead<List<Policy>> {
    @Override
    public CompletableFuture<List<Policy>> run(Context context) {
      Snapshot state = context.snapshot();
      Set<AclId> own = new HashSet<>();
      context
          .caller()
          .token()
          .token()
          .ifPresent(token -> {
            own.addAll(token.grants().policies());
            AclQueries.linkedRoles(state, WatchSet.NONE, token.roles())
                .forEach(role -> own.addAll(role.grants().policies()));
          });
      return completedFuture(AclQueries.linkedPolicies(state, WatchSet.NONE, among(own, ids)));
    }
  }

  /// The roles of the token that have these ids.
  public record Roles(List<String> ids) implements OwnRead<List<RoleView>> {
    @Override
    public CompletableFuture<List<RoleView>> run(Context context) {
      Snapshot state = context.snapshot();
      List<AclId> own = context.caller().token().token().map(Token::roles).orElse(List.of());
      return completedFuture(
          AclQueries.linkedRoles(state, WatchSet.NONE, among(new HashSet<>(own), ids)).stream()
              .map(role -> RoleView.of(state, role))
              .toList());
    }
  }

  private static List<AclId> among(Set<AclId> own, List<String> asked) {
    return asked.stream()
        .map(text ->
            AclId.parse(text)
                .filter(own::contains)
                .orElseThrow(() ->
                    new ApiException(
                        ErrorKind.FORBIDDEN,
                        Denial.PHRASE + ": the token has no such policy or role")))
        .distinct()
        .toList();
  }
}
