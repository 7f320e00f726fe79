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

  /// Parses an id as [SessionId#parse] does.
  public static Optional<QueryId> parse(String text) {
    return SessionId.parse(text).map(id -> new QueryId(id.value()));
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
