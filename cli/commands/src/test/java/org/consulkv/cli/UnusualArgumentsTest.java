package org.consulkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Arguments that scripts produce, with the results of Consul's command line.
class UnusualArgumentsTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          lock -timeout=-1s a true | Timeout must be positive
          lock -monitor-retry=-1 a true | must be >= 0
          watch -type=key -key=a -prefix=b -tag=c | Invalid parameters: [prefix tag]
          catalog nodes web | Too many arguments (expected 0, got 1)
          catalog services web | Too many arguments (expected 0, got 1)
          """)
  void refusesThemWithoutARequest(String line, String message) {
    assertThat(shell.run(line.split(" "))).isEqualTo(1);
    assertThat(shell.err()).contains(message);
    assertThat(agent.requests()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kv get -http-addr= -token-file= a | GET /v1/kv/a
          acl token read -id=anonymous | /v1/acl/token/00000000-0000-0000-0000-000000000002
          """)
  void completesThem(String line, String request) {
    shell.run(line.split(" "));
    assertThat(agent.requests()).singleElement().asString().contains(request);
  }

  @ParameterizedTest
  @CsvSource({
    "get, GET, /v1/kv/a/b, 2",
    "get, GET, //other/v1/kv/a/b, 1",
    "put, PUT, /v1/kv/a/b, 1"
  })
  void followsOnlyLocalRedirectsOfReads(String verb, String method, String location, int requests) {
    agent.on(method + " /v1/kv/a//b", 301, "", "Location: " + location);
    shell.run("kv", verb, "a//b");
    assertThat(agent.requests()).hasSize(requests);
  }

  @Test
  void printsAnEmptyListOfEvents() {
    agent
        .on("GET /v1/agent/services", 200, "{}")
        .on("GET /v1/event/list", 200, "[]", "X-Consul-Index: 1");
    assertThat(shell.run("watch", "-type=event")).isZero();
    assertThat(shell.out()).isEqualTo("[]\n");
  }
}
