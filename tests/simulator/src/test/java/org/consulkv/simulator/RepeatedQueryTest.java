package org.consulkv.simulator;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.log.LogSettings;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.testkit.seed.Gen;
import org.junit.jupiter.api.Test;

/// A client agent loses the server on which a blocking query waits, and repeats it on another.
class RepeatedQueryTest {
  private static final ClusterSettings CLUSTER =
      new ClusterSettings(3, 1, true, 1, LogSettings.DEFAULT, List.of());
  private static final String SECRET = "5f0c1c1e-7a55-4b0e-9d53-0d6a3c1f2b77";
  private static final String KEYS = "/v1/kv/shown/?keys";

  private String policy = "";

  @Test
  void wakesIfThePermissionsHaveChangedMeanwhile() {
    afterLosingTheServer((operator, query) -> {
      permit(operator, "shown/a");

      Reply reply = query.await(ofSeconds(20));

      assertThat(reply.status()).as("%s", reply).isEqualTo(200);
      assertThat(reply.json()).hasToString("[\"shown/a\"]");
    });
  }

  @Test
  void keepsWaitingIfTheyHadChangedBeforeItsStart() {
    afterLosingTheServer((operator, query) -> {
      operator.sleep(ofSeconds(20));
      manage(operator, Request.put("/v1/kv/shown/c", ""));

      assertThat(query.await(ofSeconds(20)).json()).hasSize(3);
    });
  }

  private void afterLosingTheServer(BiConsumer<Caller, HttpCall> steps) {
    Script.run(
        new Gen(1, 1),
        CLUSTER,
        operator -> {
          Node agent = operator.cluster().clients().getFirst();
          long index = prepare(operator);
          List<Integer> before = parked(operator);
          Request request = Request.get(KEYS + "&index=" + index).withToken(SECRET);
          try (HttpCall query = operator.open(agent, request)) {
            operator.sleep(ofSeconds(1));
            List<Integer> after = parked(operator);
            int server =
                IntStream.range(0, 3)
                    .filter(i -> after.get(i) > before.get(i))
                    .findFirst()
                    .orElseThrow();
            operator
                .world()
                .network()
                .cut(operator.cluster().servers().get(server).host(), agent.host());
            steps.accept(operator, query);
          }
          operator.world().network().reconnect();
        });
  }

  /// Returns the index of the keys, which are older than the permissions.
  private long prepare(Caller operator) {
    manage(operator, Request.put("/v1/kv/shown/a", ""));
    manage(operator, Request.put("/v1/kv/shown/b", ""));
    policy =
        manage(operator, Request.put("/v1/acl/policy", "{\"Name\": \"shown\"}"))
            .json()
            .path("ID")
            .asString();
    String token =
        "{\"SecretID\": \"%s\", \"Policies\": [{\"Name\": \"shown\"}]}".formatted(SECRET);
    manage(operator, Request.put("/v1/acl/token", token));
    permit(operator, "shown/");
    operator.sleep(ofSeconds(10));
    return manage(operator, Request.get(KEYS)).index();
  }

  private void permit(Caller operator, String prefix) {
    String body =
        """
        {"Name": "shown", "Rules": "key_prefix \\"%s\\" { policy = \\"read\\" }"}\
        """
            .formatted(prefix);
    manage(operator, Request.put("/v1/acl/policy/" + policy, body));
  }

  private static Reply manage(Caller operator, Request request) {
    Node leader = operator.cluster().leader().orElseThrow();
    Reply reply =
        operator.send(
            leader, request.withToken(operator.cluster().managementToken()), ofSeconds(5));
    assertThat(reply.status()).as("%s", reply).isEqualTo(200);
    return reply;
  }

  private static List<Integer> parked(Caller operator) {
    return operator.cluster().servers().stream()
        .map(node -> node.server().orElseThrow().blockingQueries().parked())
        .toList();
  }
}
