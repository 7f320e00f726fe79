package org.consulkv.server.security.acl;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateView;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclQueries.TokenFilter;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// The reads of tokens. Secrets need `acl:write`, because a secret grants the token's permissions.
public final class TokenReads {
  private TokenReads() {}

  private static <T> ResultFilter<T> hidingSecrets(Function<T, T> hide) {
    return new ResultFilter<>(Permission.ACL_WRITE::isGrantedBy, (_, value) -> hide.apply(value));
  }

  static Optional<Token> find(StateView state, AclId accessor) {
    return AclQueries.token(state, WatchSet.NONE, accessor).value();
  }

  public record Get(AclId accessor) implements AclRead.OfTokens<Optional<TokenView>> {
    @Override
    public Indexed<Optional<TokenView>> evaluate(ReadContext context) {
      return AclQueries.token(context.snapshot(), context.watches(), accessor)
          .map(found -> found.map(token -> TokenView.of(context.snapshot(), token)));
    }

    @Override
    public ResultFilter<Optional<TokenView>> filter() {
      return hidingSecrets(found -> found.map(TokenView::withoutSecret));
    }
  }

  /// The token with this secret, unless it has expired. The secret is the only permission needed.
  public record Own(String secret) implements AclRead.OfTokens<Optional<TokenView>> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public Indexed<Optional<TokenView>> evaluate(ReadContext context) {
      Instant now = context.clock().now();
      return AclQueries.tokenBySecret(context.snapshot(), context.watches(), secret)
          .map(found -> found.filter(token -> !token.isExpired(now)))
          .map(valid -> valid.map(token -> TokenView.of(context.snapshot(), token)));
    }

    @Override
    public String toString() {
      return "Own[]";
    }
  }

  /// The settings of the agent that answers, as an expanded token reports them.
  ///
  /// @param defaultPolicy `allow` or `deny`
  /// @param downPolicy such as `extend-cache`
  public record AgentPolicy(String node, String defaultPolicy, String downPolicy) {}

  /// A token with the content of all its policies, also those of its roles.
  public record ExpandedToken(
      TokenView view, List<Policy> policies, List<RoleView> roles, AgentPolicy agent) {
    ExpandedToken withoutSecret() {
      return new ExpandedToken(view.withoutSecret(), policies, roles, agent);
    }
  }

  public record Expand(AclId accessor, AgentPolicy agent)
      implements AclRead.OfTokens<Optional<ExpandedToken>> {
    @Override
    public Indexed<Optional<ExpandedToken>> evaluate(ReadContext context) {
      return new Get(accessor)
          .evaluate(context)
          .map(found -> found.map(view -> expand(context.snapshot(), view)));
    }

    private ExpandedToken expand(Snapshot state, TokenView view) {
      List<RoleView> roles = view.roles().stream().map(role -> RoleView.of(state, role)).toList();
      List<Policy> policies =
          Stream.concat(
                  view.policies().stream(),
                  roles.stream().flatMap(role -> role.policies().stream()))
              .filter(HashTables.distinctBy(Policy::id))
              .toList();
      return new ExpandedToken(view, policies, roles, agent);
    }

    @Override
    public ResultFilter<Optional<ExpandedToken>> filter() {
      return hidingSecrets(found -> found.map(ExpandedToken::withoutSecret));
    }
  }

  /// @param service only tokens with an identity or a templated policy for this service; empty for
  ///   all
  public record All(TokenFilter links, String service)
      implements AclRead.OfTokens<List<TokenView>> {
    @Override
    public void validate() {
      if (!service.isEmpty() && !links.equals(TokenFilter.ALL)) {
        throw ApiException.refused(
            "can only filter by one of servicename and the other parameters at a time");
      }
    }

    @Override
    public Indexed<List<TokenView>> evaluate(ReadContext context) {
      return AclQueries.tokens(context.snapshot(), context.watches(), links)
          .map(tokens ->
              tokens.stream()
                  .filter(token -> service.isEmpty() || isForService(token))
                  .map(token -> TokenView.of(context.snapshot(), token))
                  .toList());
    }

    private boolean isForService(Token token) {
      return Stream.concat(
              token.grants().services().stream().map(Grants.ServiceIdentity::name),
              token.grants().templates().stream()
                  .filter(policy -> policy.template().equals(IdentityRules.SERVICE))
                  .map(Grants.TemplatedPolicy::name))
          .anyMatch(name -> FoldedName.same(name, service));
    }

    @Override
    public ResultFilter<List<TokenView>> filter() {
      return hidingSecrets(tokens -> tokens.stream().map(TokenView::withoutSecret).toList());
    }
  }

  /// Translates the rules of a token from before Consul 1.4.
  public record TranslateRules(AclId accessor) implements Action<String> {
    @Override
    public Placement placement() {
      return Placement.HEALTHY_SERVER;
    }

    @Override
    public boolean belongsToPrimary(Context context) {
      return AclResolver.usesPrimary(context.aclSettings(), context.snapshot());
    }

    @Override
    public Permission permission(Context context) {
      return Permission.ACL_READ;
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    @Override
    public CompletableFuture<String> run(Context context) {
      Token token = find(context.snapshot(), accessor).orElseThrow(AclResolver::notFound);
      if (token.legacyRules().isEmpty()) {
        throw AclWrite.badRequest("the token has no rules of its own");
      }
      return completedFuture(RuleParser.translateLegacy(token.legacyRules()));
    }
  }

  /// Whether the cluster has had a management token.
  public record IsBootstrapped() implements AclRead<Boolean> {
    @Override
    public Indexed<Boolean> evaluate(ReadContext context) {
      return new Indexed<>(
          context.snapshot().index(), AclQueries.resetIndex(context.snapshot()).isPresent());
    }
  }
}
