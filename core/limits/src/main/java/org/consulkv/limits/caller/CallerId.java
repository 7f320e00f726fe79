package org.consulkv.limits.caller;

import org.consulkv.base.collection.OrderedKey;
import org.jspecify.annotations.Nullable;

/// Identifies the caller whose share of a pool or queue a request uses. It contains no secret.
///
/// @param name the accessor, the IP address, or the name of the agent that has forwarded the
///   request; empty for a Unix socket, and for the agent itself
public record CallerId(Kind kind, String name) implements Comparable<CallerId> {
  /// The agent's own work, such as the duties of the leader.
  public static final CallerId SYSTEM = new CallerId(Kind.SYSTEM, "");

  /// The source of an identity.
  public enum Kind {
    /// A client before its authentication, or one whose token is missing, anonymous or unknown.
    ADDRESS,
    /// A client with a valid token.
    TOKEN,
    SYSTEM
  }

  public static CallerId ofAddress(String ip) {
    return new CallerId(Kind.ADDRESS, ip);
  }

  public static CallerId ofToken(String accessor) {
    return new CallerId(Kind.TOKEN, accessor);
  }

  /// Returns the caller's second share of memory, for heartbeats and the operator's requests. Its
  /// other requests cannot use that up, and a flood of these takes only this share.
  public CallerId reserve() {
    return kind == Kind.SYSTEM ? this : new CallerId(kind, name + " (reserve)");
  }

  // Every request needs these two. The generated ones are slow until they are fully compiled.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CallerId id && kind == id.kind && name.equals(id.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public int compareTo(CallerId other) {
    return OrderedKey.compare(this, other);
  }
}
