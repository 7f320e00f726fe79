package org.consulkv.state.query;

import java.util.Optional;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.session.SessionId;

/// The id of a prepared query, which the server generates.
public record QueryId(UUID value) {

  /// Consul's error message for text that is not an id.
  public static final String MALFORMED =
      "failed prepared query lookup: index error: UUID must be 36 characters";

  /// The first half of a reserved id. It is a UUID of version 8, and servers of all releases give
  /// the queries of clients random ones of version 4.
  private static final long RESERVED = 0xc0de_c0de_0000_8000L;

  /// Parses an id as [SessionId#parse] does.
  public static Optional<QueryId> parse(String text) {
    return SessionId.parse(text).map(id -> new QueryId(id.value()));
  }

  /// Returns an id for a row that the servers keep for themselves.
  public static QueryId reserved(long unique) {
    return new QueryId(new UUID(RESERVED, unique));
  }

  /// Whether the row is no query of a client. The API does not show or change it.
  public boolean isReserved() {
    return value.getMostSignificantBits() == RESERVED;
  }

  Bytes encoded() {
    return new SessionId(value).encoded();
  }

  /// The id in lower case, as Consul writes it.
  public String text() {
    return value.toString();
  }

  @Override
  public String toString() {
    return text();
  }
}
