package org.consulkv.state.query;

import org.consulkv.state.Command;

/// A change to the prepared queries.
public sealed interface QueryCommand extends Command {

  /// Creates a query, or replaces the one with the same id. Its session must exist and no other
  /// query may have its name. Its indexes are set when the command is applied.
  record Put(PreparedQuery query) implements QueryCommand {}

  /// Removes a query. Succeeds if it does not exist.
  record Delete(QueryId id) implements QueryCommand {}
}
