package org.consulkv.gossip.serf;

import java.time.Duration;
import java.util.List;

/// How to run a query.
///
/// @param filters restrict the query to some members; all members if the list is empty
/// @param ack whether members report that they received the query
/// @param relays how many other members also relay each answer, in case the direct path loses it; 0
///   to 5
/// @param timeout zero for the default, which depends on the size of the pool
public record QueryOptions(List<QueryFilter> filters, boolean ack, int relays, Duration timeout) {
  static final int MAX_RELAYS = 5;

  public static final QueryOptions DEFAULT = new QueryOptions(List.of(), false, 0, Duration.ZERO);

  public QueryOptions {
    filters = List.copyOf(filters);
    if (relays < 0 || relays > MAX_RELAYS) {
      throw new IllegalArgumentException("Relay factor must be in range: [0, 5]");
    }
  }
}
