package org.consulkv.state.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.TestStore.ALICE;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.net.Ascii;
import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.PendingChecks;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ActivityApplyTest {
  private TestStore driver = new TestStore();
  private long seen;

  /// The rows since the last call. A failure ends with an exclamation mark.
  private List<String> news() {
    List<String> rows = new ArrayList<>();
    Activity.after(driver.store.snapshot(), seen, WatchSet.NONE)
        .forEachRemaining(row -> {
          seen = row.id();
          Transition it = row.transition();
          rows.add(
              Ascii.lower(it.subject().kind().name())
                  + (" " + it.from() + ">" + it.to())
                  + (it.reason().isEmpty() ? "" : " (" + it.reason() + ")")
                  + (it.isFailure() ? "!" : ""));
        });
    return rows;
  }

  private void report(String status, String output) {
    driver.register(
        "n",
        Service.of("n", "web-1", "web", 80),
        TestStore.check("n", "c", "web-1", status).withResult(status, output));
  }

  private void startHealthy() {
    report(PASSING, "");
    news();
  }

  @Test
  void aHealthyStartIsNoFailure() {
    report(CRITICAL, "");
    report(CRITICAL, StartingOutput.TEXT);
    report(CRITICAL, GraceOutput.of("refused"));
    report(PASSING, "200 OK");

    assertThat(news())
        .containsExactly("node >registered", "instance >registered", "check starting>passing");
  }

  @Test
  void theFirstResultAfterAGracePeriodCanBeAFailure() {
    report(CRITICAL, GraceOutput.of("refused"));
    news();

    report(CRITICAL, "refused");

    assertThat(news()).containsExactly("check starting>critical (refused)!");
  }

  @Test
  void recordsAFailureOnceAlsoWithoutAnOutput() {
    startHealthy();

    report(CRITICAL, "");
    report(CRITICAL, "TTL expired");
    report(PASSING, "");

    assertThat(news()).containsExactly("check passing>critical!", "check critical>passing");
  }

  private void reportInSilence(String... pending) {
    Register plain =
        new Register(
            TestStore.node("n"),
            true,
            Optional.empty(),
            List.of(TestStore.check("n", "c", "web-1", CRITICAL).withResult(CRITICAL, "")));
    driver.apply(
        new Register(
            plain.node(),
            true,
            plain.service(),
            plain.checks(),
            Optional.of(new PendingChecks(List.of(pending)))));
  }

  @Test
  void anAgentThatRestartsCausesNoFailureAndEndsNone() {
    startHealthy();
    reportInSilence("c");
    reportInSilence();
    reportInSilence("c");

    assertThat(news()).containsExactly("check passing>starting", "check starting>critical!");
  }

  @Test
  void maintenanceExcusesAFailureOnlyWhileItLasts() {
    startHealthy();

    driver.register("n", Check.of("n", Check.NODE_MAINTENANCE, "m", CRITICAL));
    report(CRITICAL, "refused");
    driver.apply(new CatalogCommand.Deregister("n", "", Check.NODE_MAINTENANCE));

    assertThat(news())
        .containsExactly(
            "maintenance off>on",
            "check passing>critical (refused)",
            "maintenance on>off",
            "check critical>critical (still critical after maintenance: refused)!");
  }

  @ParameterizedTest
  @CsvSource({"4, maintenance, Restarting for a change of configuration", "5, restart, any words"})
  void aRestartForAChangeExcusesProbesButNotTheDeathOfItsSupervisor(
      int version, String type, String notes) {
    driver = new TestStore(version);
    startHealthy();
    Check process = TestStore.check("n", "service:web-1", "web-1", PASSING);
    driver.register("n", process);
    String id = Check.SERVICE_MAINTENANCE + "web-1";
    var none = Check.Definition.NONE;

    driver.register(
        "n",
        new Check(
            "n", id, "m", CRITICAL, notes, "", "web-1", "", null, type, "", "", 0, none, 0, 0));
    report(CRITICAL, "refused");
    driver.register("n", process.withResult(CRITICAL, "lost"));
    driver.apply(new CatalogCommand.Deregister("n", "", id));

    assertThat(news())
        .containsExactly(
            "maintenance off>on (" + notes + ")",
            "check passing>critical (refused)",
            "check passing>critical (lost)!",
            "maintenance on>off",
            "check critical>critical (still critical after maintenance: refused)!");
  }

  @Test
  void aRemovalEndsTheFailuresOfItsSubject() {
    startHealthy();
    report(CRITICAL, "refused");
    driver.register("n", Check.of("n", "disk", "disk", Check.WARNING));
    news();

    driver.apply(new CatalogCommand.Deregister("n", "", "disk"));
    driver.apply(new CatalogCommand.Deregister("n", "", ""));

    assertThat(news())
        .containsExactly(
            "check warning>removed",
            "instance registered>deregistered (check c was critical)",
            "node registered>deregistered");
  }

  @Test
  void aCommandThatIsRolledBackLeavesNoRow() {
    startHealthy();

    driver.register(
        "n", Service.of("n", "api-1", "api", 80), TestStore.check("n", "x", "missing", PASSING));

    assertThat(news()).isEmpty();
  }

  @Test
  void onlyALockThatIsLostInvoluntarilyIsAFailure() {
    startHealthy();
    for (Command end :
        List.of(
            new SessionCommand.Destroy(TestStore.id(ALICE)),
            new SessionCommand.Destroy(TestStore.id(ALICE), true),
            new CatalogCommand.Deregister("n", "", "c"))) {
      driver.session(ALICE, "n", Session.Behavior.RELEASE, "c");
      driver.lock("lock", "", ALICE);
      driver.apply(end);
    }

    String released = "lock held>released (session " + ALICE;
    assertThat(news())
        .containsExactly(
            released + " was destroyed)",
            released + " was not renewed within its TTL)!",
            released + " lost one of its health checks)!");
  }

  private void bind(String key) {
    var own = new Binding.OwnCheck("n", "ttl", "", Bytes.EMPTY, Duration.ofMinutes(1), CRITICAL);
    driver.put(key, "");
    driver.apply(
        new ExtendedKvCommand.Bind(Key.of(key), new Binding(List.of(), own, Duration.ZERO)));
  }

  private void beat(String key, String status, String output) {
    String id =
        driver
            .store
            .snapshot()
            .first(BindingTables.ID, Key.of(key), WatchSet.NONE)
            .orElseThrow()
            .ownId();
    driver.apply(
        new ExtendedKvCommand.Report(
            "n", List.of(new ExtendedKvCommand.CheckResult(id, status, output)), ""));
  }

  @Test
  void followsTheOwnCheckOfAKey() {
    bind("jobs/a");
    bind("jobs/b");

    beat("jobs/a", PASSING, "");
    beat("jobs/a", CRITICAL, "late");
    beat("jobs/a", CRITICAL, "later");
    driver.delete("jobs/a");
    beat("jobs/b", CRITICAL, "late");
    driver.apply(new KvCommand.DeleteTree(Key.of("jobs/")));

    assertThat(news())
        .containsExactly(
            "key starting>passing",
            "key passing>critical (late)!",
            "key critical>removed",
            "key starting>critical (late)!",
            "key critical>removed");
  }

  @Test
  void oneRowStandsForTheRestOfALargeFolder() {
    IntStream.rangeClosed(0, 1000).forEach(n -> bind("jobs/" + n));
    driver.apply(new KvCommand.DeleteTree(Key.of("jobs/")));

    assertThat(news()).containsExactly("key >removed (all keys with this prefix were deleted)");
  }

  @Test
  void aPurgeRemovesTheRowsOfItsKey() {
    bind("secret");
    bind("other");
    beat("secret", CRITICAL, "the former value");
    beat("other", PASSING, "");

    driver.apply(new HistoryCommand.Purge(Key.of("secret")));

    assertThat(news()).containsExactly("key starting>passing");
  }

  @Test
  void aRestoreKeepsTheLogOfThisCluster() throws IOException {
    var other = new TestStore();
    other.register("elsewhere", Check.of("elsewhere", "disk", "disk", Check.WARNING));
    report(PASSING, "");

    driver.apply(
        new RestoreCommand.Begin(7),
        new RestoreCommand.Chunk(7, 0, Bytes.owning(other.image())),
        new RestoreCommand.Commit(7, 1, null));

    assertThat(news())
        .containsExactly(
            "node >registered",
            "instance >registered",
            "restore >restored (a snapshot of index 2 replaced the state; its changes follow)",
            "instance registered>deregistered",
            "node registered>deregistered",
            "node >registered",
            "check >warning (restored from a snapshot)");
    var reloaded = new TestStore();
    reloaded.restore(driver.image());
    assertThat(reloaded.checksum()).isEqualTo(driver.checksum());
    assertThat(reloaded.store.bytes()).isEqualTo(driver.store.bytes());
  }

  @Test
  void recordsEachElectionAndListOfVotersOnce() {
    for (Servers servers :
        List.of(
            new Servers("a", 2, "a, b"),
            new Servers("a", 2, "a, b"),
            new Servers("a", 2, "a"),
            new Servers("a", 3, "a"))) {
      driver.apply(new ActivityCommand.RecordServers(servers, 0));
    }

    assertThat(news())
        .containsExactly(
            "leader >a (term 2)", "voters >a, b", "voters a, b>a", "leader a>a (term 3)");
  }

  @Test
  void recordsAnOverloadAsAFailureWithItsStartAndEnd() {
    var overload = new ActivityCommand.RecordOverload("s1", 1500, 61_000, "refused 7 writes");

    driver.apply(overload);

    assertThat(news())
        .containsExactly("overload 1970-01-01T00:00:01Z>1970-01-01T00:01:01Z (refused 7 writes)!");
  }

  private void publish(String fields) {
    String notes = ("{'Prefix':'a\\u002f','Version':'v0'," + fields + "}").replace('\'', '"');
    driver.register(
        "n",
        Service.of("n", "web-1", "web", 80),
        new Check(
            "n",
            "service:web-1:config",
            "Configuration",
            PASSING,
            notes,
            "",
            "web-1",
            "",
            null,
            "",
            "",
            "",
            0,
            Check.Definition.NONE,
            0,
            0));
  }

  @Test
  void recordsEachOwnRefusalOnceAndWithoutItsReason() {
    startHealthy();

    publish("'Process':'p','AlsoRefused':[{'Version':'adopted','Index':3}]");
    publish("'Process':'p','Refused':{'Version':'v1','Index':5,'Reason':'secret \\'} '}");
    publish("'Process':'q','Refused':{'Version':'v1','Index':5},'Fault':'full'");
    assertThat(news()).containsExactly("refusal >v1!");

    publish("'Process':'q','Refused':{'Version':'v1','Index':9}");
    assertThat(news()).as("a retry").containsExactly("refusal >v1!");

    publish("'Refused':{'Version':'v2','Index':10}");
    publish("'Refused':{'Version':'v2','Index':11}");
    assertThat(news()).as("a library").containsExactly("refusal >v2!");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'Refused':{'Version':'v1'", "'Refused':[{'Version':'v1'}]", "]]}}", "'"})
  void otherNotesAreNoRefusal(String fields) {
    startHealthy();

    publish(fields);

    assertThat(news()).isEmpty();
  }

  @Test
  void aRefusalThatASnapshotCannotKeepAsItIsGivesTheSameState() throws IOException {
    publish("'Refused':{'Version':'\\ud800" + "\\n".repeat(20_000) + "'}");

    var reloaded = new TestStore();
    reloaded.restore(driver.image());

    assertThat(news()).last().asString().startsWith("refusal");
    assertThat(reloaded.store.snapshot().rows(Activity.TABLE).toList())
        .isEqualTo(driver.store.snapshot().rows(Activity.TABLE).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {StateVersion.REFUSED_KEYS - 1, StateVersion.REFUSED_KEYS})
  void aRefusalNamesItsKeyFromItsStateVersionOn(int version) {
    driver = new TestStore(version);

    publish("'Refused':{'Version':'v1','Key':'app/limit'}");

    Activity row = driver.store.snapshot().rows(Activity.TABLE).toList().getLast();
    assertThat(row.transition().subject().key().toUtf8().equals("app/limit"))
        .isEqualTo(version == StateVersion.REFUSED_KEYS);
  }

  @Test
  void recordsNoRefusalBeforeItsStateVersion() {
    driver = new TestStore(StateVersion.REFUSAL_ACTIVITY - 1);
    startHealthy();

    publish("'Refused':{'Version':'v1'}");

    assertThat(news()).isEmpty();
  }

  @Test
  void storesNothingBeforeItsStateVersion() {
    driver = new TestStore(StateVersion.ACTIVITY - 1);

    report(CRITICAL, "");
    report(PASSING, "");

    assertThat(driver.store.snapshot().lastIndex(Activity.TABLE)).isZero();
    assertThat(driver.store.snapshot().lastIndex(ActivityStatus.TABLE)).isZero();
  }
}
