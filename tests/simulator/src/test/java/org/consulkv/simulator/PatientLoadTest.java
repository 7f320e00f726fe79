package org.consulkv.simulator;

import static java.time.Duration.ofSeconds;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// An election is no overload (ADR 0900), even if the writes that it holds up fill the admission
/// queues. As in every simulation without a storm, no agent may refuse a request.
class PatientLoadTest {
  private static final int CAPACITY = 200;
  private static final Duration TIMEOUT = ofSeconds(60);

  private int started;
  private int answered;
  private boolean isStopping;

  @SeededTest(runs = 2)
  void refusesNoneOfManyCallersThatWaitForTheirAnswers(Gen gen) {
    Script.run(
        gen,
        1,
        operator ->
            loseLeaderDuring(
                operator,
                survivors -> {
                  for (int i = 0; i < 256; i++) {
                    Node agent = operator.random().pick(survivors);
                    operator
                        .process()
                        .spawn(() -> {
                          while (!isStopping) {
                            write(operator, agent);
                          }
                        });
                  }
                }));
  }

  @SeededTest(runs = 2)
  void refusesNoneOfTheWritesThatKeepArriving(Gen gen) {
    Script.run(
        gen,
        1,
        operator ->
            loseLeaderDuring(
                operator,
                survivors -> {
                  while (!isStopping) {
                    operator
                        .process()
                        .spawn(() -> write(operator, operator.random().pick(survivors)));
                    operator.sleep(operator.random().around(ofSeconds(2).dividedBy(CAPACITY)));
                  }
                }));
  }

  /// @param load gets the agents that stay, and runs until `isStopping`
  private void loseLeaderDuring(Caller operator, Consumer<List<Node>> load) {
    Node leader = operator.cluster().leader().orElseThrow();
    List<Node> survivors =
        operator.cluster().nodes().stream().filter(node -> !node.equals(leader)).toList();
    operator.cluster().logs().setCommandCost(ofSeconds(1).dividedBy(CAPACITY));
    operator.process().spawn(() -> load.accept(survivors));
    operator.sleep(ofSeconds(2));

    if (operator.random().chance(0.5)) {
      leader.host().cutPower();
    } else {
      leader.process().orElseThrow().process().kill();
    }
    operator.sleep(ofSeconds(10));

    isStopping = true;
    operator.await(
        "the last writes",
        TIMEOUT,
        () -> answered == started ? Optional.empty() : Optional.of("some are open"));
    operator.cluster().logs().setCommandCost(Duration.ZERO);
    leader.start();
  }

  private void write(Caller caller, Node agent) {
    Request request = Request.put("/v1/kv/load/" + ++started, "");
    Reply reply = caller.send(agent, request, TIMEOUT);
    caller.world().check(reply.isOk(), "%s has failed: %s", request, reply);
    answered++;
  }
}
