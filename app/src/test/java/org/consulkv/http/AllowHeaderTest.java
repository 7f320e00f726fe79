package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AllowHeaderTest {
  private final RunningApi api = new RunningApi();

  @AfterAll
  void close() {
    api.close();
  }

  /// @param options the methods in the response to OPTIONS
  /// @param refused the methods in the response to a method that the path does not support
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /v1/acl/bootstrap | OPTIONS,PUT | OPTIONS,PUT
          /v1/acl/login | OPTIONS,POST | OPTIONS,POST
          /v1/acl/logout | OPTIONS,POST | OPTIONS,POST
          /v1/acl/policy/x | OPTIONS,GET,PUT,DELETE | OPTIONS,GET,PUT,DELETE
          /v1/acl/token | OPTIONS,PUT | OPTIONS,PUT
          /v1/acl/token/self | OPTIONS,GET | OPTIONS,GET
          /v1/acl/token/x | OPTIONS,GET,PUT,DELETE | OPTIONS,GET,PUT,DELETE
          /v1/acl/tokens | OPTIONS,GET | OPTIONS,GET
          /v1/agent/connect/authorize | OPTIONS,POST | OPTIONS,POST
          /v1/agent/host | OPTIONS,GET | OPTIONS,GET
          /v1/agent/maintenance | OPTIONS,PUT | OPTIONS,PUT
          /v1/agent/monitor | OPTIONS,GET | OPTIONS,GET
          /v1/agent/self | OPTIONS,GET | OPTIONS,GET
          /v1/agent/service/deregister/x | OPTIONS,PUT | OPTIONS,PUT
          /v1/agent/service/register | OPTIONS,PUT | OPTIONS,PUT
          /v1/agent/token/default | OPTIONS,PUT | OPTIONS,PUT
          /v1/catalog/connect/x | OPTIONS,GET | OPTIONS,GET
          /v1/catalog/datacenters | OPTIONS,GET | OPTIONS,GET
          /v1/catalog/deregister | OPTIONS,PUT | OPTIONS,PUT
          /v1/catalog/node/x | OPTIONS,GET | OPTIONS,GET
          /v1/catalog/nodes | OPTIONS,GET | OPTIONS,GET
          /v1/catalog/register | OPTIONS,PUT | OPTIONS,PUT
          /v1/catalog/service/x | OPTIONS,GET | OPTIONS,GET
          /v1/catalog/services | OPTIONS,GET | OPTIONS,GET
          /v1/config | OPTIONS,PUT | OPTIONS,PUT
          /v1/config/x | OPTIONS,GET,DELETE | OPTIONS,GET,DELETE
          /v1/connect/ca/configuration | OPTIONS,GET,PUT | OPTIONS,GET,PUT
          /v1/connect/intentions | OPTIONS,GET,POST | OPTIONS,GET,POST
          /v1/coordinate/datacenters | OPTIONS,GET | OPTIONS,GET
          /v1/coordinate/update | OPTIONS,PUT | OPTIONS,PUT
          /v1/discovery-chain/x | OPTIONS,GET,POST | OPTIONS,GET,POST
          /v1/event/fire/x | OPTIONS,PUT | OPTIONS,PUT
          /v1/event/list | OPTIONS,GET | OPTIONS,GET
          /v1/health/service/x | OPTIONS,GET | OPTIONS,GET
          /v1/internal/ui/services | OPTIONS,GET | OPTIONS,GET
          /v1/kv/x | OPTIONS,GET,PUT,DELETE | OPTIONS,GET,PUT,DELETE
          /v1/operator/autopilot/configuration | OPTIONS,GET,PUT | OPTIONS,GET,PUT
          /v1/operator/autopilot/health | OPTIONS,GET | OPTIONS,GET
          /v1/operator/autopilot/state | OPTIONS,GET | OPTIONS,GET
          /v1/operator/keyring | OPTIONS,GET,POST,PUT,DELETE | OPTIONS,GET,POST,PUT,DELETE
          /v1/operator/raft/configuration | OPTIONS,GET | OPTIONS,GET
          /v1/operator/raft/peer | OPTIONS,DELETE | OPTIONS,DELETE
          /v1/query | OPTIONS,GET,POST | OPTIONS,GET,POST
          /v1/query/ | OPTIONS,GET,PUT,DELETE | GET,PUT,DELETE
          /v1/query/x | OPTIONS,GET,PUT,DELETE | GET,PUT,DELETE
          /v1/query/x/execute | OPTIONS,GET | GET
          /v1/query/x/explain | OPTIONS,GET | GET
          /v1/session/create | OPTIONS,PUT | OPTIONS,PUT
          /v1/session/destroy/x | OPTIONS,PUT | OPTIONS,PUT
          /v1/session/info/x | OPTIONS,GET | OPTIONS,GET
          /v1/session/list | OPTIONS,GET | OPTIONS,GET
          /v1/session/node/x | OPTIONS,GET | OPTIONS,GET
          /v1/session/renew/x | OPTIONS,PUT | OPTIONS,PUT
          /v1/snapshot | OPTIONS,GET,PUT | OPTIONS,GET,PUT
          /v1/status/leader | OPTIONS,GET | OPTIONS,GET
          /v1/status/peers | OPTIONS,GET | OPTIONS,GET
          /v1/txn | OPTIONS,PUT | OPTIONS,PUT
          """)
  void listsTheMethodsOfThePath(String path, String options, String refused) throws IOException {
    try (RawClient client = api.client()) {
      assertThat(answer(client, "OPTIONS", path, 200)).isEqualTo(options);
      assertThat(answer(client, "PATCH", path, 405)).isEqualTo(refused);
    }
  }

  private static String answer(RawClient client, String method, String path, int status)
      throws IOException {
    Answer answer = client.send(method + " " + path + " HTTP/1.1\r\nHost: x\r\n\r\n").answer();
    assertThat(answer.status()).as(method + " " + path).isEqualTo(status);
    return answer.header("Allow");
  }
}
