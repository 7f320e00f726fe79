package org.consulkv.cli.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.ScriptedClock;
import org.consulkv.cli.command.Terminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthTest {
  private static final String ALL = "GET /v1/health/state/any?details=";
  private static final String KEYS = "GET /v1/internal/ui/folder-health";
  private static final String FAILING_KEY =
"""
{"Keys":[{"Key":"backends/b","Status":"critical","Node":"n","Output":"refused"}],
"Critical":3,"Passing":1}
""";

  private final FakeAgent agent = new FakeAgent();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private int pausesLeft;

  @AfterEach
  void close() {
    agent.close();
  }

  private int run(String... arguments) {
    var health =
        new Health(
            () -> Instant.parse("2026-01-31T12:00:00Z"),
            new ScriptedClock(_ -> {
              if (pausesLeft-- == 0) {
                throw new InterruptedException();
              }
            }));
    var environment = Map.of("CONSUL_HTTP_ADDR", agent.address());
    return health.execute(
        List.of(arguments), new Terminal(environment, InputStream.nullInputStream(), out, err));
  }

  private static String check(String id, String status, String since, boolean flapping) {
    return """
    {"Node":"n","CheckID":"%s","Status":"%s","Output":"a\\n\\u001bb",\
    "Since":"2026-01-31T%sZ","Flapping":%s}\
    """
        .formatted(id, status, since, flapping);
  }

  private static String list(String... elements) {
    return "[" + String.join(",", elements) + "]";
  }

  @Test
  void listsFailingAndFlappingChecksWorstFirst() {
    agent.on(
        ALL,
        200,
        list(
            check("a", "passing", "11:55:00", true),
            check("b", "warning", "09:00:00", false),
            check("c", "critical", "11:59:20", false),
            check("settled", "passing", "11:00:00", true)));

    assertThat(run()).isEqualTo(3);
    assertThat(out.toString(UTF_8))
        .isEqualTo(
            """
            STATUS            NODE  SERVICE  CHECK  SINCE    OUTPUT
            critical          n     -        c      40s ago  a b
            warning           n     -        b      3h ago   a b
            passing,flapping  n     -        a      5m ago   a b

            1 critical, 1 warning, 2 passing
            """);
  }

  @ParameterizedTest
  @CsvSource({"passing, 0", "warning, 2", "critical, 3", "unknown, 3"})
  void exitsWithTheWorstStatusAndCountsACheckOfANodeOnce(String status, int exitCode) {
    String instance = "{\"Checks\":" + list(check("node", status, "11:00:00", false)) + "}";
    agent.on("GET /v1/health/service/web?details=", 200, list(instance, instance));

    assertThat(run("-all", "-format=json", "web")).isEqualTo(exitCode);
    assertThat(out.toString(UTF_8)).containsOnlyOnce("\"CheckID\": \"node\"");
  }

  @Test
  void namesFailingKeysAndCountsThoseOfAllPages() {
    agent
        .on(ALL, 200, list(check("a", "passing", "11:00:00", false)))
        .on(KEYS, 200, "{\"Keys\":[],\"Passing\":5,\"Next\":\"61\"}")
        .on(KEYS + "?after=61", 200, FAILING_KEY);

    assertThat(run()).isEqualTo(3);
    assertThat(out.toString(UTF_8))
        .containsPattern("critical +n +- +key:backends/b +- +refused")
        .contains("Further keys: 2", "3 critical, 0 warning, 7 passing");
  }

  @Test
  void watchPrintsAKeyThatStartsToFail() {
    agent
        .on(ALL, 200, list(check("a", "passing", "11:00:00", false)))
        .on(KEYS, 200, "{\"Keys\":[]}", "X-Consul-Index: 7")
        .on(KEYS + "?index=7&wait=5000ms", 200, FAILING_KEY);
    pausesLeft = 1;

    run("-watch", "-format=json");

    assertThat(Thread.interrupted()).isTrue();
    assertThat(out.toString(UTF_8)).startsWith("[]\n[{\"Key\":\"backends/b\"");
  }

  @Test
  void addsThePassingChecksThatTheServerHasOnlyCounted() {
    agent.on("GET /v1/internal/ui/checks", 200, "{\"Checks\":[],\"Omitted\":1000000}");

    assertThat(run()).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("0 critical, 0 warning, 1000000 passing\n");
  }

  @Test
  void showsChecksIfTheEndpointOfKeysIsBlocked() {
    agent.on(ALL, 200, list(check("a", "warning", "11:00:00", false))).on(KEYS, 403, "blocked");

    assertThat(run()).isEqualTo(2);
  }

  @Test
  void failsIfItSeesNothing() {
    agent.on(ALL, 200, "[]").on("GET /v1/health/service/web?details=", 200, "[]");

    assertThat(run()).isEqualTo(1);
    assertThat(run("web")).isEqualTo(1);
    assertThat(err.toString(UTF_8)).contains("needs node:read", "has no instances");
  }

  @Test
  void watchPrintsEachChangeOnceAndSurvivesErrors() {
    String failing = list(check("a", "critical", "11:00:00", false));
    agent
        .on(ALL, 200, failing, "X-Consul-Index: 7")
        .on(ALL + "&index=7&wait=5000ms", 200, failing, "X-Consul-Index: 8")
        .on(ALL + "&index=8&wait=5000ms", 500, "No cluster leader")
        .on(ALL, 200, list(check("a", "passing", "12:00:00", false)), "X-Consul-Index: 2");
    pausesLeft = 3;

    run("-watch", "-format=json");

    assertThat(Thread.interrupted()).isTrue();
    assertThat(out.toString(UTF_8).lines()).containsExactly(failing, "[]");
    assertThat(err.toString(UTF_8)).contains("will retry", "No cluster leader");
  }

  @Test
  void namesWhatTheRemovalBrakeKeepsOfTheService() {
    String instance = "{\"Checks\":" + list(check("a", "critical", "11:00:00", false)) + "}";
    agent
        .on("GET /v1/health/service/web?details=", 200, list(instance))
        .on(
            "GET /v1/health/removal-brake",
            200,
            """
            {"Holds":[{"Kind":"instances","Name":"Web","Failing":9,"Total":10},
             {"Kind":"instances","Name":"db","Failing":3,"Total":3},
             {"Kind":"instances","Name":"","Recovering":true},
             {"Kind":"nodes","Name":"","Failing":3,"Total":3}]}
            """);

    assertThat(run("web")).isEqualTo(3);
    assertThat(err.toString(UTF_8).lines())
        .containsExactly(
            "The removal brake keeps failing instances of Web: 9 of 10 fail.",
            "The removal brake keeps failing instances for a few more minutes.");
  }

  @Test
  void aRemovedServiceCountsAsACriticalCheck() {
    String report =
        """
        {"Outages":[{"Kind":"service","ServiceName":"web","Node":"n","Reason":"check a was critical"}]}
        """;
    agent
        .on(ALL, 200, list(check("a", "passing", "11:00:00", false)))
        .on("GET /v1/health/service/web?details=", 200, "[]")
        .on("GET /v1/health/outages", 200, report)
        .on("GET /v1/health/outages?service=web", 200, report);

    assertThat(List.of(run(), run("web"))).containsOnly(3);
    assertThat(out.toString(UTF_8)).containsPattern("critical +n +web +removed:web +- +down: ");
    assertThat(err.toString(UTF_8)).contains("consul health -dismiss SERVICE");
  }

  @Test
  void dismissesOneServiceOrOneKey() {
    agent
        .on("PUT /v1/health/outages/dismiss?service=web", 200, "true")
        .on("PUT /v1/health/outages/dismiss?service=db", 200, "false")
        .on("PUT /v1/health/outages/dismiss?key=a", 200, "true");

    assertThat(List.of(run("-dismiss", "web"), run("-dismiss-key=a"))).containsOnly(0);
    assertThat(
            List.of(
                run("-dismiss", "db"),
                run("-dismiss"),
                run("-dismiss-key=a", "web"),
                run("-dismiss-key=")))
        .containsOnly(1);
    assertThat(agent.requests()).hasSize(3);
  }
}
