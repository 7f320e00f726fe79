package org.consulkv.server.security.acl;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclQueries.TokenFilter;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// Tokens as Consul had them before 1.4: named by their secret, with a type and rules of their own.
/// The HTTP API has no endpoints for them, but client agents of Consul 1.7 to 1.10 do.
public final class LegacyTokens {
  private static final String CLIENT = "client";
  private static final String MANAGEMENT = "management";

  public static final JsonMapping<Token> JSON =
      JsonMapping.of(Token.class)
          .field("ID", "secret")
          .field("Name", "description")
          .computed("Type", TEXT, token -> isManagement(token) ? MANAGEMENT : CLIENT)
          .field("Rules", "legacyRules")
          .indexes();

  public static final JsonMapping<Put> PUT =
      JsonMapping.of(Put.class)
          .field("ID", "secret")
          .field("Name")
          .field("Type")
          .field("Rules")
          .lenient();

  private LegacyTokens() {}

  private static boolean isManagement(Token token) {
    return token.grants().equals(Grants.of(Policy.GLOBAL_MANAGEMENT));
  }

  /// Whether the old form describes all of a token.
  private static boolean isLegacy(Token token) {
    return (isManagement(token) || token.grants().equals(Grants.NONE))
        && token.roles().isEmpty()
        && token.authMethod().isEmpty()
        && token.expirationTime() == null
        && !token.local();
  }

  private static Optional<Token> find(Snapshot state, String secret) {
    return AclQueries.tokenBySecret(state, WatchSet.NONE, secret).value();
  }

  /// All such tokens. They are named by their secrets, so this needs `acl:write`.
  public record All() implements AclRead<List<Token>> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.ACL_WRITE;
    }

    @Override
    public Indexed<List<Token>> evaluate(ReadContext context) {
      return AclQueries.tokens(context.snapshot(), context.watches(), TokenFilter.ALL)
          .map(all -> all.stream().filter(LegacyTokens::isLegacy).toList());
    }
  }

  /// The token with this secret, or none. The secret is the only permission needed.
  public record Get(String secret) implements AclRead<List<Token>> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public Indexed<List<Token>> evaluate(ReadContext context) {
      return AclQueries.tokenBySecret(context.snapshot(), context.watches(), secret)
          .map(found -> found.filter(LegacyTokens::isLegacy).stream().toList());
    }

    @Override
    public String toString() {
      return "Get[]";
    }
  }

  /// Creates or replaces a token.
  ///
  /// @param secret empty for a random one
  public record Put(String secret, String name, String type, String rules)
      implements AclWrite.Global<Token> {
    @Override
    public void validate() {
      if (!type.equals(CLIENT) && !type.equals(MANAGEMENT)) {
        throw ApiException.refused("Invalid ACL Type: must be client or management");
      }
      if (secret.length() > AclResolver.MAX_SECRET_LENGTH || !secret.matches("[!-~]*")) {
        throw ApiException.refused("ID must be printable ASCII without spaces, and not that long");
      }
    }

    @Override
    public CompletableFuture<Token> run(Context context) {
      Optional<Token> before = find(context.snapshot(), secret);
      if (before.filter(token -> token.legacyRules().equals(rules)).isEmpty()) {
        RuleReview.ofLegacy(rules).requireEffectiveDenials(context.aclSettings().allowByDefault());
      }
      if (before.filter(token -> !isLegacy(token)).isPresent()) {
        throw ApiException.refused("Cannot use legacy endpoint to modify a non-legacy token");
      }
      if (AclId.parse(secret).flatMap(id -> TokenReads.find(context.snapshot(), id)).isPresent()) {
        throw ApiException.refused("Invalid Token: ID is already in use");
      }
      boolean manages = type.equals(MANAGEMENT);
      var token =
          new Token(
              before.map(Token::accessor).orElseGet(() -> AclWrite.newId(context)),
              secret.isEmpty() ? AclWrite.newId(context).text() : secret,
              name,
              List.of(),
              manages ? Grants.of(Policy.GLOBAL_MANAGEMENT) : Grants.NONE,
              false,
              "",
              manages ? "" : rules,
              before.map(Token::createTime).orElseGet(context.clock()::now),
              null,
              0,
              0);
      return AclWrite.store(context, token, before.isEmpty());
    }

    @Override
    public String toString() {
      return "Put[]";
    }
  }

  /// Deletes the token with this secret, if there is one.
  public record Delete(String secret) implements AclWrite.Global<Void> {
    @Override
    public CompletableFuture<Void> run(Context context) {
      return find(context.snapshot(), secret)
          .map(token -> new TokenWrites.Delete(token.accessor()).run(context))
          .orElseGet(() -> completedFuture(null));
    }

    @Override
    public String toString() {
      return "Delete[]";
    }
  }
}
