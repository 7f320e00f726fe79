package org.consulkv.cli.activity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.ScriptedClock;
import org.consulkv.cli.command.Terminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ActivityTest {
  private static final ZonedDateTime NOW = ZonedDateTime.parse("2027-01-31T04:00:00+01:00");
  private static final String SINCE = "&since=2027-01-31T02%3A00%3A00Z";
  private static final String LOG = "GET /v1/activity?latest=&limit=1000" + SINCE;
  private static final String HISTORY = "GET /v1/kv-history/?limit=20&recurse=";

  private final FakeAgent agent = new FakeAgent();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private int pausesLeft;

  @AfterEach
  void close() {
    agent.close();
  }

  private String run(String... arguments) {
    var command =
        new Activity(
            () -> NOW,
            new ScriptedClock(_ -> {
              if (pausesLeft-- == 0) {
                throw new InterruptedException();
              }
            }));
    var environment = Map.of("CONSUL_HTTP_ADDR", agent.address(), "CONSUL_HTTP_TOKEN", "t");
    int _ =
        command.execute(
            List.of(arguments), new Terminal(environment, InputStream.nullInputStream(), out, err));
    boolean _ = Thread.interrupted();
    return out.toString(UTF_8);
  }

  private static String page(long next, String fields, String... rows) {
    return "{\"Rows\":[%s],\"Next\":%d%s}".formatted(String.join(",", rows), next, fields);
  }

  /// The index is also the minute after 03:00 local time.
  private static String row(int index, String fields) {
    return "{\"Index\":%1$d,\"Time\":\"2027-01-31T02:%1$d:00Z\",%2$s}"
        .formatted(index, fields.replace('\'', '"'));
  }

  private static String node(int index) {
    return row(index, "'Kind':'node','Node':'n" + index + "','To':'registered'");
  }

  private static String change(int index, String key) {
    return row(index, "'Key':'" + key + "','Change':'updated','KV':{'Value':'c2VjcmV0'}");
  }

  private static String list(String... elements) {
    return "[" + String.join(",", elements) + "]";
  }

  @Test
  void offersTheServicesThatContainAnUnknownNameAlsoIfTheyWereRemoved() {
    String removed = row(10, "'Kind':'instance','ServiceName':'old-Payments','To':'deregistered'");
    agent
        .on("GET /v1/catalog/service/paym", 200, "[]")
        .on("GET /v1/catalog/services", 200, "{\"payments\":[],\"web\":[]}")
        .on(
            "GET /v1/activity?filter=To+%3D%3D+deregistered&latest=&limit=10000",
            200, page(10, "", removed))
        .otherwise(200, page(10, ""));

    String _ = run("-service=paym");

    assertThat(err.toString(UTF_8)).contains("Did you mean \"old-Payments\" or \"payments\"?");
  }

  @Test
  void printsRowsAndChangesOfKeysInTheirOrderWithLocalTimes() {
    String failure =
        "'Kind':'check','Node':'n','ServiceName':'web','ServiceID':'web-1','From':'passing',"
            + "'CheckID':'service:web-1','To':'critical','Failure':true,"
            + "'Reason':'a\\n\\u001b[2J\\u202e\\u009bb'";
    String leader = "'Kind':'leader','From':'s1','To':'s2','Leaderless':'3m11.6s'";
    agent
        .on(LOG, 200, page(2, "", row(12, failure), row(20, leader)))
        .on(
            HISTORY,
            200,
            list(
                change(21, "a"),
                change(21, "b"),
                change(21, "c"),
                change(21, "d"),
                change(11, "app/color")));

    assertThat(run())
        .isEqualTo(
            """
            Activity since 2027-01-31 03:00:00 (UTC+01:00)
            03:11:00  Key app/color was updated
            03:12:00  Instance web-1 of web on n failed: a [2J b
            03:20:00  s2 became the leader in place of s1, after 3m12s without a leader \
            (since 03:16:48)
            03:21:00  4 keys (a, b, c, ...) were updated
            """);
    assertThat(err.toString(UTF_8)).isEmpty();
  }

  @Test
  void printsTheLengthAndTheEndOfAnOverload() {
    String overload =
        "'Kind':'overload','Node':'s1','From':'2027-01-31T02:10:00Z','To':'2027-01-31T02:11:30Z',"
            + "'Failure':true,'Reason':'refused 7 writes'";
    agent.on(LOG, 200, page(1, "", row(12, overload))).on(HISTORY, 200, list());

    assertThat(run())
        .contains(
            "03:12:00  Server s1 was overloaded for 1m30s, until 30s earlier: refused 7 writes");
  }

  @Test
  void printsOneLineForAKeyThatChangesAllTheTimeUnlessKeysAreSelected() {
    String changes =
        list(
            IntStream.range(0, 12)
                .mapToObj(i -> change(30 - i, i == 5 ? "a" : "counter"))
                .toArray(String[]::new));
    agent.on(HISTORY, 200, changes).otherwise(200, page(0, ""));

    assertThat(run().lines().skip(1))
        .containsExactly(
            "03:19:00  Key counter changes often; -key=counter lists each change",
            "03:25:00  Key a was updated");
    out.reset();
    assertThat(run("-key=/").lines().skip(1)).hasSize(12);
  }

  @Test
  void listsTheKeysOfUsersInTheFolderOfSharedWatches() {
    agent.on(HISTORY, 200, list(change(11, "_watches/notes"))).otherwise(200, page(0, ""));

    assertThat(run("-limit=1")).contains("Key _watches/notes");
  }

  @Test
  void omitsValuesFromJson() {
    agent.on(LOG, 200, page(0, "")).on(HISTORY, 200, list(change(11, "a")));

    assertThat(run("-format=json")).contains("\"Key a was updated\"").doesNotContain("c2VjcmV0");
  }

  @Test
  void printsDatesOnceARowIsNotOfToday() {
    agent.on(LOG, 200, page(2, "", node(10).replace("-31T", "-30T"), node(11)));

    assertThat(run()).contains("\n2027-01-30 03:10:00  Node", "\n2027-01-31 03:11:00  Node");
  }

  @Test
  void reportsEverythingThatIsLeftOut() {
    String fields = ",\"More\":true,\"Gap\":true,\"CompleteSince\":\"2027-01-31T02:30:00Z\"";
    agent.on(LOG, 200, page(2, fields, node(10))).on(HISTORY, 400, "disabled");

    assertThat(run()).containsSubsequence("Rows may be missing", "since 03:30:00\n", "Node n10");
    assertThat(err.toString(UTF_8)).contains("-until=2027-01-31T02:10:00Z", "kv_history");
  }

  @Test
  void reportsChangesOfKeysBeyondTheLimit() {
    agent
        .on(LOG.replace("=1000", "=1"), 200, page(0, ""))
        .on(HISTORY, 200, list(change(12, "new"), change(11, "old")));

    assertThat(run("-limit=1")).contains("Key new").doesNotContain("Key old");
    assertThat(err.toString(UTF_8)).contains("Earlier changes of keys are left out");
  }

  @Test
  void namesThePermissionsIfATokenSeesNothing() {
    agent.on(LOG, 200, page(9, ""), "X-Consul-Results-Filtered-By-ACLs: true");

    assertThat(run()).startsWith("No activity since");
    assertThat(err.toString(UTF_8)).contains("ACLs hide results", "operator:read");
  }

  /// The change 13 is known before the row 12, and a round fails between its two requests.
  @Test
  void followsInOrderWithoutLosingOrRepeatingARow() {
    String changes = list(change(13, "b"), change(10, "a"));
    agent
        .on(LOG, 200, page(1, "", node(11)))
        .on(HISTORY, 200, changes)
        .on("GET /v1/activity?after=1&limit=1000", 500, "No cluster leader")
        .on("GET /v1/activity?after=1&limit=1000", 200, page(2, "", node(12)))
        .on(HISTORY, 500, "No cluster leader")
        .on(HISTORY, 200, changes)
        .on("GET /v1/activity?after=2&limit=1000", 200, page(3, "", node(14)));
    pausesLeft = 3;

    assertThat(run("-follow").lines().skip(1).map(line -> line.substring(3, 5)))
        .containsExactly("10", "11", "12", "13", "14");
    assertThat(err.toString(UTF_8)).containsOnlyOnce("will retry");
  }

  @Test
  void followsIntoAClusterThatWasRestoredFromAnEarlierSnapshot() {
    String restored = change(10, "a");
    String later = change(20, "new").replace("\"Index\":20", "\"Index\":11");
    String gap = ",\"Gap\":true,\"CompleteSince\":\"2027-01-31T02:15:00Z\"";
    agent
        .on(LOG, 200, page(1, "", node(14)))
        .on(HISTORY, 200, list(change(13, "lost"), restored))
        .on("GET /v1/activity?after=1&limit=1000", 200, page(900, gap, node(21)))
        .on(HISTORY, 200, list(later, restored));

    assertThat(run("-follow").lines().filter(line -> line.startsWith("03:")))
        .map(line -> line.substring(3, 5))
        .containsExactly("10", "13", "14", "20", "21");
  }

  @ParameterizedTest
  @CsvSource({
    "90m, '', 2027-01-31T01:30:00Z, null",
    "3:12, '', 2027-01-31T02:12:00Z, null",
    "05:00, '', 2027-01-30T04:00:00Z, null",
    "03:50, 04:30, 2027-01-31T02:50:00Z, 2027-01-31T03:30:00Z",
    "23:50, 00:10, 2027-01-30T22:50:00Z, 2027-01-30T23:10:00Z",
    "'', 2027-01-20 03:12, 2027-01-20T01:12:00Z, 2027-01-20T02:12:00Z",
    "2027-01-20, 2027-01-21T00:00:00Z, 2027-01-19T23:00:00Z, 2027-01-21T00:00:00Z"
  })
  void readsAgesAndLocalTimes(String since, String until, String start, String end) {
    TimeRange range = TimeRange.parse(since, until, NOW);

    assertThat(range.since() + " " + range.until()).isEqualTo(start + " " + end);
  }

  @ParameterizedTest
  @CsvSource({
    "-since=yesterday, use an age such as",
    "-since=25:00, use an age such as",
    "-since=1h -until=2h, must be later",
    "-follow -until=1h, cannot be combined",
    "-limit=0, from 1 to 10000",
    "web, -service"
  })
  void refusesBadOptionsWithoutARequest(String arguments, String error) {
    assertThat(run(arguments.split(" ", -1))).isEmpty();
    assertThat(err.toString(UTF_8)).contains(error);
    assertThat(agent.requests()).isEmpty();
  }
}
