package org.consulkv.http.cluster.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.server.engine.error.ErrorKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Each test changes the answers of a healthy cluster.
class DoctorTest extends ExaminedCluster {
  /// @param expected the severity, the ID and the start of the first evidence; empty for none
  record Case(String expected, Consumer<DoctorTest> change) {
    @Override
    public String toString() {
      return expected;
    }
  }

  static List<Case> faults() {
    return List.of(
        new Case("critical no-servers c knows 3 other", t -> t.own.put("Links", List.of())),
        new Case(
            "warning config-refused w1 of web on n refused version bbb of \"app/\"",
            t ->
                t.checks.add(
                    parse(
                            "{'Node':'n','CheckID':'service:w1:config','ServiceID':'w1','ServiceName':'web'}")
                        .put("Notes", "{\"Prefix\":\"app/\",\"Refused\":{\"Version\":\"bbb\"}}"))),
        new Case("warning activity-log-off outages are not tracked", t -> t.hasActivityLog = false),
        new Case(
            "critical no-leader 1 of 3 voters answered; an election needs 2",
            t -> {
              t.leader = "";
              t.servers.subList(1, 3).clear();
              t.own.put("DNSToken", "unknown");
            }),
        new Case(
            "critical no-leader the cluster has not formed: 1 of 3 expected",
            t -> {
              t.leader = "";
              t.servers.subList(1, 3).clear();
              t.server(0).put("Replica", parse("{'BootstrapExpect':3}"));
            }),
        new Case(
            "critical data-differs servers whose checksum differs from that of s1: 1",
            t -> t.server(0).object("Replica").put("Differing", 1)),
        new Case(
            "critical consul-standby agents without a server: 2",
            t -> t.server(1).object("Replica").put("StrandedAgents", 2)),
        new Case(
            "warning consul-agent c1: too new",
            t -> {
              t.server(0).object("Replica").put("Unsupported", List.of("c1: too new"));
              t.server(1).object("Replica").put("Unsupported", List.of("c1: too new"));
            }),
        new Case(
            "critical consul-server s1 sees old-1",
            t -> t.server(0).object("Replica").put("Conflicts", List.of("old-1"))),
        new Case(
            "warning server-down s3 at h:8300: refused",
            t -> {
              t.link().put("Failed", true).put("ServerError", "refused");
              t.members.getLast().put("Status", 4);
              t.peers.getLast().put("Healthy", false);
            }),
        new Case(
            "warning server-down s3 at a: it does not respond to the leader",
            t -> t.peers.getLast().put("Healthy", false).put("SerfStatus", "failed")),
        new Case(
            "critical port-unreachable from c to s3 at h:8300: timed out",
            t -> t.link().put("ServerError", "timed out")),
        new Case(
            "critical port-unreachable from s2 to s3 at h:8301: refused",
            t -> t.server(1).objects("Links").getFirst().put("GossipError", "refused")),
        new Case(
            "warning server-unhealthy s3 at a: last contact 4s",
            t -> t.peers.getLast().put("Healthy", false).put("LastContact", "4s")),
        new Case(
            "warning server-unhealthy s3 at a: no contact with a leader since it started",
            t -> t.peers.getLast().put("Healthy", false).put("LastContact", "8760h0m4s")),
        new Case(
            "warning no-failure-tolerance healthy voters: 2 of 2; writes need 2",
            t -> {
              t.peers.removeLast();
              t.health.put("FailureTolerance", 0);
            }),
        new Case(
            "critical gossip-key c: no key",
            t -> t.own.put("Faults", List.of("gossip-key")).put("JoinError", "no key")),
        new Case(
            "critical awaits-voters s3: lost-log-end (d); it waits for s1",
            t -> t.degraded("lost-log-end", "s1")),
        new Case(
            "critical overloaded s2 has been overloaded since 2029-12-31T23:00:00Z; refused"
                + " or dropped requests: 7",
            t -> t.server(1).put("OverloadStartMillis", NOW - HOUR).put("OverloadRefusals", 7)),
        new Case(
            "warning overloaded c was overloaded from 2029-12-31T23:00:00Z to 2029-12-31T23:55:00Z",
            t ->
                t.own
                    .put("OverloadStartMillis", NOW - HOUR)
                    .put("OverloadEndMillis", NOW - HOUR / 12)),
        new Case("critical files-damaged s3", t -> t.degraded("damaged-files")),
        new Case("critical disk-hung s3", t -> t.degraded("hung-disk")),
        new Case("critical disk-slow s3", t -> t.degraded("slow-disk")),
        new Case("critical disk-full s3", t -> t.degraded("full-disk")),
        new Case("critical disk-failing s3", t -> t.degraded("disk-errors")),
        new Case("critical memory-full s3", t -> t.degraded("low-memory")),
        new Case("critical apply-stuck s3", t -> t.degraded("stuck-apply")),
        new Case("critical data-differs s3", t -> t.degraded("diverged-state")),
        new Case("critical server-repairing s3", t -> t.degraded("fetching-state")),
        new Case("critical server-loading s3", t -> t.degraded("loading-data")),
        new Case(
            "warning damage-repaired s1",
            t -> t.server(0).object("Disk").put("RepairedMillis", NOW)),
        new Case(
            "critical disk-full c, /d: io error: No space left",
            t -> t.own.object("Disk").put("Error", "java.io.IOException: No space left")),
        new Case("critical network-lossy from c to s3: 2", t -> t.link().put("LostAttempts", 2)),
        new Case("warning network-slow from c", t -> t.link().put("RoundTripMicros", 50_000)),
        new Case(
            "critical network-partitioned from c to s3",
            t -> t.link().put("ServerError", "timeout").put("GossipError", "timeout")),
        new Case("critical no-server-answers ", t -> t.refused.put("status/leader?stale", 500)),
        new Case(
            "critical certificate-expires s3 at h:8300: its certificate has expired",
            t -> {
              t.link().put("ServerError", "any text").put("ServerFault", "certificate-expired");
              t.peers.getLast().put("Healthy", false).put("SerfStatus", "failed");
            }),
        new Case(
            "critical certificate-expires s3 at h:8300: its certificate has expired",
            t -> t.link().put("ServerError", "any text").put("ServerFault", "certificate-expired")),
        new Case(
            "critical disk-hung s2",
            t -> t.server(1).object("Disk").put("Error", "any text").put("Fault", "hung")),
        new Case("warning even-voters 4 voters", t -> t.addServer("s4")),
        new Case(
            "warning memory-full s2: the data takes 80 MiB of 100 MiB (80 %)",
            t -> t.server(1).object("Replica").put("StoreBytes", 80 << 20)),
        new Case(
            "critical memory-full s2",
            t -> t.server(1).object("Replica").put("StoreBytes", 95 << 20)),
        new Case(
            "critical disk-failing s2, /d: read-only",
            t -> t.server(1).object("Disk").put("Error", "read-only")),
        new Case(
            "warning disk-full c, /d: 1.0 GiB of 20.0 GiB",
            t -> t.own.object("Disk").put("FreeBytes", 1 << 30)),
        new Case("critical disk-full c, /d: 0 MiB", t -> t.own.object("Disk").put("FreeBytes", 0)),
        new Case(
            "warning disk-slow s3, /d: a sync takes 50 ms",
            t -> t.server(2).object("Disk").put("SyncMicros", 50_000)),
        new Case(
            "warning certificate-expires c: the certificate expires at 2030-01-30T00:00:00Z",
            t -> t.certificate().put("ExpiresMillis", NOW + 29 * DAY)),
        new Case(
            "critical certificate-expires c: the certificate expired",
            t -> t.certificate().put("ExpiresMillis", NOW - 1)),
        new Case(
            "critical certificate-expires c",
            t -> t.certificate().put("Renewed", true).put("ExpiresMillis", NOW + HOUR)),
        new Case(
            "warning certificate-expires c: the certificate cannot be read: gone",
            t -> t.certificate().put("Error", "gone")),
        new Case(
            "warning clock-skew s2 is 90 s behind",
            t -> t.servers.get(1).put("ClockOffsetMillis", new JsonNumber("-90000"))),
        new Case(
            "warning agent-token s2: its token does not exist",
            t -> t.server(1).put("AgentToken", "unknown")),
        new Case(
            "warning registration-refused c: refused services and checks: 2",
            t -> t.own.put("RefusedRegistrations", new JsonNumber("2"))),
        new Case("warning dns-token c: it has no token with", t -> t.own.put("DNSToken", "denied")),
        new Case("warning members-failed web at a", t -> t.members.add(member("web", 4))),
        new Case(
            "warning mixed-releases 1.2.3 (abc): c, s1, s2 and 1 more",
            t -> t.members.add(member("web", 1).put("Release", "1.3.0"))),
        new Case(
            "warning upgrade-not-finalized the state has version 1, and all servers support 3",
            t -> t.upgrade.put("StateVersion", 1).put("Finalized", false).put("CanFinalize", true)),
        new Case(
            "warning service-id-contested web on n was replaced 2 times",
            t ->
                t.conflicts.put(
                    "Contested", List.of(parse("{'Node':'n','ServiceID':'web','Count':2}")))),
        new Case(
            "warning instance-duplicated web at a:1 is on s1, s2",
            t ->
                t.conflicts.put(
                    "Duplicates",
                    List.of(parse("{'Service':'web','Address':'a:1','Nodes':['s1','s2']}")))),
        new Case(
            "warning agentless-differs enabled on s2, but not on s1, s3",
            t -> t.server(1).put("Agentless", true)),
        new Case(
            "warning alerts-not-delivered alerts: refused",
            t ->
                t.share(t.server(0), t.server(1))
                    .object("Delivery")
                    .put("Failing", true)
                    .put("LastError", "refused")),
        new Case(
            "critical alerts-not-delivered alerts: an alert has waited for 1m1s",
            t -> t.share(t.server(0), t.server(1)).object("Delivery").put("LagMillis", 61_000)),
        new Case(
            "warning heartbeat-fails alerts on s1: lost",
            t ->
                t.share(t.server(0), t.server(1)).object("Delivery").put("HeartbeatError", "lost")),
        new Case(
            "warning watch-token alerts on s1: its token may not read",
            t -> t.share(t.server(0), t.server(1)).put("TokenStatus", "denied")),
        new Case(
            "warning watch-token alerts on s1: its token does not exist",
            t -> t.share(t.server(0), t.server(1)).put("TokenStatus", "unknown")),
        new Case(
            "warning watch-key-status alerts on s1",
            t -> {
              t.upgrade.put("StateVersion", 5);
              t.share(t.server(0), t.server(1)).put("TokenStatus", "no-key-status");
            }),
        new Case(
            "warning watch-handler alerts on s1: /a does not exist",
            t -> t.share(t.server(0), t.server(1)).put("HandlerProblem", "/a does not exist")),
        new Case("warning watch-single-sender alerts is only on s1", t -> t.share(t.server(0))),
        new Case(
            "warning watch-not-running alerts: no agent has its configuration",
            t -> t.watchKeys.addAll(List.of("_watches/alerts/lock", "_watches/alerts/position"))),
        new Case("warning not-persistent s1", t -> t.server(0).put("Disk", new JsonObject())),
        new Case(
            "warning no-recent-snapshot no server knows of a snapshot, and the leader has no",
            t -> t.backups(0, 0)),
        new Case(
            "warning no-recent-snapshot the latest is from 2029-12-30",
            t -> t.backups(HOUR, NOW - 2 * DAY)),
        new Case(
            "warning snapshot-failed s1: denied",
            t -> t.server(0).object("Backups").put("Error", "denied").put("ErrorMillis", NOW)),
        new Case(
            "critical remote-scripts c",
            t -> t.own.object("Protection").put("ACLPolicy", "").put("RemoteScripts", true)),
        new Case(
            "warning no-access-control c: acl.default_policy is allow",
            t -> t.own.object("Protection").put("ACLPolicy", "allow")),
        new Case(
            "warning no-encryption c: gossip",
            t -> t.own.object("Protection").put("GossipEncrypted", false)),
        new Case(
            "warning no-encryption s1: RPC",
            t -> t.server(0).object("Protection").put("CallsVerified", false)));
  }

