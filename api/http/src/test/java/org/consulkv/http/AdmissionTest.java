package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.limits.overload.AdmissionQueue.Permit;
import org.consulkv.server.engine.load.AdmissionControl;
import org.consulkv.testkit.machine.Await;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Takes all permits of a server, and sees which requests still get through.
class AdmissionTest {
  private static final String INSTANCE =
      """
      {"Node":"n","Address":"192.0.2.1","Service":{"Service":"web"},
       "Check":{"CheckID":"c","Name":"c","ServiceID":"web","Status":"%s"}}\
      """;

  private final RunningApi api = new RunningApi();
  private final AdmissionControl queues = api.server.gateway().admission();
  private final List<Permit> held = new ArrayList<>();
  private String session = "";

  @BeforeEach
  void holdALock() {
    assertThat(send("PUT", "/v1/catalog/register", INSTANCE.formatted("passing")).status())
        .isEqualTo(200);
    session =
        send("PUT", "/v1/session/create", "{\"Node\":\"n\",\"NodeChecks\":[],\"TTL\":\"1h\"}")
            .text()
            .split("\"", -1)[3];
    assertThat(send("PUT", "/v1/kv/lock?acquire=" + session, "").text()).startsWith("true");
    assertThat(send("PUT", "/v1/kv/slots/.lock", "").status()).isEqualTo(200);
  }

  @AfterEach
  void leaksNoPermit() {
    releaseAll();
    Await.until(() -> all().allMatch(queue -> queue.status().running() == 0));
    api.close();
  }

  private Stream<AdmissionQueue> all() {
    return Stream.of(queues.writes(), queues.reads(), queues.longReads());
  }

  private RawClient.Answer send(String method, String target, String body) {
    return api.send("", method, target, body);
  }

  private void takeAll() {
    Await.until(() -> all().allMatch(queue -> queue.status().running() == 0));
    all()
        .forEach(queue -> {
          for (int i = 0; queue.status().running() < queue.status().limit(); i++) {
            Optional.ofNullable(queue.tryAcquire(CallerId.ofToken("other-" + i)))
                .ifPresent(held::add);
          }
        });
  }

  private void releaseAll() {
    held.forEach(permit -> permit.release(Ending.UNMEASURED));
    held.clear();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          PUT | /v1/session/renew/SESSION |
          PUT | /v1/session/destroy/SESSION |
          PUT | /v1/kv/lock?release=SESSION |
          GET | /v1/kv/lock?consistent |
          GET | /v1/kv/lock?index=1 |
          GET | /v1/kv/slots?recurse&consistent |
          PUT | /v1/txn | [{"KV":{"Verb":"check-session","Key":"lock","Session":"SESSION"}}]
          PUT | /v1/txn | [{"KV":{"Verb":"unlock","Key":"lock","Session":"SESSION"}}]
          PUT | /v1/txn | [{"Service":{"Verb":"delete","Node":"n","Service":{"ID":"web","Service":"web"}}}]
          PUT | /v1/txn | [{"Check":{"Verb":"set","Check":{"Node":"n","CheckID":"c","Status":"critical"}}}]
          PUT | /v1/catalog/deregister | {"Node":"n","ServiceID":"web"}
          PUT | /v1/catalog/register | FAILING
          GET | /v1/status/leader |
          GET | /v1/operator/top/callers |
          GET | /v1/agent/metrics |
          """)
  void aRequestWithPriorityNeedsNoPermit(String method, String target, @Nullable String body) {
    takeAll();
    String content =
        "FAILING".equals(body)
            ? INSTANCE.formatted("critical")
            : Objects.requireNonNullElse(body, "");

    assertThat(
            send(method, target.replace("SESSION", session), content.replace("SESSION", session))
                .status())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          /v1/kv/a | 1
          /v1/kv/a?release=00000000-0000-0000-0000-000000000001 | 1
          /v1/txn | [{"KV":{"Verb":"set","Key":"a"}}]
          /v1/session/create | {"Node":"n","NodeChecks":[]}
          /v1/catalog/register | {"Node":"m","Address":"192.0.2.2","Check":{"Name":"new","Status":"critical"}}
          """)
  void anOrdinaryWriteWhoseCallerHasGoneHasNoEffectAndSaysSo(String target, String body)
      throws IOException {
    takeAll();
    long index = api.index();
    try (RawClient client = api.client()) {
      client.put(target, body).shutdownOutput();
      RawClient.Answer refusal = client.answer();

      assertThat(refusal.status()).isEqualTo(503);
      assertThat(refusal.header("X-Consul-Error-Kind")).isEqualTo("overloaded");
      assertThat(refusal.header("X-Consul-Error-Effect")).isEqualTo("none");
      assertThat(refusal.header("Retry-After")).isEqualTo("1");
    }
    releaseAll();
    assertThat(api.index()).isEqualTo(index);
  }

  @Test
  void ordinaryRequestsWaitForTheirTurn() throws IOException {
    takeAll();
    try (RawClient writer = api.client();
        RawClient reader = api.client()) {
      writer.put("/v1/kv/a", "1");
      reader.get("/v1/catalog/nodes");
      Await.until(
          () -> queues.writes().status().waiting() + queues.reads().status().waiting() == 2);

      releaseAll();

      assertThat(writer.answer().status()).isEqualTo(200);
      assertThat(reader.answer().status()).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          /v1/txn | [{"KV":{"Verb":"set","Key":"a","Value":"LONG"}}]
          /v1/catalog/register | {"Node":"m","Address":"192.0.2.2","Check":{"Name":"c","Status":"passing","Output":"LONG"}}
          """)
  void aReleaseDoesNotWaitForALongWriteOfSomethingElse(String target, String body)
      throws IOException {
    takeAll();
    try (RawClient writer = api.client()) {
      writer.put(target, body.replace("LONG", "AAAA".repeat(5000)));
      Await.until(() -> queues.writes().status().waiting() == 1);

      assertThat(send("PUT", "/v1/kv/lock?release=" + session, "").text()).startsWith("true");

      releaseAll();
      assertThat(writer.answer().status()).isEqualTo(200);
    }
  }

  @Test
  void aBlockingQueryWaitsWithoutAPermit() throws IOException {
    try (RawClient watcher = api.client()) {
      watcher.get("/v1/kv/a?index=" + (api.index() + 1));

      Await.until(() -> api.parked() == 1 && queues.reads().status().running() == 0);
    }
  }

  @Test
  void aRequestThatFailsReleasesItsPermit() {
    assertThat(send("PUT", "/v1/txn", "[{").status()).isEqualTo(400);
    assertThat(send("PUT", "/v1/kv/a?cas=x", "").status()).isGreaterThanOrEqualTo(400);
    assertThat(send("PUT", "/v1/kv/a?dc=unknown", "").status()).isEqualTo(500);
  }
}
