package org.consulkv.server.security.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.PortableRules;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// Returns what the caller's own token allows, for an agent that checks permissions itself.
///
/// An agent saves no secrets with its cache. After a restart, it names a token by its accessor and
/// the hash of its secret instead. If no token has both, the result is that of the caller's token,
/// which the agent sees from the accessor.
///
/// @param accessor empty for the caller's token
/// @param secretHash SHA-256
public record ResolveToken(String accessor, Bytes secretHash)
    implements Action<ResolveToken.Resolution> {
  public ResolveToken() {
    this("", Bytes.EMPTY);
  }

  public record Resolution(PortableRules permissions, String accessor) {
    /// The hash of the rules, as a reply's provenance has it.
    public long rulesDigest() {
      return permissions.compile().rulesDigest();
    }
  }

  @Override
  public boolean isQuery() {
    return true;
  }

  @Override
  public Permission permission(Context context) {
    return Permission.NONE;
  }

  @Override
  public CompletableFuture<Resolution> run(Context context) {
    Caller caller = context.caller();
    return CompletableFuture.completedFuture(
        named(context)
            .map(token -> new Resolution(PortableRules.of(token.authorizer()), token.accessor()))
            .orElseGet(
                () -> new Resolution(PortableRules.of(caller.authorizer()), caller.accessor())));
  }

  private Optional<ResolvedToken> named(Context context) {
    if (accessor.isEmpty()) {
      return Optional.empty();
    }
    Snapshot state = context.snapshot();
    return AclId.parse(accessor)
        .flatMap(id -> AclQueries.token(state, WatchSet.NONE, id).value())
        .filter(token ->
            MessageDigest.isEqual(Sha256.of(token.secret().getBytes(UTF_8)), secretHash.shared()))
        .flatMap(token -> unlessExpired(context.capability(AclResolver.class), state, token));
  }

  private static Optional<ResolvedToken> unlessExpired(
      AclResolver resolver, Snapshot state, Token token) {
    try {
      return Optional.of(resolver.resolve(state, token.secret()));
    } catch (UnknownTokenException _) {
      return Optional.empty();
    }
  }
}
