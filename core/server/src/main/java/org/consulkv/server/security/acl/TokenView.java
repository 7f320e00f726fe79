package org.consulkv.server.security.acl;

import java.util.List;
import org.consulkv.state.StateView;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// A token with the policies and roles behind its links, as far as they still exist.
///
/// @param showsSecret whether the reader may see its secret
public record TokenView(Token token, List<Policy> policies, List<Role> roles, boolean showsSecret) {
  static TokenView of(StateView state, Token token) {
    return new TokenView(
        token,
        AclQueries.linkedPolicies(state, WatchSet.NONE, token.grants().policies()),
        AclQueries.linkedRoles(state, WatchSet.NONE, token.roles()),
        true);
  }

  TokenView withoutSecret() {
    return new TokenView(token, policies, roles, false);
  }
}
