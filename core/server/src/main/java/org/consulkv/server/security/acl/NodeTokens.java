package org.consulkv.server.security.acl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.security.autoencrypt.CertificateAuthority;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// Gives each client agent of a `-secure` cluster a token that may write only its node (ADR 0248).
///
/// The agents share a *join token*, which writes nothing: a token with the policy [#POLICY] and no
/// node identity. An agent exchanges it together with its certificate request. The node's token has
/// the same policy and a node identity, so it cannot be exchanged again.
public final class NodeTokens {
  public static final String POLICY = "secure-agents";

  private NodeTokens() {}

  /// The id of [#POLICY], if the caller has a join token.
  private static Optional<AclId> joinPolicy(Context context) {
    Grants grants = context.caller().token().token().map(Token::grants).orElse(Grants.NONE);
    return AclQueries.policy(context.snapshot(), WatchSet.NONE, POLICY)
        .value()
        .map(Policy::id)
        .filter(id -> grants.policies().contains(id) && grants.nodes().isEmpty());
  }

  /// Succeeds if the caller has a join token. It precedes the costly check of the node's name.
  public record RequireJoinToken() implements Action<Void> {
    @Override
    public boolean hasEffect() {
      return false;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      var _ = requireJoinPolicy(context);
      return completedFuture(null);
    }
  }

  private static AclId requireJoinPolicy(Context context) {
    return joinPolicy(context)
        .orElseThrow(() ->
            context
                .caller()
                .denied(
                    new Denial(
                        Resource.NODE,
                        Access.WRITE,
                        Denial.Scope.UNSPECIFIED,
                        "",
                        ErrorKind.FORBIDDEN,
                        CertificateAuthority.Sign.DENIED)));
  }

  /// Returns the secret of a node's token to the holder of a join token. Run it only after the
  /// caller's claim to the name was checked. Any server returns a token that exists, so that an
  /// agent can restart without a leader; only the leader creates one.
  public record Issue(String node) implements Action<String> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE; // no rule grants it; `run` tests the token
    }

    @Override
    public CompletableFuture<String> run(Context context) {
      AclId policy = requireJoinPolicy(context);
      var accessor =
          new AclId(UUID.nameUUIDFromBytes((POLICY + "/" + FoldedName.fold(node)).getBytes(UTF_8)));
      Optional<Token> existing = TokenReads.find(context.snapshot(), accessor);
      if (existing.isPresent()) {
        return completedFuture(existing.get().secret());
      }
      var identity = new Grants.NodeIdentity(node, context.aclSettings().datacenter());
      Token token =
          Token.of(
              accessor,
              AclWrite.newId(context).text(),
              "Agent token of the node " + node,
              new Grants(List.of(policy), List.of(), List.of(identity), List.of()),
              context.clock().now());
      return AclWrite.store(context, token, true).thenApply(Token::secret);
    }
  }
}
