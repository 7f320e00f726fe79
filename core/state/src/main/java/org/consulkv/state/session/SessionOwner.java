package org.consulkv.state.session;

import java.util.List;

/// Identifies the creator of a session, and the tokens that may replace its token. Only the leader
/// interprets it.
///
/// @param accessor of the creator's token
/// @param rulesDigest a hash of all rules of that token
/// @param scopes the names that the token could write, which distinguish it from others; empty if
///   there are none or too many, or the session is not on the virtual node
public record SessionOwner(String accessor, long rulesDigest, List<Scope> scopes) {
  public SessionOwner {
    scopes = List.copyOf(scopes);
  }

  /// The name or prefix of a rule.
  public record Scope(Kind kind, String name, boolean prefix) {}

  public enum Kind {
    SERVICE,
    KEY
  }
}