  @Test
  void doesNotAdviseToFinalizeWhileServersRunAnOlderRelease() {
    upgrade.put("StateVersion", 1).put("Finalized", false);
    assertThat(run()).as(out).isZero();
  }

  @ParameterizedTest
  @MethodSource("faults")
  void reportsEachFaultOnceWithEvidence(Case fault) {
    fault.change().accept(this);
    assertThat(run("-format=json")).as(out).isEqualTo(2);
    List<JsonObject> findings =
        ((JsonObject) requireNonNull(JsonReader.read(out.getBytes(UTF_8)))).objects("Findings");
    JsonObject first = findings.getFirst();
    assertThat(
            first.text("Severity")
                + " "
                + first.text("ID")
                + " "
                + first.list("Evidence").getFirst())
        .startsWith(fault.expected());
    // Remote scripts are only a risk together with the lack of access control.
    assertThat(findings).hasSize(first.text("ID").equals("remote-scripts") ? 2 : 1);
  }

  static List<Case> harmless() {
    return List.of(
        new Case("nothing changed", _ -> {}),
        new Case(
            "an old member has left", t -> t.members.add(member("web", 3).put("Release", "0"))),
        new Case(
            "a read replica",
            t -> {
              t.addServer("s4");
              t.peers.getLast().put("Voter", false);
            }),
        new Case(
            "a renewed certificate",
            t -> t.certificate().put("Renewed", true).put("ExpiresMillis", NOW + DAY)),
        new Case(
            "an overload ten minutes ago",
            t ->
                t.own
                    .put("OverloadStartMillis", NOW - HOUR)
                    .put("OverloadEndMillis", NOW - HOUR / 6)),
        new Case("a watch that is not shared", t -> t.share(t.server(0)).put("Delivery", null)),
        new Case("a daily snapshot by hand", t -> t.backups(0, NOW - DAY)),
        new Case("a weekly schedule", t -> t.backups(7 * DAY, NOW - 6 * DAY)),
        new Case("the first snapshot is not due", t -> t.backups(DAY, 0)),
        new Case(
            "only the former leader has snapshots",
            t -> t.server(0).object("Backups").put("LatestMillis", 0)),
        new Case(
            "a snapshot succeeded after a failure",
            t -> t.server(1).object("Backups").put("ErrorMillis", NOW - DAY)),
        new Case("only a client agent is agentless", t -> t.own.put("Agentless", true)),
        new Case("another server has no token for DNS", t -> t.server(1).put("DNSToken", "denied")),
        new Case(
            "a large disk",
            t -> t.own.object("Disk").put("TotalBytes", 1L << 40).put("FreeBytes", 50L << 30)));
  }

