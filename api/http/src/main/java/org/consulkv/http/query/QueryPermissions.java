package org.consulkv.http.query;

import java.util.List;
import org.consulkv.ports.Bytes;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Denial;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.query.PreparedQuery;

/// Permissions for prepared queries. A query without a name may be used by anyone who knows its id,
/// but only callers with `acl:write` see it in lists. Only these callers see the tokens of queries.
final class QueryPermissions {
  private static final String HIDDEN = "<hidden>";

  /// Filters lists.
  static final ResultFilter<List<PreparedQuery>> LISTED =
      new ResultFilter<>(
          QueryPermissions::isManagement,
          (caller, all) ->
              hidingTokens(
                  ResultFilter.readable(
                      caller,
                      all,
                      (authorizer, query) ->
                          hasName(query) && allows(authorizer, Access.READ, query))));

  /// Refuses a single query if the caller may not read it.
  static final ResultFilter<List<PreparedQuery>> ONE =
      new ResultFilter<>(
          QueryPermissions::isManagement,
          (caller, found) -> {
            found.forEach(query -> require(caller, Access.READ, query));
            return hidingTokens(found);
          });

  private QueryPermissions() {}

  /// Applies [#ONE] to a query.
  static PreparedQuery readable(Authorizer caller, PreparedQuery query) {
    return isManagement(caller) ? query : ONE.keep().apply(caller, List.of(query)).getFirst();
  }

  private static boolean isManagement(Authorizer caller) {
    return caller.allows(Resource.ACL, Access.WRITE);
  }

  private static boolean hasName(PreparedQuery query) {
    return !query.name().isEmpty() || query.isTemplate();
  }

  private static boolean allows(Authorizer caller, Access access, PreparedQuery query) {
    // A template answers for all names that start with its own.
    if (query.isTemplate() && access == Access.WRITE) {
      return caller.allowsUnder(Resource.QUERY, access, Bytes.utf8(query.name()));
    }
    return !hasName(query) || caller.allows(Resource.QUERY, access, query.name());
  }

  /// @throws ApiException if the caller may not access the query
  static void require(Authorizer caller, Access access, PreparedQuery query) {
    if (!allows(caller, access, query)) {
      throw new ApiException(ErrorKind.FORBIDDEN, Denial.PHRASE);
    }
  }

  private static List<PreparedQuery> hidingTokens(List<PreparedQuery> queries) {
    return queries.stream().allMatch(query -> query.token().isEmpty())
        ? queries
        : queries.stream()
            .map(query -> query.token().isEmpty() ? query : query.withToken(HIDDEN))
            .toList();
  }
}
