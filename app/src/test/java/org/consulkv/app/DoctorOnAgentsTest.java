package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueue.Permit;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `consul doctor` with real agents. `DoctorTest` has all findings.
@Timeout(180)
@ProcessTier
class DoctorOnAgentsTest {
  private static final String PAIR = "server = true bootstrap_expect = 2";

  @TempDir Path folder;

  /// Ignores the findings that depend on the machine of the test.
  private static String doctor(TestAgent agent, String... flags) {
    return agent.consul(
        Stream.concat(
                Stream.of("doctor", "-ignore=disk-slow", "-ignore=disk-full"), Stream.of(flags))
            .toArray(String[]::new));
  }

  @Test
  void aRefusalAppearsHereAndAmongTheFailuresWithoutItsReason() throws IOException {
    var refusal = new Publication.Refusal(new Revision("bbb", 9), 1, "password=hunter2");
    var running = Publication.of("app/", "p", true, new Revision("aaa", 5), 0);
    try (var agent = new TestAgent("")) {
      publish(agent, "w1", running.refusing(refusal));
      publish(agent, "w2", running.adopting(List.of(refusal.revision())));

      for (String report : List.of(doctor(agent), agent.consul("activity", "-failures"))) {
        assertThat(report)
            .containsOnlyOnce("refused version")
            .contains("w1 of web on n refused version bbb of \"app/\"")
            .doesNotContain("hunter2");
      }

      publish(agent, "w1", running.refusing(refusal).loading(new Revision("ccc", 12), 1));
      assertThat(doctor(agent)).doesNotContain("config-refused");
    }
  }

  static void publish(TestAgent agent, String id, Publication publication) {
    JsonObject check =
        new JsonObject()
            .put("CheckID", Registrant.carrierId(id))
            .put("Name", "Configuration")
            .put("ServiceID", id)
            .put("Status", "passing")
            .put("Notes", publication.toNotes());
    JsonObject registration =
        new JsonObject()
            .put("Node", "n")
            .put("Address", "127.0.0.1")
            .put("Service", new JsonObject().put("ID", id).put("Service", "web"))
            .put("Check", check);
    assertThat(agent.put("/v1/catalog/register", JsonWriter.compact(registration)))
        .startsWith("200");
  }

  @Test
  void followsAClusterFromItsStartToTheLossOfItsMajority() throws IOException {
    try (var cluster = new TestCluster(folder)) {
      TestAgent client =
          cluster.start("c", TestCluster.CLIENT + " performance { rpc_hold_timeout = \"100ms\" }");
      assertThat(doctor(client)).startsWith("2 CRITICAL").contains("[no-servers]");

      TestAgent first = cluster.start("s1", TestCluster.SERVER);
      Await.until(() -> doctor(client).contains("1 of 3 expected servers answered"));

      List<TestAgent> others =
          List.of(cluster.start("s2", TestCluster.SERVER), cluster.start("s3", TestCluster.SERVER));
      Await.until(cluster::allRead);
      Await.until(() -> doctor(client).endsWith("\n3 problems found. Examined: c, s1, s2, s3.\n"));
      assertThat(doctor(client))
          .contains("[no-access-control]", "[no-encryption]", "[no-recent-snapshot]");

      assertThat(client.consul("snapshot", "save", folder.resolve("a.snap").toString()))
          .startsWith("Saved");
      Await.until(() ->
          doctor(first, "-ignore=no-access-control", "-ignore=no-encryption")
              .startsWith("No problems found."));

      cluster.stop(others.get(0));
      Await.until(() -> doctor(client).contains("healthy voters: 2 of 3"));

      cluster.stop(others.get(1));
      Await.until(() -> doctor(client).contains("1 of 3 voters answered"));
      for (TestAgent asked : List.of(first, client)) {
        assertThat(doctor(asked))
            .containsOnlyOnce("s2 at 127.0.0.1:")
            .containsOnlyOnce("s3 at 127.0.0.1:")
            .doesNotContain("NOT EXAMINED", "vitals", "/127.0.0.1");
      }
    }
  }

