package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The plan of `consul kv rollback`, and its application.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class KvRollbackCommandTest {
  private final TestAgent agent = new TestAgent("");

  KvRollbackCommandTest() throws IOException {}

  @BeforeAll
  void awaitHistory() {
    Await.until(() -> agent.get("/v1/kv-history/a").startsWith("404"));
  }

  @AfterAll
  void close() throws IOException {
    agent.close();
  }

  @Test
  void appliesAPlanOnlyWhileItIsTrue() {
    put("app/a", "good");
    String at = put("app/b", "good");
    put("app/a", "bad");
    agent.consul("kv", "delete", "app/b");
    String plan = rollback(at, "-dry-run", "app/");
    assertThat(plan).startsWith("2 change app/a\ncreate app/b\nPlan: 2 to write, 0 to delete\n");

    put("app/c", "unseen");
    assertThat(apply(plan, "app/")).startsWith("1 ").contains("Nothing was rolled back");
    assertThat(agent.consul("kv", "get", "app/a")).isEqualTo("bad\n");

    plan = rollback(at, "-dry-run", "app/");
    assertThat(plan).contains("delete app/c\n");
    assertThat(apply(plan, "app/")).isEqualTo("Success! Rolled back app/: 2 written, 1 deleted\n");
    assertThat(rollback(at, "-dry-run", "app/")).startsWith("No changes at index ");
  }

  @Test
  void countsTheKeysThatAPlanDoesNotName() {
    String at = put("before", "");
    IntStream.range(0, 103).forEach(number -> agent.consul("kv", "put", "many/" + number));
    assertThat(rollback(at, "-dry-run", "many/"))
        .contains("\nand 3 more\nPlan: 0 to write, 103 to delete\n");
  }

  @Test
  void refusesAnIndexThatWouldProtectNothing() {
    assertThat(rollback("-at=1", "-index=0", "a/")).startsWith("1 Error! -index needs");
    assertThat(rollback("-at=1", "-index=", "a/")).startsWith("1 Error! -index needs");
  }

  /// Returns the option that names the state after the write.
  private String put(String key, String value) {
    assertThat(agent.consul("kv", "put", key, value)).startsWith("Success!");
    return "-at="
        + agent
            .consul("kv", "get", "-detailed", key)
            .replaceAll("(?s).*ModifyIndex +(\\d+).*", "$1");
  }

  private String apply(String plan, String prefix) {
    List<String> options = List.of(plan.substring(plan.indexOf("-at=")).strip().split(" ", -1));
    return rollback(options.getFirst(), options.getLast(), prefix);
  }

  private String rollback(String at, String option, String prefix) {
    return agent.consul("kv", "rollback", "-recurse", at, option, prefix);
  }

  @Test
  void withoutAPointShowsTheLastChangeAndHowToUndoIt() {
    put("last/a", "first");
    put("last/a", "good");
    put("last/a", "bad");
    put("unrelated", "");
    assertThat(agent.consul("kv", "diff", "last/a")).endsWith("\n-good\n+bad\n");
    assertThat(agent.consul("kv", "diff", "last/")).startsWith("1 ").contains("-recurse");
    String plan = agent.consul("kv", "rollback", "-recurse", "-datacenter=dc1", "last/");
    assertThat(plan).startsWith("2 change last/a\n").contains("-datacenter=dc1");
    assertThat(agent.consul("kv", "get", "-raw", "last/a")).isEqualTo("bad");
    agent.consul(plan.substring(plan.indexOf("kv rollback")).strip().split(" "));
    assertThat(agent.consul("kv", "get", "-raw", "last/a")).isEqualTo("good");
  }
}
