package org.consulkv.server.security.acl;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.consulkv.server.security.acl.NewGrants.Link;
import org.jspecify.annotations.Nullable;

/// A token as a client asks for it. Texts that the client left out are empty.
///
/// @param accessor empty for a random one
/// @param secret empty for a random one; in an update, empty or the present one
/// @param rules only tokens from before Consul 1.4 have some
/// @param expirationTtl zero if not given
/// @param expirationTime null if not given
public record NewToken(
    String accessor,
    String secret,
    String description,
    List<Link> roles,
    NewGrants grants,
    boolean local,
    String authMethod,
    String rules,
    Duration expirationTtl,
    @Nullable Instant expirationTime) {

  public NewToken {
    roles = List.copyOf(roles);
  }
}
