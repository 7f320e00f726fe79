package org.consulkv.server.engine.permission;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.Watch;

/// An authenticated client: its permissions when its token was resolved, and its audit event.
///
/// Threading: immutable, so thread-safe.
public final class Caller {
  private static final ResolvedToken EVERYTHING = ResolvedToken.of(Authorizer.UNRESTRICTED);

  private static final ResolvedToken NOTHING = ResolvedToken.of(Authorizer.of(List.of(), false));

  /// The agent itself, or the program that embeds it. Never use it for a client's request.
  public static final Caller SYSTEM = unrestricted(AuditTrail.NONE, CallerId.SYSTEM);

  private final ResolvedToken token;
  private final Supplier<ResolvedToken> resolver;
  private final AuditTrail audit;
  private final CallerId origin;

  private Caller(
      ResolvedToken token, Supplier<ResolvedToken> resolver, AuditTrail audit, CallerId origin) {
    this.origin = origin;
    this.token = token;
    this.resolver = resolver;
    this.audit = audit;
  }

  /// Authenticates a caller.
  ///
  /// @param resolver returns the current permissions of its token, without blocking
  /// @param address identifies the caller unless it has a token of its own
  /// @throws ApiException if the token does not exist
  public static Caller of(Supplier<ResolvedToken> resolver, AuditTrail audit, CallerId address) {
    return new Caller(resolver.get(), resolver, audit, address);
  }

  /// A caller while access control is disabled.
  public static Caller unrestricted(AuditTrail audit, CallerId address) {
    return new Caller(EVERYTHING, () -> EVERYTHING, audit, address);
  }

  /// A caller of an endpoint that is open to everybody and ignores tokens. It has no permission.
  public static Caller unauthenticated(AuditTrail audit) {
    return new Caller(NOTHING, () -> NOTHING, audit, CallerId.SYSTEM);
  }

  /// The same caller with the permissions that it has now, for requests that have waited.
  ///
  /// @throws ApiException if the token no longer exists
  public Caller current() {
    return new Caller(resolver.get(), resolver, audit, origin);
  }

  /// As [#current]; empty if the token is gone or has other permissions.
  public Optional<Caller> unchanged() {
    try {
      return Optional.of(current()).filter(this::hasSamePermissionsAs);
    } catch (ApiException _) {
      return Optional.empty(); // the next authentication reports the reason
    }
  }

  /// Whether the token is still resolved as it was. Like [#isResolvedAs], it is cheap, and may be
  /// false without a change.
  @SuppressWarnings("ReferenceEquality") // resolved tokens are cached until a change
  public boolean isCurrent() {
    try {
      return resolver.get() == token;
    } catch (ApiException _) {
      return false; // the next authentication reports the reason
    }
  }

  /// The same caller at an address, which identifies it unless it has a token of its own.
  public Caller from(CallerId address) {
    return new Caller(token, resolver, audit, address);
  }

  /// The identity of this caller for fair queuing.
  public CallerId id() {
    CallerId own = token.id();
    return own == null ? origin : own;
  }

  /// Enforces a permission, and reports a denial to the audit log.
  ///
  /// @throws PermissionDeniedException if the caller lacks it
  public void require(Permission permission) {
    Optional<Denial> denial = permission.denial(authorizer());
    if (denial.isPresent()) {
      throw denied(denial.get());
    }
  }

  /// Reports a denial to the audit log, and returns the error to throw.
  public PermissionDeniedException denied(Denial denial) {
    audit.denied();
    return new PermissionDeniedException(denial, accessor());
  }

  public boolean has(Permission permission) {
    return permission.isGrantedBy(authorizer());
  }

  /// Whether the token grants anything. The anonymous token must grant a write, because it often
  /// may read the catalog for DNS.
  public boolean hasAnyPermission() {
    Access needed = accessor().equals(Token.ANONYMOUS.text()) ? Access.WRITE : Access.READ;
    return Stream.of(Resource.values()).anyMatch(kind -> has(Permission.any(kind, needed)));
  }

  /// Removes from a result what this caller may not read. Operations declare their filter instead.
  public <T> T readable(ResultFilter<T> filter, T value) {
    return filter.passesAll().test(authorizer()) ? value : filter.keep().apply(authorizer(), value);
  }

  public boolean hasSamePermissionsAs(Caller other) {
    return authorizer().equals(other.authorizer());
  }

  /// Whether no token, policy or role has changed between the two authentications. Cheaper than
  /// [#hasSamePermissionsAs], and may be false without a change.
  @SuppressWarnings("ReferenceEquality") // resolved tokens are cached until such a change
  public boolean isResolvedAs(Caller other) {
    return token == other.token;
  }

  /// Identifies the token without its secret; empty while access control is disabled.
  public String accessor() {
    return token.accessor();
  }

  /// As [ResolvedToken#onChange].
  public Watch onChange(Runnable action) {
    return token.onChange(action);
  }

  public AuditTrail audit() {
    return audit;
  }

  /// Only for the module `server`.
  public ResolvedToken token() {
    return token;
  }

  /// Only for the module `server`.
  public Authorizer authorizer() {
    return token.authorizer();
  }
}