  @ParameterizedTest
  @MethodSource("harmless")
  void isQuietAboutAHealthyCluster(Case change) {
    change.change().accept(this);
    assertThat(run()).as(out).isZero();
    assertThat(out).startsWith("No problems found. Examined: c, s1, s2, s3").hasLineCount(1);
  }

  @Test
  void everyProblemHasATestAndARowInTheGuide() throws IOException {
    List<String> ids = Stream.of(Problem.values()).map(Problem::id).toList();
    assertThat(faults().stream().map(fault -> fault.expected().split(" ", -1)[1]))
        .hasSameElementsAs(ids);
    assertThat(
            Files.readAllLines(Path.of("../docs/guides/doctor.md")).stream()
                .filter(line -> line.matches("\\| `[a-z-]+` \\|.*"))
                .map(line -> line.split("`", -1)[1]))
        .containsExactlyElementsOf(ids);
  }

  @Test
  void acceptsAWatchThatAServerSharesWithAClientAgent() {
    share(server(0), own);
    assertThat(run()).as(out).isZero();
  }

  @Test
  void assumesThatAnAgentWhichWasNotExaminedSharesAWatch() {
    share(server(0));
    watchKeys.addAll(List.of("_watches/of-web/lock", "_watches/of-web/position"));
    members.add(member("web", 1));
    assertThat(run()).as(out).isZero();

    members.getLast().put("Status", 3);
    assertThat(run()).as(out).isEqualTo(2);

    servers.getLast().put("Vitals", null).put("Error", "unknown method");
    assertThat(run()).as(out).isOne();
  }

