package org.consulkv.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.List;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AgentInfoCommandsTest {
  private static final String MEMBERS =
      """
      [{"Name":"b","Addr":"10.0.0.2","Port":8301,"Status":4,
        "Tags":{"role":"node","build":"1.10.12:abc","dc":"dc1","vsn":"2"}},
       {"Name":"s","Addr":"fe80::1","Port":8301,"Status":1,
        "Tags":{"role":"consul","build":"1.10.12","dc":"dc1","vsn":"2"}}]\
      """;

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void doesNotSendACommandWithANameToAnAgentThatWouldIgnoreIt() {
    agent.on("GET /v1/agent/version", 200, "{}");
    assertThat(shell.run("leave", "-node=server-2")).isOne();
    assertThat(agent.requests()).containsExactly("GET /v1/agent/version");
  }

  @Test
  void listsMembers() {
    agent.on("GET /v1/agent/members?segment=_all", 200, MEMBERS);
    assertThat(shell.run("members")).isZero();
    assertThat(shell.out())
        .isEqualTo(
            """
            Node  Address         Status  Type    Build    Protocol  DC   Segment
            s     [fe80::1]:8301  alive   server  1.10.12  2         dc1  <all>
            b     10.0.0.2:8301   failed  client  1.10.12  2         dc1  <default>
            """);
  }

  @Test
  void sendsTheFilterOfMembers() {
    agent.on("GET /v1/agent/members?filter=Name%3D%3Db&segment=_all", 200, "[]");
    assertThat(shell.run("members", "-filter=Name==b")).isEqualTo(2);
  }

  @Test
  void saysHowToRestartAnAgentOfConsul() {
    agent.on("PUT /v1/agent/restart", 404, "");
    assertThat(shell.run("restart")).isEqualTo(1);
    assertThat(shell.err()).contains("needs consul-kv", "SIGTERM");
  }

  @Test
  void reportsWhichPortsAreOpen() {
    String port = agent.address().replaceAll(".*:", "");
    assertThat(shell.run("troubleshoot", "ports", "-ports=" + port + ",0")).isZero();
    assertThat(shell.out())
        .contains(port + " on 127.0.0.1 is open", "Port 0 on 127.0.0.1 is closed");
  }

  @Test
  void showsTheDateOfTheBuildInJson() {
    assertThat(shell.run("version", "-format=json")).isZero();
    assertThat(shell.out()).contains("\"BuildDate\":\"2026-02-03T04:05:06Z\"");
  }

  @Test
  void refusesTheCommandsOfExcludedFeaturesInOneSentence() {
    for (String command :
        List.of(
            "peering list",
            "namespace create -name=a",
            "services export",
            "connect mcp-gateway",
            "operator area list",
            "operator feature list",
            "troubleshoot proxy")) {
      assertThat(shell.run(command.split(" "))).as(command).isEqualTo(1);
      assertThat(shell.err()).matches("Error: .* is not available: consul-kv excludes .*\\n");
    }
  }

  @Test
  void filtersMembersByStatusAndExitsWith2IfThereAreNone() {
    agent.on("GET /v1/agent/members?segment=_all", 200, MEMBERS);
    assertThat(shell.run("members", "-status=fail", "-detailed")).isZero();
    assertThat(shell.out())
        .isEqualTo(
            """
            Node  Address        Status  Tags
            b     10.0.0.2:8301  failed  build=1.10.12:abc,dc=dc1,role=node,vsn=2
            """);
    assertThat(shell.run("members", "-status=left")).isEqualTo(2);
    assertThat(shell.out() + shell.err()).isEmpty();
    assertThat(shell.run("members", "-status=[")).isEqualTo(1);
    assertThat(shell.err())
        .isEqualTo(
            "Failed to compile status regexp: error parsing regexp: missing closing ]: `[`\n");
  }

  @Test
  void printsRuntimeInformationInOrder() {
    agent.on(
        "GET /v1/agent/self", 200, "{\"Stats\":{\"raft\":{\"b\":\"2\",\"a\":\"1\"},\"build\":{}}}");
    assertThat(shell.run("info")).isZero();
    assertThat(shell.out()).isEqualTo("build:\nraft:\n\ta = 1\n\tb = 2\n");
  }

  @Test
  void makesTheAgentJoinLeaveAndReload() {
    agent
        .on("PUT /v1/agent/join/10.0.0.9", 200, "")
        .on("PUT /v1/agent/force-leave/n?prune=1", 200, "")
        .on("PUT /v1/agent/leave", 200, "")
        .on("PUT /v1/agent/reload", 500, "bad file");
    assertThat(shell.run("join", "10.0.0.9", "10.0.0.8")).isZero();
    assertThat(shell.out()).isEqualTo("Successfully joined cluster by contacting 1 nodes.\n");
    assertThat(shell.err())
        .isEqualTo("Error joining address '10.0.0.8': Unexpected response code: 404 ()\n");
    assertThat(shell.run("force-leave", "-prune", "n")).isZero();
    assertThat(shell.run("leave")).isZero();
    assertThat(shell.out()).isEqualTo("Graceful leave complete\n");
    assertThat(shell.run("reload")).isEqualTo(1);
    assertThat(shell.err())
        .isEqualTo("Error reloading: Unexpected response code: 500 (bad file)\n");
  }

  @Test
  void aListOfErrorsKeepsOneLineForEachItem() {
    agent.on("PUT /v1/agent/join/a", 500, "2 errors occurred:\n\t* one\nforged\n\t* two\n\n");
    assertThat(shell.run("join", "a")).isEqualTo(1);
    assertThat(shell.err()).contains("(2 errors occurred:\n\t* one\\nforged\n\t* two\n\n)\n");
  }

  @Test
  void printsTheLogUntilTheStreamEnds() {
    agent.on("GET /v1/agent/monitor?logjson=true&loglevel=debug", 200, "line one\nline two\n");
    assertThat(shell.run("monitor", "-log-level=debug", "-log-json")).isZero();
    assertThat(shell.out()).startsWith("line one\nline two\n\nThe agent closed the log stream");
  }

  @Test
  void listsTheServersOfTheRaftGroup() {
    agent.on(
        "GET /v1/operator/raft/configuration?stale=",
        200,
        """
        {"Servers":[{"ID":"1-2","Node":"s","Address":"10.0.0.1:8300","Leader":true,
        "ProtocolVersion":"3","Voter":true}],"Index":1}\
        """);
    assertThat(shell.run("operator", "raft", "list-peers", "-stale")).isZero();
    assertThat(shell.out())
        .isEqualTo(
            """
            Node  ID   Address        State   Voter  RaftProtocol
            s     1-2  10.0.0.1:8300  leader  true   3
            """);
  }

  @Test
  void generatesKeysOf32Bytes() {
    assertThat(shell.run("keygen")).isZero();
    String first = shell.out();
    assertThat(Base64.getDecoder().decode(first.strip())).hasSize(32);
    shell.run("keygen");
    assertThat(shell.out()).isNotEqualTo(first);
  }
}
