package org.consulkv.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.directory.Exclusions;
import org.consulkv.folder.FolderWatch;
import org.consulkv.rollout.Revision;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FolderWatchTest {
  private static final String FIRST = "GET /v1/kv/app/?recurse=";

  private final FakeAgent agent = new FakeAgent();
  private final List<String> notices = new ArrayList<>();
  private final FolderWatch watch =
      new FolderWatch(
          new Client(ClientConfig.of(agent.address())),
          "app/",
          new Exclusions(false, List.of("*.md")),
          notices::add);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void aHigherIndexWithoutAWriteIsNoRevision() throws InterruptedException {
    answer(FIRST, 5, key("a", 5));
    answer(after(5), 9, key("a", 5));
    answer(after(9), 10, key("a", 10));

    assertThat(watch.next().revision().index()).isEqualTo(5);
    assertThat(watch.next().revision().index()).isEqualTo(10);
  }

  @Test
  void isUrgentOnlyIfTheLastWriteHasChangedThatKey() throws InterruptedException {
    answer(FIRST, 4, key("a", 4));
    answer(after(4), 5, key(".now", 5), key("a", 4), key("..hidden", 1), key("x.md", 1));
    answer(after(5), 6, key(".now", 5), key("a", 6));
    assertThat(watch.next().isUrgent()).isFalse();

    FolderWatch.Keys first = watch.next();

    assertThat(first.files()).containsOnlyKeys("a");
    assertThat(first.isUrgent()).isTrue();
    assertThat(watch.next().isUrgent()).isFalse();
  }

  @Test
  void aCopyOfTheUrgentKeyIsNotUrgent() throws InterruptedException {
    answer(FIRST, 4, key(".now", 4, "first"), key("a", 1), key("b", 1));
    answer(after(4), 5, key(".now", 5), key("a", 5), key("b", 1));
    answer(after(5), 6, key(".now", 6, "second"), key("a", 5), key("b", 1));
    answer(after(6), 7, key(".now", 7), key("a", 5), key("b", 1));
    answer(after(7), 8, key(".now", 8, "third"), key("a", 5));

    assertThat(watch.read().isUrgent()).as("written before the start").isFalse();
    assertThat(watch.read().isUrgent()).as("written with a file").isFalse();
    assertThat(watch.read().isUrgent()).as("a new value, written alone").isTrue();
    assertThat(watch.read().isUrgent()).as("a former value").isFalse();
    assertThat(watch.read().isUrgent()).as("written with a deletion").isFalse();
  }

  @Test
  void aCopyOfARetryVoidsNoLaterRefusal() throws InterruptedException {
    String copy = key("..retry", 20, "bad one").replace("}", ",\"Flags\":7}");
    answer(FIRST, 20, copy, key("a", 1));
    answer(after(20), 30, key("..retry", 30, "bad one"), key("a", 30));

    Revision retry = watch.read().retry();

    assertThat(retry.voids(new Revision("bad", 7))).isTrue();
    assertThat(retry.voids(new Revision("bad", 8))).isFalse();
    assertThat(watch.read().retry().voids(new Revision("bad", 8))).isFalse();
  }

  @Test
  void waitsWhileTheFolderIsEmptyAndSaysSoOnce() throws InterruptedException {
    agent.on(FIRST, 404, "", "X-Consul-Index: 1").on(after(1), 404, "", "X-Consul-Index: 2");
    answer(after(2), 3, key("a", 3));

    assertThat(watch.next().files()).containsOnlyKeys("a");
    assertThat(notices).hasSize(2).first().asString().contains("no keys");
  }

  @Test
  void onlyControlKeysMakeNoFileAndNoVersion() throws InterruptedException {
    answer(FIRST, 5, key(".env", 5), key("d/.e/f", 5));
    answer(
        after(5),
        6,
        key(".env", 5),
        key("d/.e/f", 5),
        key(".now", 6),
        key("d/.lock", 6),
        key("..retry", 6),
        key("d/s1", 6).replace("}", ",\"Flags\":16210313421097356768}"),
        key("d/s2", 6).replace("}", ",\"Session\":\"s2\"}"));

    FolderWatch.Keys first = watch.read();
    FolderWatch.Keys second = watch.read();

    assertThat(second.files()).containsOnlyKeys(".env", "d/.e/f");
    assertThat(second.revision().version()).isEqualTo(first.revision().version());
    assertThat(notices).isEmpty();
  }

  @Test
  void namesAFolderWithAValueOnceAndReturnsTheOtherFiles() throws InterruptedException {
    answer(FIRST, 5, key("", 5), key("a", 5));
    answer(after(5), 6, key("", 5), key("a", 6));

    assertThat(watch.next().files()).containsOnlyKeys("a");
    assertThat(watch.next().files()).containsOnlyKeys("a");
    assertThat(notices).singleElement().asString().contains("\"app/\"");
  }

  @Test
  void refusesAPartOfTheFolder() {
    agent.on(
        FIRST,
        200,
        "[" + key("a", 3) + "]",
        "X-Consul-Index: 3",
        "X-Consul-Results-Filtered-By-ACLs: true");

    assertThatThrownBy(watch::read).hasMessageContaining("may not read all keys");
  }

  @Test
  void aRetryCountsOnlyInTheClusterThatItNames() throws InterruptedException {
    answerWithRetry(FIRST, "one", 5, "bad one");
    answerWithRetry(after(5), "restored", 6, "bad one");

    assertThat(watch.read().retry()).isEqualTo(new Revision("bad", 5));
    assertThat(watch.read().retry()).isEqualTo(Revision.NONE);
  }

  @Test
  void aRetryThatNamesNoClusterCountsWhereItsWriteWasSeen() throws InterruptedException {
    answerWithRetry(FIRST, "one", 5, "bad");
    answerWithRetry(after(5), "one", 6, "bad");
    answerWithRetry(after(6), "restored", 7, "bad");

    assertThat(watch.read().retry()).isEqualTo(Revision.NONE);
    assertThat(watch.read().retry()).isEqualTo(new Revision("bad", 6));
    assertThat(watch.read().retry()).isEqualTo(Revision.NONE);
  }

  private void answerWithRetry(String request, String cluster, long index, String value) {
    String retry = key("..retry", index, value);
    agent.on(
        request,
        200,
        "[" + retry + "," + key("a", 1) + "]",
        "X-Consul-Index: " + index,
        "X-Consul-Timeline: " + cluster);
  }

  private static String after(long index) {
    return "GET /v1/kv/app/?index=" + index + "&recurse=&wait=5000ms";
  }

  private void answer(String request, long index, String... keys) {
    agent.on(request, 200, "[" + String.join(",", keys) + "]", "X-Consul-Index: " + index);
  }

  private static String key(String name, long index, String value) {
    return key(name, index)
        .replace("MQ==", Base64.getEncoder().encodeToString(value.getBytes(UTF_8)));
  }

  private static String key(String name, long index) {
    return "{\"Key\":\"app/" + name + "\",\"Value\":\"MQ==\",\"ModifyIndex\":" + index + "}";
  }
}
