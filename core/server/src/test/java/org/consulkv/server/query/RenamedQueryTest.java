package org.consulkv.server.query;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.consulkv.server.TestServer;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.PreparedQuery.Template;
import org.consulkv.state.query.QueryId;
import org.junit.jupiter.api.Test;

class RenamedQueryTest {
  private final PreparedQueries queries = new TestServer().server.queries();
  private final QueryId id = queries.unusedId();

  private PreparedQuery named(String name) {
    return new PreparedQuery(id, name, "", "", ServiceQuery.of("a"), "", Template.NONE, 0, 0);
  }

  @Test
  void aQueryThatIsRenamedAfterItsAuthorizationIsAuthorizedAgain() {
    queries.create(named("mine")).join();

    var deleted =
        queries.delete(
            id.text(),
            stored -> {
              if (!stored.name().equals("mine")) {
                throw new ApiException(ErrorKind.FORBIDDEN, "Permission denied");
              }
              queries.update(named("theirs"), _ -> {}).join();
            });

    assertThatThrownBy(deleted::join).hasMessageEndingWith("Permission denied");
  }
}