  @Test
  void namesTheMissingRuleAndExaminesTheRest() {
    refused.put("operator/vitals", 403);
    assertThat(run()).isEqualTo(1);
    assertThat(out).contains("NOT EXAMINED: the ports", "operator = \"read\"", "is incomplete");
    own.put("DNSToken", "denied");
    assertThat(run()).isEqualTo(2);
  }

  @Test
  void aFailedRequestForConflictsIsAGap() {
    refused.put("internal/conflicts", 500);
    assertThat(run()).isOne();
    assertThat(out).contains("NOT EXAMINED: conflicting registrations");
  }

  @Test
  void asksForNoRuleIfTheTokenIsUnknown() {
    refused.put("operator/vitals", 403);
    refusalKind = ErrorKind.UNKNOWN_TOKEN;
    assertThat(run()).isEqualTo(1);
    assertThat(out).contains("do not know this token").doesNotContain("operator = ");
  }

  @Test
  void namesTheCauseBeforeTheMissingLeader() {
    leader = "";
    degraded("hung-disk");

    assertThat(run()).isEqualTo(2);
    assertThat(out).containsSubsequence("[disk-hung]", "[no-leader]");
  }

  @Test
  void namesAFailingDiskBeforeTheRepairThatItPrevents() {
    degraded("rewriting-files");
    server(2).object("Disk").put("Error", "Input/output error");

    assertThat(run()).isEqualTo(2);
    assertThat(out).containsSubsequence("[disk-failing]", "[server-repairing]");
  }

