package org.consulkv.server.discovery.query;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.UUID;
import org.consulkv.base.text.GoDuration;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.Failover;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.PreparedQuery.Template;
import org.consulkv.state.query.QueryId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QueryValidatorTest {
  private final TestServer one = new TestServer();

  private final long before = one.store.snapshot().index();

  @AfterEach
  void changesNothing() {
    org.assertj.core.api.Assertions.assertThat(one.store.snapshot().index()).isEqualTo(before);
  }

  @Test
  void invalidQueryHasNeitherANameNorASession() {
    refused("", ServiceQuery.of("a"), "", Template.NONE, "Must be bound to a session");
  }

  @Test
  void invalidQueryNamesNoService() {
    refused("x", ServiceQuery.of(""), "", Template.NONE, "Must provide a Service name to query");
  }

  @Test
  void invalidQueryLooksInFewerThanNoDatacenters() {
    ServiceQuery target =
        new ServiceQuery(
            "a", new Failover(-1, null, null), false, null, "", null, null, null, false);
    refused("x", target, "", Template.NONE, "Bad NearestN '-1', must be >= 0");
  }

  @Test
  void invalidQueryHasABadTimeToLive() {
    ServiceQuery target = ServiceQuery.of("a");
    refused(
        "x",
        target,
        "x",
        Template.NONE,
        "Bad DNS TTL 'x': time: invalid duration \"x\": expected " + GoDuration.SYNTAX);
    refused("x", target, "-1s", Template.NONE, "DNS TTL '-1000000000', must be >=0");
  }

  @Test
  void invalidQueryAsksForMetaThatNoNodeCanHave() {
    ServiceQuery target =
        new ServiceQuery(
            "a", Failover.NONE, false, null, "", null, Map.of("a b", "b"), null, false);
    refused(
        "x",
        target,
        "",
        Template.NONE,
        "Couldn't load metadata pair ('a b', 'b'): Key contains invalid characters");
  }

  @Test
  void invalidQueryHasATemplateThatCannotBeFilledIn() {
    assertThatThrownBy(() -> create("x", ServiceQuery.of("a"), "", new Template("frob", "", false)))
        .hasMessageEndingWith(
            "raft apply failed: failed compiling template: Bad Template.Type 'frob'");
    assertThatThrownBy(() -> create("x", ServiceQuery.of("a"), "", prefix("((")))
        .hasMessageEndingWith(
            "raft apply failed: failed compiling template: "
                + "Bad Regexp: error parsing regexp: missing closing ): `((`");
    assertThatThrownBy(
            () -> create("x", ServiceQuery.of("a"), "", prefix("((a{1000}){1000}){1000}")))
        .hasMessageContaining("Bad Regexp: error parsing regexp: invalid repeat count");
    assertThatThrownBy(() -> create("x", ServiceQuery.of("${nope}"), "", prefix("")))
        .hasMessageContaining("unknown variable accessed: nope");
    assertThatThrownBy(() -> create("x", ServiceQuery.of("${name.full"), "", prefix("")))
        .hasMessageContaining("failed compiling template");
  }

  @Test
  void invalidQueryIsChangedThoughItIsNotThere() {
    assertThatThrownBy(() ->
            one.run(new QueryOperations.Delete("8b2e5c7a-1111-2222-3333-444455556666")).join())
        .hasMessageEndingWith(
            "Cannot modify non-existent prepared query: '8b2e5c7a-1111-2222-3333-444455556666'");
    assertThatThrownBy(() -> one.run(new QueryOperations.Delete("nosuch")).join())
        .hasMessageEndingWith(
            "Prepared Query lookup failed: failed prepared query lookup: "
                + "index error: UUID must be 36 characters");
  }

  private static Template prefix(String regexp) {
    return new Template(Template.NAME_PREFIX_MATCH, regexp, false);
  }

  private void refused(
      String name, ServiceQuery target, String ttl, Template template, String message) {
    assertThatThrownBy(() -> create(name, target, ttl, template))
        .cause()
        .isInstanceOf(ApiException.class)
        .hasMessageEndingWith("Invalid prepared query: " + message);
  }

  private void create(String name, ServiceQuery target, String ttl, Template template) {
    var query =
        new PreparedQuery(new QueryId(new UUID(0, 0)), name, "", "", target, ttl, template, 0, 0);
    var _ = one.run(new QueryOperations.Create("", query)).join();
  }
}