  @Test
  void theToolsOfTheOperatorAnswerWhileNoOrdinaryRequestCanStart() throws IOException {
    String settings =
        """
         acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }
        """;
    try (var cluster = new TestCluster(folder)) {
      List<TestAgent> agents =
          List.of(
              cluster.start("s1", PAIR + settings),
              cluster.start("s2", PAIR + settings),
              cluster.start("c", TestCluster.CLIENT + settings));
      for (TestAgent asked : agents) {
        Await.until(() -> doctor(asked, "-token=root").contains("healthy voters: 2 of 2"));
      }
      List<Permit> permits = new ArrayList<>();
      for (TestAgent each : agents) {
        for (AdmissionQueue queue : each.agent.admission().byName().values()) {
          for (int i = 0; queue.status().running() < queue.status().limit(); i++) {
            Optional.ofNullable(queue.tryAcquire(CallerId.ofToken("t" + i)))
                .ifPresent(permits::add);
          }
        }
      }

      for (TestAgent asked : agents) {
        assertThat(doctor(asked, "-token=root"))
            .contains("Examined:")
            .doesNotContain("NOT EXAMINED");
        assertThat(asked.consul("operator", "top", "-token=root"))
            .contains("Master Token", "(total)")
            .doesNotContain("Skipped");
        assertThat(asked.get("/v1/agent/metrics?token=root")).contains("admission.overloaded");
      }
      permits.forEach(permit -> permit.release(AdmissionQueue.Ending.UNMEASURED));
    }
  }

  @Test
  void namesTheCauseOnAClientAgentThatCannotLookUpTokens() throws IOException {
    String settings =
        """
         acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }
        performance { rpc_hold_timeout = "100ms" }
        encrypt = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s="
        """;
    try (var cluster = new TestCluster(folder)) {
      TestAgent first = cluster.start("s1", PAIR + settings);
      TestAgent second = cluster.start("s2", PAIR + settings);
      TestAgent client = cluster.start("c", TestCluster.CLIENT + settings);
      TestAgent stranger = cluster.start("x", TestCluster.CLIENT + settings.replace("pUq", "abc"));
      Await.until(() -> doctor(first, "-token=root").contains("healthy voters: 2 of 2"));
      assertThat(awaitFirst(stranger, "[gossip-key]")).doesNotContain("token");

      cluster.stop(second);
      assertThat(awaitFirst(first, "[no-leader]"))
          .contains("majority is lost")
          .doesNotContain("token");
      assertThat(awaitFirst(client, "[no-leader]")).doesNotContain("token");
    }
  }

  @Test
  void namesAnExpiredCertificateOnBothSides() throws IOException, GeneralSecurityException {
    var authority = new TestCertificateAuthority(folder);
    authority.certify("valid", "server.dc1.consul");
    authority.issueExpired();
    authority.certify("expired", "server.dc1.consul");
    String tls =
        """
         ca_file = "%1$s/ca.pem" cert_file = "%1$s/valid.pem" key_file = "%1$s/valid-key.pem"
        verify_incoming = true verify_outgoing = true verify_server_hostname = true
        """
            .formatted(folder);
    try (var cluster = new TestCluster(folder)) {
      cluster.start("s1", PAIR + tls);
      cluster.start("s2", PAIR + tls.replace("/valid", "/expired"));

      for (TestAgent asked : cluster.agents()) {
        assertThat(awaitFirst(asked, "[certificate-expires]"))
            .containsPattern("- s2.* expired")
            .doesNotContain("[server-down]", "Exception");
      }

      TestAgent client =
          cluster.start(
              "c",
              TestCluster.CLIENT
                  + tls
                  + " acl { enabled = true } performance { rpc_hold_timeout = \"100ms\" }");
      Await.until(() -> cluster.agents().get(1).get("/v1/agent/members").contains("\"c\""));
      cluster.stop(cluster.agents().getFirst());
      assertThat(awaitFirst(client, "[certificate-expires]")).doesNotContain("token");
    }
  }

