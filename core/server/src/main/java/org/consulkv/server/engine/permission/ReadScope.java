package org.consulkv.server.engine.permission;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The kinds of objects of which a caller may read all. It decides about text that cannot be
/// attributed to one object, such as the agent's log.
///
/// @param readsSecrets whether the caller has `acl:write`, which shows the secrets of tokens
public record ReadScope(Set<Resource> kinds, boolean readsSecrets) {
  public ReadScope {
    kinds = Set.copyOf(kinds);
  }

  public static ReadScope of(Caller caller) {
    return of(caller.authorizer());
  }

  public static ReadScope of(Authorizer rules) {
    return new ReadScope(
        Stream.of(Resource.values())
            .filter(kind -> rules.allows(kind, Access.READ))
            .collect(Collectors.toSet()),
        rules.allows(Resource.ACL, Access.WRITE));
  }

  public boolean includes(Resource... asked) {
    return kinds.containsAll(List.of(asked));
  }
}
