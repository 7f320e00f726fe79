package org.consulkv.state.acl;

import java.util.Optional;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.state.session.SessionId;

/// The id of a policy, role or binding rule, or the accessor id of a token. Public, unlike a
/// token's secret.
public record AclId(UUID value) implements Comparable<AclId> {
  /// Consul's error for text that is not a UUID. It follows the name of the failed lookup.
  public static final String MALFORMED = "index error: UUID must be 36 characters";

  /// Parses a UUID of 36 characters, in either case; empty for any other text.
  public static Optional<AclId> parse(String text) {
    return SessionId.parse(text).map(id -> new AclId(id.value()));
  }

  Bytes encoded() {
    return new SessionId(value).encoded();
  }

  /// The id as Consul writes it, in lower case.
  public String text() {
    return value.toString();
  }

  @Override
  public String toString() {
    return text();
  }

  @Override
  public int compareTo(AclId other) {
    return OrderedKey.compare(this, other);
  }
}