  /// Returns the first report that begins with this finding.
  private static String awaitFirst(TestAgent agent, String id) {
    var report = new AtomicReference<>("");
    Await.until(
        Duration.ofSeconds(40),
        () ->
            report
                .updateAndGet(_ -> doctor(agent, "-token=root"))
                .lines()
                .limit(1)
                .anyMatch(line -> line.endsWith(id)),
        () -> id + " is the first finding of:\n" + report);
    return report.toString();
  }

  @Test
  void examinesTokensAndCertificates() throws IOException, GeneralSecurityException {
    new TestCertificateAuthority(folder).certify("server", "server.dc1.consul");
    try (var secured =
        new SecuredServer(
            false,
            """
            server = true bootstrap = true bind_addr = "127.0.0.1" data_dir = "%1$s/d"
            encrypt = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=" performance { raft_multiplier = 1 }
            ca_file = "%1$s/ca.pem" cert_file = "%1$s/server.pem" key_file = "%1$s/server-key.pem"
            verify_incoming = true verify_outgoing = true verify_server_hostname = true
            """
                .formatted(folder))) {
      TestAgent agent = secured.agent;
      assertThat(doctor(agent))
          .startsWith("1 NOT EXAMINED")
          .contains("agent_prefix", "node_prefix", "operator = ");

      String rules =
          """
          agent_prefix "" { policy = "read" } node_prefix "" { policy = "read" } operator = "read"\
          """;
      String token = "-token=" + secured.token(rules).secret();
      agent.agent.tokens().set(AgentTokens.Kind.AGENT, "deleted");
      assertThat(doctor(agent, token))
          .contains("[dns-token]", "its token does not exist")
          .contains("the RPC certificate expires at", "ca.pem expires at")
          .doesNotContain("NOT EXAMINED", "[no-access-control]", "[no-encryption]");

      agent.agent.tokens().set(AgentTokens.Kind.AGENT, SecuredServer.MANAGEMENT);
      agent
          .agent
          .tokens()
          .set(AgentTokens.Kind.DNS, secured.token(SecuredServer.READ_ONLY).secret());
      assertThat(doctor(agent, token)).doesNotContain("[dns-token]", "[agent-token]");
    }
  }

  @Test
  void revealsNothingThatTheCallerCouldNotRead() throws IOException {
    try (var secured =
        new SecuredServer(
            true,
            "http_config { block_endpoints = [\"/v1/agent/vitals\", \"/v1/operator/vitals\"] }")) {
      assertThat(doctor(secured.agent, "-token=" + SecuredServer.MANAGEMENT))
          .contains("Endpoint is blocked", "[no-failure-tolerance]")
          .doesNotContain("[no-encryption]", "Pass a token");
      assertThat(doctor(secured.agent)).startsWith("1 NOT EXAMINED").doesNotContain("WARNING");
      assertThat(doctor(secured.agent, "-ignore=typo")).contains("-ignore must be one of");
    }
  }

  @Test
  void findsProtectionsThatAreEnabledWithoutEffect() throws IOException {
    try (var secured =
        new SecuredServer(
            true,
            "encrypt = \"pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=\" encrypt_verify_incoming ="
                + " false")) {
      String token = "-token=" + SecuredServer.MANAGEMENT;
      AgentTokens tokens = secured.agent.agent.tokens();
      tokens.set(
          AgentTokens.Kind.DEFAULT,
          secured.token("key_prefix \"web/\" { policy = \"write\" }").secret());
      assertThat(doctor(secured.agent, token))
          .contains("gossip does not require encryption")
          .doesNotContain("[no-access-control]");

      for (String rules : List.of("acl = \"write\"", "key_prefix \"\" { policy = \"write\" }")) {
        tokens.set(AgentTokens.Kind.DEFAULT, secured.token(rules).secret());
        assertThat(doctor(secured.agent, token)).contains("[no-access-control]");
      }
    }
  }
}
