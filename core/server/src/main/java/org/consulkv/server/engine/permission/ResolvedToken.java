package org.consulkv.server.engine.permission;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.Clock;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// A caller's token and what it allows, as of the state in which it was looked up.
///
/// Threading: thread-safe; its watch set is complete before it is shared.
public final class ResolvedToken {
  private static final long UNKNOWN_INDEX = Long.MAX_VALUE;
  private static final String ANONYMOUS = Token.ANONYMOUS.text();

  private final Optional<Token> token;
  private final Authorizer authorizer;
  private final String accessor;
  private final @Nullable CallerId id;
  private final WatchSet watches;
  private final long changeIndex;
  private final @Nullable Instant expiration;

  /// @param watches everything that was read to find out
  public ResolvedToken(Optional<Token> token, Authorizer authorizer, WatchSet watches) {
    this(token, authorizer, watches, "", UNKNOWN_INDEX);
  }

  private ResolvedToken(
      Optional<Token> token,
      Authorizer authorizer,
      WatchSet watches,
      String accessor,
      long changeIndex) {
    this.changeIndex = changeIndex;
    this.accessor = token.map(found -> found.accessor().text()).orElse(accessor);
    boolean isShared = this.accessor.isEmpty() || this.accessor.equals(ANONYMOUS);
    id = isShared ? null : CallerId.ofToken(this.accessor);
    this.token = token;
    this.authorizer = authorizer;
    this.watches = watches;
    expiration = token.map(Token::expirationTime).orElse(null);
  }

  /// A token that another agent looked up.
  public static ResolvedToken of(Authorizer authorizer) {
    return new ResolvedToken(Optional.empty(), authorizer, WatchSet.NONE);
  }

  /// A token that another agent looked up, with its accessor.
  public static ResolvedToken of(Authorizer authorizer, String accessor) {
    return new ResolvedToken(Optional.empty(), authorizer, WatchSet.NONE, accessor, UNKNOWN_INDEX);
  }

  /// Returns the permissions of the agent's recovery token: to write to this agent, and to see the
  /// nodes.
  public static ResolvedToken forRecovery(String node) {
    return new ResolvedToken(
        Optional.empty(),
        Authorizer.of(
            List.of(
                new Rule(Resource.AGENT, node, false, Access.WRITE),
                new Rule(Resource.NODE, "", true, Access.READ)),
            false),
        WatchSet.NONE,
        "agent-recovery",
        UNKNOWN_INDEX);
  }

  /// The token; empty if access control is disabled, and for callers without a token before the
  /// anonymous one exists.
  public Optional<Token> token() {
    return token;
  }

  /// Identifies the token without its secret; empty if it is unknown.
  public String accessor() {
    return accessor;
  }

  /// Null for the anonymous token and an unknown one, which identify no caller.
  @Nullable CallerId id() {
    return id;
  }

  public Authorizer authorizer() {
    return authorizer;
  }

  /// An index of this datacenter since which neither the token nor its roles and policies have
  /// changed what they grant. Greater than all indexes if none is known.
  public long changeIndex() {
    return changeIndex;
  }

  /// Sets [#changeIndex] unless it is known already.
  public ResolvedToken unchangedSince(long index) {
    return changeIndex == UNKNOWN_INDEX
        ? new ResolvedToken(token, authorizer, watches, accessor, index)
        : this;
  }

  /// Whether the token has always had its present permissions.
  public boolean isAsCreated() {
    return token.filter(found -> found.createIndex() == changeIndex).isPresent();
  }

  public boolean isExpired(Clock clock) {
    return expiration != null && !expiration.isAfter(clock.now());
  }

  /// Runs the action once, as soon as the token, or a policy or role of it, was changed or deleted:
  /// at once if that has happened already. A request that waits then has to resolve its token
  /// again. The action may run on the thread that applies commands, so it must be quick.
  ///
  /// @return to be cancelled when the request ends
  public Watch onChange(Runnable action) {
    return watches.onChange(action);
  }
}
