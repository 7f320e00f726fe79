package org.consulkv.state.query;

import java.util.Optional;
import org.consulkv.state.Index;
import org.consulkv.state.Table;
import org.consulkv.state.session.SessionId;

/// The table of prepared queries. Names are compared without case.
public final class QueryTable {
  private QueryTable() {}

  static final Index<PreparedQuery, QueryId> ID =
      Index.unique("id", PreparedQuery::id, QueryId::encoded);

  /// Queries that have a name and are not templates.
  static final Index<PreparedQuery, String> NAME =
      Index.sparse(
          "name",
          query -> Optional.of(query.name()).filter(name -> !query.isTemplate() && named(name)),
          Index::nameKey);

  /// Templates by their name, which is a prefix of the names that they match.
  static final Index<PreparedQuery, String> TEMPLATE =
      Index.sparse(
          "template",
          query -> Optional.of(query.name()).filter(name -> query.isTemplate()),
          Index::nameKey);

  static final Index<PreparedQuery, SessionId> SESSION =
      Index.sparse("session", PreparedQuery::owner, SessionId::encoded);

  public static final Table<PreparedQuery> TABLE =
      Table.of(
          10, QueryCodec.PREPARED_QUERY, PreparedQuery::modifyIndex, ID, NAME, TEMPLATE, SESSION);

  private static boolean named(String name) {
    return !name.isEmpty();
  }
}
