package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Answers on which Consul's client for Go relies. JSON has single quotes here.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GoClientTest {
  private final RunningApi api = RunningApi.secured();

  @AfterAll
  void close() {
    api.close();
  }

  private String send(String method, String path, String body) {
    var answer = api.send(RunningApi.MANAGEMENT, method, "/v1/" + path, body.replace('\'', '"'));
    return answer.status() + " " + answer.text().replace('"', '\'').replaceAll("\n *|(?<=':) ", "");
  }

  private void write(String kind, String name, String fields) {
    assertThat(send("PUT", "config", "{'Kind':'%s','Name':'%s',%s}".formatted(kind, name, fields)))
        .startsWith("200");
  }

  @Test
  void returnsTheLifeOfACookieInNanosecondsAndTimeoutsAsText() {
    write("service-defaults", "r", "'Protocol':'http'");
    write(
        "service-resolver",
        "r",
        """
        'ConnectTimeout':3000000000,'LoadBalancer':{'Policy':'maglev',
        'HashPolicies':[{'Field':'cookie','FieldValue':'c','CookieConfig':{'TTL':'8760h'}}]}
        """);

    for (String path :
        List.of("config/service-resolver/r", "config/service-resolver", "discovery-chain/r")) {
      assertThat(send("GET", path, ""))
          .contains("'TTL':31536000000000000}", "'ConnectTimeout':'3s'");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'MaxConnections':0 | 'MaxConnections':0,'MaxPendingRequests':0,'MaxConcurrentRequests':0
          'PassiveHealthCheck':{'Interval':'1us','BaseEjectionTime':5} | {'Interval':1000,'BaseEjectionTime':5}
          'PassiveHealthCheck':{'EnforcingConsecutive5xx':0} | {'EnforcingConsecutive5xx':0}
          """)
  void returnsTheDefaultsOfAGatewayAsNumbers(String given, String returned) {
    write("ingress-gateway", "g", "'Defaults':{" + given + "}");

    assertThat(send("GET", "config/ingress-gateway/g", "")).contains(returned);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          connect/ca/configuration | 200 | 'RootCertTTL':'87600h'
          acl/tokens?servicename=s&authmethod=m | 500 | can only filter by one of
          connect/intentions/hello | 400 | UUID
          operator/usage | 200 | 'api-gateway':0
          acl/policy/name/builtin%252Fglobal-read-only | 200 | 'Name':'builtin/global-read-only'
          """)
  void answersAsTheClientExpects(String path, String status, String part) {
    assertThat(send("GET", path, "")).startsWith(status).contains(part);
  }
}