  @Test
  void asksForABetterTokenOnlyIfTheAgentCanCheckIt() {
    leader = "";
    refused.putAll(Map.of("agent/vitals", 403, "operator/vitals", 403));
    members.clear();

    assertThat(run()).isEqualTo(2);
    assertThat(out)
        .contains("[no-leader]")
        .containsOnlyOnce("NOT EXAMINED")
        .doesNotContain("token");

    open.put("StoresTokens", true);
    assertThat(run()).isEqualTo(2);
    assertThat(out).contains("Pass a token");
  }

  @Test
  void asksAServerForTheMissingVotersIfTheAgentCannotCheckTheToken() {
    leader = "";
    refused.putAll(Map.of("agent/vitals", 403, "operator/vitals", 403));
    members.clear();
    raft.put(
        "Servers",
        List.of(
            parse("{'Node':'s1','Voter':true}"),
            parse("{'Node':'s2','Address':'a','Voter':true,'Unreachable':true}")));

    assertThat(run()).isEqualTo(2);
    assertThat(out).contains("1 of 2 voters answered", "no answer from s2 at a");
  }

  @Test
  void noticesMembersThatTheTokenMayNotRead() {
    members.removeLast();
    assertThat(run()).isEqualTo(1);
    assertThat(out).contains("only 3 of the members", "node_prefix");
  }

  @ParameterizedTest
  @CsvSource({"'', no-leader", "10.0.0.1:8300, server-down"})
  void namesADeadServerOnce(String address, String finding) {
    leader = address;
    servers.getLast().put("Vitals", null).put("Error", "refused");
    Stream.of(own, server(0), server(1))
        .forEach(agent ->
            agent
                .objects("Links")
                .getFirst()
                .put("ServerError", "refused")
                .put("GossipError", "refused"));
    members.getLast().put("Status", 4);
    peers.getLast().put("Healthy", false).put("SerfStatus", "failed");

    assertThat(run()).isEqualTo(2);
    assertThat(out).containsOnlyOnce("s3").containsSubsequence(finding, "s3 at h:8300: refused");

    assertThat(run("-ignore=" + finding)).isOne();
    assertThat(out).contains("NOT EXAMINED: the server s3");
  }

  @Test
  void namesAServerThatDidNotAnswer() {
    servers.getLast().put("Vitals", null).put("Error", "unknown method");
    assertThat(run()).isEqualTo(1);
    assertThat(out).contains("NOT EXAMINED: the server s3\n  - unknown method");
  }

  @Test
  void saysWhatToDoIfTheAgentIsNotReachable() {
    var agent = new FakeAgent();
    CliRunner shell = CliRunner.of(agent);
    agent.close();
    assertThat(shell.run("doctor")).isEqualTo(1);
    assertThat(shell.out()).contains("connection refused", "systemctl status consul");
    assertThat(shell.err()).doesNotContain("Example");
  }

  @Test
  void namesATokenThatNoServerConfirmed() {
    own.put("DNSToken", "unconfirmed");
    assertThat(run()).isEqualTo(1);
    assertThat(out).contains("NOT EXAMINED: dns-token of c");
  }

  @Test
  void recognizesAnotherProgram() {
    refused.put("internal/doctor", 404);
    assertThat(run()).isEqualTo(1);
    assertThat(out).contains("an agent of consul-kv");
  }

  @Test
  void staysShortWithFiveThousandFailedMembers() {
    for (int i = 0; i < 5000; i++) {
      members.add(member("web\u001b" + i, 4));
    }
    assertThat(run()).isEqualTo(2);
    assertThat(out).contains("- and 4990 more").doesNotContain("\u001b").hasSizeLessThan(1000);
    assertThat(requests).hasSize(11);
  }

  @Test
  void ignoresAcceptedRisks() {
    backups(0, 0);
    assertThat(run("-ignore=no-recent-snapshot")).isZero();
    assertThat(run("-ignore=snapshots")).isEqualTo(1);
    assertThat(out).contains("must be one of: gossip-key, ");
  }
}
