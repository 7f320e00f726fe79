package org.consulkv.node.outage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.CacheConfig;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.node.cache.CacheCounters;
import org.consulkv.node.cache.CacheLimits;
import org.consulkv.node.metrics.Metrics;
import org.consulkv.node.view.LastKnownPolicy;
import org.consulkv.node.view.Servers;
import org.consulkv.node.view.ViewContext;
import org.consulkv.node.view.Views;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedAnswersTest {
  private final VirtualTime time = new VirtualTime();
  private final FakeRead web = new FakeRead("secret-of-alice", "web");

  @TempDir Path folder;

  /// One process of an agent, whose servers say that tokens expire after an hour.
  private final class Run {
    final TokenLifetimes tokens =
        new TokenLifetimes(
            _ -> CompletableFuture.completedFuture(Optional.of(Duration.ofHours(1))), time::nanos);
    final LastAnswers answers =
        new LastAnswers(Duration.ofDays(1), tokens, () -> 0, () -> 100_000, time, time, () -> {});
    final SavedAnswers saved;

    Run(String nodeId, String... prefixes) {
      saved =
          new SavedAnswers(
              new LastKnownFile(folder),
              "dc1",
              nodeId,
              List.of(prefixes),
              tokens,
              answers,
              noViews(),
              time);
      saved.restore();
    }
  }

  /// The views of a real agent are saved in `LastKnownAnswersTest`.
  private Views noViews() {
    Servers unused =
        new Servers() {
          @Override
          public CompletableFuture<Bytes> call(String method, Bytes request, Duration timeout) {
            throw new AssertionError("no view was asked for");
          }

          @Override
          public boolean areInReach() {
            return false;
          }

          @Override
          public long writes() {
            return 0;
          }

          @Override
          public int agents() {
            return 1;
          }
        };
    Metrics.Counter none = _ -> {};
    var context =
        new ViewContext(
            unused,
            time,
            time,
            new SystemRandomSource(),
            Runnable::run,
            CacheLimits.of(CacheConfig.DEFAULT, HeapShare.VIEWS),
            new CacheCounters(none, none, none),
            none,
            none);
    return new Views(context, () -> new LastKnownPolicy(Duration.ZERO, Duration.ZERO));
  }

  private Path saveWeb() throws IOException {
    var run = new Run("id");
    web.answered(run.answers, "one");
    time.advance(Duration.ofSeconds(10));
    run.saved.save();
    return folder.resolve("last-known");
  }

  @Test
  void answersAndTokensAgeWhileTheAgentIsStopped() throws IOException {
    saveWeb();
    time.moveWallClock(Duration.ofSeconds(90));
    assertThat(web.refused(new Run("id").answers)).isEqualTo("one 100s old");
    time.moveWallClock(Duration.ofHours(1));
    assertThat(web.refused(new Run("id").answers)).isEqualTo("failed");
  }

  @Test
  void theFileIsPrivateAndHasNoSecretOfAToken() throws IOException {
    Path file = saveWeb();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(Files.readString(file, ISO_8859_1)).contains("one").doesNotContain(web.token());
  }

  @Test
  void savesKeysOnlyWhileTheirPrefixIsListed() throws IOException {
    var run = new Run("id", "config/app/");
    var listed = new FakeRead("", "config/app/port");
    listed.answered(run.answers, "listed-value");
    new FakeRead("", "config/").answered(run.answers, "parent-value");
    new FakeRead("", "vault/key").answered(run.answers, "other-value");
    run.saved.save();
    Path file = folder.resolve("last-known");
    assertThat(Files.readString(file, ISO_8859_1)).doesNotContain("parent-value", "other-value");
    assertThat(listed.refused(new Run("id", "config/app/").answers))
        .isEqualTo("listed-value 0s old");

    var unlisted = new Run("id");
    assertThat(listed.refused(unlisted.answers)).isEqualTo("failed");
    unlisted.saved.save();
    assertThat(Files.readString(file, ISO_8859_1)).doesNotContain("listed-value");
  }

  @Test
  void ignoresAFileThatIsDamagedOrCutAnywhere() throws IOException {
    Path file = saveWeb();
    byte[] intact = Files.readAllBytes(file);
    for (int at = 0; at < intact.length; at++) {
      byte[] damaged = intact.clone();
      damaged[at] ^= 1;
      for (byte[] content : List.of(damaged, Arrays.copyOf(intact, at))) {
        Files.write(file, content);
        assertThat(new Run("id").answers.size()).isZero();
      }
    }
  }

  @Test
  void ignoresTheFileOfAnotherNodeOrFromTheFuture() throws IOException {
    saveWeb();
    assertThat(new Run("other").answers.size()).isZero();
    time.moveWallClock(Duration.ofHours(-1));
    assertThat(new Run("id").answers.size()).isZero();
  }

  @Test
  void writesOnlyAfterAChange() throws IOException {
    var run = new Run("id");
    web.answered(run.answers, "one");
    run.saved.save();
    Files.delete(folder.resolve("last-known"));
    run.saved.save();
    assertThat(folder).isEmptyDirectory();
  }
}
