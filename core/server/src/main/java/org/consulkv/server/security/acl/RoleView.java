package org.consulkv.server.security.acl;

import java.util.List;
import org.consulkv.state.StateView;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.radix.WatchSet;

/// A role with the policies behind its links, as far as they still exist.
public record RoleView(Role role, List<Policy> policies) {
  static RoleView of(StateView state, Role role) {
    return new RoleView(
        role, AclQueries.linkedPolicies(state, WatchSet.NONE, role.grants().policies()));
  }
}
