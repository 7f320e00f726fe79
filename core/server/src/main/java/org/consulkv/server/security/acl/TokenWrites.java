package org.consulkv.server.security.acl;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// The operations that create, change and delete tokens. Their results show the secret.
public final class TokenWrites {
  private TokenWrites() {}

  /// Parses the accessor of the token that an [Update] or a [Clone] names.
  public static AclId accessor(String text) {
    return AclJson.parseId(text, "Failed acl token lookup by accessor: failed acl token lookup");
  }

  public record Create(NewToken token) implements AclWrite<TokenView> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return !token.local();
    }

    @Override
    public CompletableFuture<TokenView> run(Context context) {
      // First, because its policies may not be replicated yet, which would hide this reason.
      AclWrite.requireLocalTokens(context.aclSettings());
      return store(context, validator(context).create(token), true);
    }
  }

  public record Update(AclId accessor, NewToken token) implements AclWrite<TokenView> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return mayBeGlobal(context, accessor);
    }

    @Override
    public void validate() {
      AclWrite.requireSameId(accessor, token.accessor(), "Token Accessor ID");
    }

    @Override
    public CompletableFuture<TokenView> run(Context context) {
      Token before =
          TokenReads.find(context.snapshot(), accessor)
              .orElseThrow(() -> ApiException.refused("Cannot find token \"" + accessor + '"'));
      return store(context, validator(context).update(before, token), false);
    }
  }

  /// Creates a token with the permissions of another one.
  ///
  /// @param description empty for that of the other token
  public record Clone(AclId accessor, String description) implements AclWrite<TokenView> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return mayBeGlobal(context, accessor);
    }

    @Override
    public CompletableFuture<TokenView> run(Context context) {
      Token other =
          TokenReads.find(context.snapshot(), accessor).orElseThrow(AclResolver::notFound);
      return store(context, validator(context).copy(other, description), true);
    }
  }

  public record Delete(AclId accessor) implements AclWrite<Void> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return mayBeGlobal(context, accessor);
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      if (accessor.equals(Token.ANONYMOUS)) {
        throw ApiException.refused("Delete operation not permitted on the anonymous token");
      }
      AclWrite.requireExisting(
          AclQueries.token(context.snapshot(), WatchSet.NONE, accessor), "token");
      return AclWrite.delete(context, new AclCommand.DeleteToken(accessor));
    }
  }

  /// Creates the first management token. It needs no permission, because it works only once.
  ///
  /// @param resetIndex allows it once more if it is the index that the refusal named; else 0
  /// @param secret a UUID; empty for a random one
  public record Bootstrap(long resetIndex, String secret) implements AclWrite.Global<TokenView> {
    @Override
    public void validate() {
      if (!secret.isEmpty() && AclId.parse(secret).isEmpty()) {
        throw new ApiException(ErrorKind.BAD_REQUEST, "BootstrapSecret must be a UUID");
      }
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<TokenView> run(Context context) {
      String reserved = context.capability(BootstrapReservation.class).secret;
      if (!reserved.isEmpty()
          && !reserved.equals(secret)
          && AclQueries.resetIndex(context.snapshot()).isEmpty()) {
        throw new ApiException(
            ErrorKind.FORBIDDEN, Denial.PHRASE + ": this server bootstraps ACLs itself");
      }
      if (context.aclSettings().secondary().isPresent()) {
        throw ApiException.refused("Only the primary datacenter can be bootstrapped");
      }
      // Apply checks this too, but anybody may ask, and must not be able to write the log.
      long required = AclQueries.resetIndex(context.snapshot()).orElse(resetIndex);
      if (required != resetIndex) {
        throw new AlreadyBootstrappedException(required);
      }
      Token token =
          Token.of(
              AclWrite.newId(context),
              secret.isEmpty() ? AclWrite.newId(context).text() : secret,
              "Bootstrap Token (Global Management)",
              Grants.of(Policy.GLOBAL_MANAGEMENT),
              context.clock().now());
      return context
          .propose(new AclCommand.Bootstrap(token, resetIndex))
          .thenApply(outcome -> TokenView.of(latest(context), (Token) AclWrite.stored(outcome)));
    }

    @Override
    public String toString() {
      return "Bootstrap[resetIndex=" + resetIndex + "]";
    }
  }

  /// Makes this server refuse the first bootstrap with any other secret, so that no client can
  /// precede the agent.
  public record ReserveBootstrap(String secret) implements Action<Void> {
    @Override
    public boolean usesState() {
      return false;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.ACL_WRITE;
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      context.capability(BootstrapReservation.class).secret = secret;
      return completedFuture(null);
    }

    @Override
    public String toString() {
      return "ReserveBootstrap[]";
    }
  }

  /// The component that holds the secret of [ReserveBootstrap].
  ///
  /// Threading: thread-safe.
  public static final class BootstrapReservation {
    private volatile String secret = "";
  }

  /// Creates the token of a login whose credentials were verified.
  ///
  /// @param bindings the binding rules that match, with the names that they computed
  public static CompletableFuture<TokenView> createForLogin(
      Context context, AuthMethod method, String description, List<BindingRule> bindings) {
    String datacenter = context.aclSettings().datacenter();
    return store(
        context, validator(context).login(method, description, bindings, datacenter), true);
  }

  private static TokenValidator validator(Context context) {
    return new TokenValidator(latest(context), context.clock().now(), context.random());
  }

  private static CompletableFuture<TokenView> store(Context context, Token token, boolean isNew) {
    return AclWrite.store(context, token, isNew)
        .thenApply(stored -> TokenView.of(latest(context), stored));
  }

  /// The context's snapshot is old after a write, and after the verification of a login.
  private static Snapshot latest(Context context) {
    return context.store().snapshot();
  }

  /// An unknown token may be a global one that is not replicated.
  private static boolean mayBeGlobal(Context context, AclId accessor) {
    return TokenReads.find(context.snapshot(), accessor).filter(Token::local).isEmpty();
  }
}
