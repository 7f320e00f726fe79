package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Replacing or removing a service or a check needs the permission for the old entry too, however
/// the request spells its id. Registering a service does not change its node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReplacementPermissionsTest {
  private static final String REGISTER = "/v1/catalog/register";
  private static final String NODE = "{\"Node\":\"n9\",\"SkipNodeUpdate\":true,";

  private final RunningApi api = RunningApi.secured();

  /// May write the service `web` and nothing else.
  private String web = "";

  @BeforeAll
  void fill() throws IOException {
    web = api.token("service \"web\" { policy = \"write\" }");
    String node =
        "{\"Node\":\"n9\",\"Address\":\"10.0.0.9\",\"ID\":\"8b2e5c7a-9999-2222-3333-444455556666\",";
    for (String body :
        List.of(
            node
                + "\"Service\":{\"Service\":\"db\"},\"Checks\":[{\"CheckID\":\"disk\"},"
                + "{\"CheckID\":\"db-check\",\"ServiceID\":\"db\"}]}",
            node + "\"Service\":{\"Service\":\"web\"}}")) {
      assertThat(send(RunningApi.MANAGEMENT, REGISTER, body).status()).isEqualTo(200);
    }
    Answer check =
        send(
            RunningApi.MANAGEMENT,
            "/v1/agent/check/register",
            "{\"ID\":\"disk\",\"Name\":\"disk\",\"TTL\":\"1h\"}");
    assertThat(check.status()).isEqualTo(200);
  }

  @AfterAll
  void close() {
    api.close();
  }

  private Answer send(String token, String path, String body) throws IOException {
    try (RawClient client = api.client()) {
      String head = "PUT " + path + " HTTP/1.1\r\nHost: x\r\nX-Consul-Token: " + token + "\r\n";
      return client.send(head + "Content-Length: " + body.length() + "\r\n\r\n" + body).answer();
    }
  }

  private List<Object> catalog() {
    Snapshot now = api.store.snapshot();
    return Stream.of(CatalogTables.NODES, CatalogTables.SERVICES, CatalogTables.CHECKS)
        .map(now::version)
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"Node":"n9","SkipNodeUpdate":true,"Service":{"ID":"db","Service":"web"}}
          {"Node":"n9","SkipNodeUpdate":true,"Service":{"ID":"DB","Service":"web"}}
          {"Node":"n9","SkipNodeUpdate":true,"Service":{"Service":"web"},"Check":{"CheckID":"disk","ServiceID":"web"}}
          {"Node":"n9","SkipNodeUpdate":true,"Service":{"Service":"web"},"Check":{"Name":"DISK","ServiceID":"web"}}
          {"Node":"n9","SkipNodeUpdate":true,"Service":{"Service":"web"},"Check":{"CheckID":"db-check","ServiceID":"web"}}
          {"Node":"n9","SkipNodeUpdate":true,"Check":{"CheckID":"Db-Check","ServiceID":"web"}}
          {"Node":"n9","Address":"10.0.0.9","Service":{"Service":"web"}}
          {"Node":"8b2e5c7a-9999","SkipNodeUpdate":true,"Service":{"Service":"web"}}
          """)
  void isNeededInRegistrations(String body) throws IOException {
    assertRefused(REGISTER, body);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"Service":{"Verb":"delete","Node":"n9","Service":{"ID":"DB","Service":"web"}}}
          {"Service":{"Verb":"set","Node":"n9","Service":{"ID":"DB","Service":"web"}}}
          {"Check":{"Verb":"delete","Check":{"Node":"n9","CheckID":"DISK","ServiceID":"web"}}}
          {"Check":{"Verb":"set","Check":{"Node":"n9","CheckID":"DB-CHECK","ServiceID":"web","Status":"critical"}}}
          """)
  void isNeededInTransactions(String operation) throws IOException {
    assertRefused("/v1/txn", "[" + operation + "]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          catalog/register | {"Node":"own","Address":"a","ID":"8B2E5C7A-9999-2222-3333-444455556666"}
          catalog/register | {"Node":"N9","Address":"a"}
          catalog/register | {"Node":"N9","SkipNodeUpdate":true,"Check":{"CheckID":"disk"}}
          catalog/deregister | {"Node":"N9"}
          txn | [{"Node":{"Verb":"set","Node":{"Node":"own","ID":"8b2e5c7a-9999-2222-3333-444455556666"}}}]
          txn | [{"Node":{"Verb":"delete","Node":{"Node":"N9"}}}]
          """)
  void isNeededForANodeWithTheSameIdOrAnotherCase(String path, String body) throws IOException {
    String others =
        api.token("node_prefix \"\" { policy = \"write\" } node \"n9\" { policy = \"read\" }");
    List<Object> before = catalog();
    assertThat(send(others, "/v1/" + path, body).text()).contains("Permission denied");
    assertThat(catalog()).isEqualTo(before);
  }

  private void assertRefused(String path, String body) throws IOException {
    List<Object> before = catalog();
    assertThat(send(web, path, body).text()).contains("Permission denied");
    assertThat(catalog()).isEqualTo(before);
  }

  @Test
  void isNeededForChecksOfTheAgentThatAServiceDefines() throws IOException {
    var before = api.agent.local().checks();
    for (String body :
        List.of(
            "{\"Name\":\"web\",\"Check\":{\"CheckID\":\"disk\",\"TTL\":\"1h\"}}",
            "{\"Name\":\"web\",\"Connect\":{\"SidecarService\":{\"Name\":\"web\","
                + "\"Check\":{\"CheckID\":\"disk\",\"TTL\":\"1h\"}}}}")) {
      Answer answer = send(web, "/v1/agent/service/register", body);
      assertThat(answer.text()).contains("Permission denied");
      assertThat(answer.status()).isEqualTo(403);
    }
    assertThat(api.agent.local().checks()).isEqualTo(before);
  }

  @Test
  void isThatOfTheOwnerForItsOwnChecks() throws IOException {
    String own =
        NODE
            + "\"Service\":{\"Service\":\"web\"},"
            + "\"Check\":{\"CheckID\":\"web-check\",\"ServiceID\":\"web\",\"Status\":\"STATUS\"}}";
    for (String status : List.of("passing", "critical")) {
      Answer answer = send(web, REGISTER, own.replace("STATUS", status));
      assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    }
  }
}
