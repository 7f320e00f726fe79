package org.consulkv.routing.acl;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.config.security.AclConfig;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.TokenSource;

/// Authenticates the callers of this agent, with the tokens of a [TokenSource] and its recovery
/// token.
///
/// Threading: thread-safe.
public final class Authenticator implements TokenSource {
  private final boolean enabled;
  private final TokenSource source;
  private final AgentTokens tokens;

  private final ResolvedToken recovery;

  /// @param node the agent's
  public Authenticator(
      boolean enabled, TokenSource source, AgentTokens tokens, AclConfig config, String node) {
    this.enabled = enabled;
    this.source = source;
    this.tokens = tokens;
    recovery = ResolvedToken.forRecovery(node);
  }

  /// The agent's own tokens.
  public AgentTokens tokens() {
    return tokens;
  }

  public boolean isEnabled() {
    return enabled;
  }

  /// The token of requests that have none; empty if none is configured.
  public String defaultToken() {
    return enabled ? tokens.secret(AgentTokens.Kind.DEFAULT) : "";
  }

  /// The agent accepts its recovery token whatever the servers know.
  @Override
  public ResolvedToken resolve(String secret) {
    return !secret.isEmpty() && secret.equals(tokens.secret(AgentTokens.Kind.AGENT_RECOVERY))
        ? recovery
        : source.resolve(secret);
  }

  @Override
  public Caller authenticate(String secret, AuditTrail audit, CallerId address) {
    return enabled
        ? Caller.of(() -> resolve(secret), audit, address)
        : Caller.unrestricted(audit, address);
  }

  /// The accessor of a token, for the audit log; empty if the token is unknown or access control is
  /// disabled. Asks a server if necessary, and never fails.
  public CompletableFuture<String> accessorOf(String secret) {
    Optional<String> known = enabled ? knownAccessor(secret) : Optional.of("");
    return known
        .map(CompletableFuture::completedFuture)
        .orElseGet(() ->
            refresh(secret)
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .handle((_, _) -> knownAccessor(secret).orElse("")));
  }

  private Optional<String> knownAccessor(String secret) {
    try {
      return Optional.of(resolve(secret).accessor());
    } catch (ApiException e) {
      return Optional.empty(); // the authorization of the request reports the reason
    }
  }

  @Override
  public CompletableFuture<Boolean> confirm(String secret) {
    return source.confirm(secret);
  }

  @Override
  public Optional<CompletableFuture<Void>> refresh(String secret) {
    return enabled ? source.refresh(secret) : Optional.empty();
  }
}
