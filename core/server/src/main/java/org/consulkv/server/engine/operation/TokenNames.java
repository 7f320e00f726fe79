package org.consulkv.server.engine.operation;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.Quoting;
import org.consulkv.state.StateView;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// Names a token for people: by its description, or else by its first identity, role or policy.
final class TokenNames {
  /// The history stores the name with every change.
  private static final int MAX_CHARS = 100;

  private TokenNames() {}

  /// Returns an empty text if the token has none of these.
  static String of(Token token, StateView state) {
    String name = token.description().isBlank() ? ofGrants(token, state) : token.description();
    return Quoting.abbreviate(name, MAX_CHARS);
  }

  private static String ofGrants(Token token, StateView state) {
    Grants grants = token.grants();
    return first(grants.services())
        .map(it -> "service " + it.name())
        .or(() -> first(grants.nodes()).map(it -> "node " + it.name()))
        .or(() ->
            first(AclQueries.linkedRoles(state, WatchSet.NONE, token.roles()))
                .map(it -> "role " + it.name()))
        .or(() ->
            first(AclQueries.linkedPolicies(state, WatchSet.NONE, grants.policies()))
                .map(it -> "policy " + it.name()))
        .or(() -> first(grants.templates()).map(it -> (it.template() + " " + it.name()).strip()))
        .orElse("");
  }

  private static <T> Optional<T> first(List<T> list) {
    return list.isEmpty() ? Optional.empty() : Optional.of(list.getFirst());
  }
}
