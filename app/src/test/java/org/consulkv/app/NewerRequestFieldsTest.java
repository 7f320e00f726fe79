package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Sends each field that agents of Consul 1.11 to 1.21 have in their requests, one at a time.
@Timeout(180)
@ProcessTier
class NewerRequestFieldsTest {
  private static final int WARNINGS = 32;
  private static final Pattern METHODS =
      Pattern.compile(
          "(Catalog|Health|KVS|Session|Txn|Coordinate|PreparedQuery|AutoEncrypt)\\.\\w+"
              + "|Status\\.(Leader|Peers)|Internal\\.(EventFire|KeyringOperation)");

  /// These select the data of a peer, a sameness group or a partition.
  private static final Pattern REFUSED =
      Pattern.compile(".*\\.(PeerName|Peer|SamenessGroup|Partition|PeerMeta)(\\..*)?");

  /// The ends of the paths whose effect `NewerAgentsTest` shows, or that the protocol says to
  /// ignore.
  private static final Pattern ACCEPTED =
      Pattern.compile(
          ".*\\.(Locality\\.(Region|Zone)|Targets\\.Datacenter|NodePartition|DisableNode"
              + "|Definition\\.(H2PingUseTLS|TCPUseTLS|UDP|OSService|SessionName))"
              + "|Health.ServiceNodes.HealthFilterType");

  /// `NewerSidecarsTest` shows the effect of these.
  private static final Pattern OF_PROXIES = Pattern.compile(".*\\.(Proxy\\..*|MergeCentralConfig)");

  @Test
  void knowsEveryFieldAndRefusesThoseThatSelectOtherData() throws IOException {
    try (var server = new TestAgent("consul_clients { enabled = true }")) {
      server.awaitRegistered();
      var caller = new ConsulCaller(server, "1.21.4");
      List<String> methods =
          caller.methods().stream()
              .filter(METHODS.asMatchPredicate())
              .filter(method -> AgentTypes.names().contains(method + ".request"))
              .sorted()
              .toList();
      Set<String> sent = new TreeSet<>();
      for (String method : methods) {
        refuseUnknownFields(caller, method);
        for (int minor = 10; minor <= 21; minor++) {
          sendNewFields(new ImitatedAgent(caller, minor, ""), method, sent);
        }
      }

      assertThat(sent).contains("Txn.Apply.Ops.Check.Check.Definition.SessionName");
    }
  }

  /// Uses up the warnings of a method, so that it refuses a field instead of logging it.
  private static void refuseUnknownFields(ConsulCaller caller, String method) {
    MsgWriter request = new MsgWriter().map(WARNINGS + 1);
    for (int i = 0; i <= WARNINGS; i++) {
      request.text("Unknown" + i).bool(true);
    }
    assertThat(caller.call(method, request.toBytes()))
        .as(method)
        .asString()
        .contains("unknown field");
  }

  private static void sendNewFields(ImitatedAgent agent, String method, Set<String> sent) {
    for (var field : agent.types.withSingleFields(method + ".request").entrySet()) {
      String path = method + field.getKey();
      // MinQueryIndex would block.
      if (!path.endsWith(".MinQueryIndex") && sent.add(path)) {
        String error = agent.error(method, field.getValue().toString());
        assertThat(error).as(path).doesNotContain("unknown field");
        if (agent.minor > 10 && !OF_PROXIES.matcher(path).matches()) {
          verify(path, error);
        }
      }
    }
  }

  private static void verify(String path, String error) {
    if (path.contains(".Ops.Intention.")) {
      assertThat(error).as(path).contains("cannot contain sessions or intentions");
    } else if (ACCEPTED.matcher(path).matches()) {
      assertThat(error).as(path).doesNotContain("excludes", "decode");
    } else {
      assertThat(path).matches(it -> REFUSED.matcher(it).matches() || it.endsWith("FilterType"));
      assertThat(error).as(path).contains("consul-kv excludes");
    }
  }
}
