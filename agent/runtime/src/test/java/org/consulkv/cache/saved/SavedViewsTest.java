package org.consulkv.cache.saved;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.cache.view.Demand;
import org.consulkv.cache.view.FakeServers;
import org.consulkv.cache.view.ViewAnswer;
import org.consulkv.cache.view.Views;
import org.consulkv.cache.view.Writes;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.catalog.HealthReads;
import org.consulkv.server.discovery.catalog.InstanceLookup;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.discovery.query.Datacenters;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedViewsTest {
  private static final String TOKEN = Writes.secret(0);
  private static final Subject<?> WEB = new ServiceSubject("web");
  private static final Demand STALE =
      new Demand(Demand.Level.STALE, QueryOptions.ANY_AGE, false, Duration.ofSeconds(1));

  private final FakeServers servers = new FakeServers();
  @TempDir Path folder;

  @BeforeEach
  void register() {
    servers.commit(new AclCommand.Create(Writes.policy(0, Writes.EVERYTHING)));
    servers.commit(Writes.token(0, servers.time.now().plusSeconds(3600)));
    servers.commit(Writes.instance("n1", "instance-one", "web", Check.PASSING));
    servers.commit(Writes.put("config/app/port", "listed-value"));
    servers.commit(Writes.put("config/other", "parent-value"));
    servers.commit(Writes.put("vault/key", "other-value"));
    servers.heal();
  }

  /// One process of an agent.
  private final class Run {
    final Views views =
        servers.newAgent(1, 1 << 20, FakeServers.policy(Duration.ofDays(1)), _ -> {});
    final SavedViews saved;

    Run(String nodeId, String... prefixes) {
      saved = new SavedViews(new SavedViewsFile(folder), "dc1", nodeId, List.of(prefixes), views);
      saved.restore();
    }

    <E> CompletableFuture<ViewAnswer<View<E>>> read(Subject<E> subject) {
      var answer = views.get(subject, "", TOKEN, STALE);
      servers.time.advance(Duration.ofSeconds(5));
      return answer;
    }

    /// A server evaluates some reads on threads that know no virtual time.
    <E> View<E> await(Subject<E> subject) {
      var patient =
          new Demand(Demand.Level.STALE, QueryOptions.ANY_AGE, false, Duration.ofHours(1));
      var answer = views.get(subject, "", TOKEN, patient);
      Await.until(() -> {
        servers.time.advance(Duration.ofMillis(2));
        return answer.isDone();
      });
      return answer.join().value();
    }

    String save() throws IOException {
      saved.save();
      return Files.readString(file(), ISO_8859_1);
    }
  }

  private Path file() {
    return folder.resolve("last-known");
  }

  private void saveWeb() throws IOException {
    var run = new Run("id");
    assertThat(run.read(WEB)).isCompleted();
    var _ = run.save();
  }

  private void outage() {
    servers.members.forEach(FakeServers.Member::cutOff);
  }

  private static KeySubject key(String name, boolean isPrefix) {
    return new KeySubject(Key.of(name), isPrefix);
  }

  @Test
  void viewsAndTokensAgeWhileTheAgentIsStopped() throws IOException {
    saveWeb();
    outage();

    servers.time.moveWallClock(Duration.ofSeconds(90));
    assertThat(new Run("id").read(WEB).join().contact().last().toSeconds()).isBetween(95L, 96L);

    servers.time.moveWallClock(Duration.ofHours(1));
    assertThat(new Run("id").read(WEB).exceptionNow()).isInstanceOf(UnknownTokenException.class);
  }

  @Test
  void restoresTheResultOfEveryKindOfSubject() throws IOException {
    List<Subject<?>> subjects =
        List.of(
            WEB,
            key("config/", true),
            new KeySubject(Key.of("config/"), true, true),
            new KeySubject(Key.of("config/other"), false, true),
            new InstanceLookup("web", HealthReads.Target.DIRECT, "n1"),
            new CatalogReads.Services(),
            new CatalogReads.SelectedServices(Map.of(), "ServicePort == 80"),
            new Datacenters());
    var first = new Run("id", "");
    List<List<?>> rows = subjects.stream().<List<?>>map(it -> first.await(it).rows()).toList();
    var _ = first.save();
    outage();

    var second = new Run("id", "");

    assertThat(second.views.size()).isEqualTo(subjects.size());
    assertThat(subjects).<List<?>>map(it -> second.read(it).join().value().rows()).isEqualTo(rows);
    assertThat(rows).noneMatch(List::isEmpty);
  }

  @Test
  void theFileIsPrivateAndHasNoSecretOfAToken() throws IOException {
    saveWeb();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
        .isEqualTo("rw-------");
    assertThat(Files.readString(file(), ISO_8859_1)).contains("instance-one").doesNotContain(TOKEN);
  }

  @Test
  void savesKeysOnlyWhileTheirPrefixIsListed() throws IOException {
    var run = new Run("id", "config/app/");
    KeySubject listed = key("config/app/port", false);
    Stream.of(
            listed,
            key("config/", true),
            new KeySubject(Key.of("config/"), true, true),
            key("vault/key", false))
        .forEach(subject -> assertThat(run.read(subject)).isCompleted());

    assertThat(run.save()).doesNotContain("parent-value", "other-value");
    outage();
    assertThat(new Run("id", "config/app/").read(listed)).isCompleted();

    var unlisted = new Run("id");
    assertThat(unlisted.read(listed)).isCompletedExceptionally();
    assertThat(unlisted.save()).doesNotContain("listed-value");
  }

  @Test
  void aPurgeReachesTheFileWithAnyLaterReplyAlsoAfterARestart() throws IOException {
    var run = new Run("id", "vault/");
    assertThat(run.read(key("vault/key", false))).isCompleted();
    assertThat(run.save()).contains("other-value");
    servers.commit(new KvCommand.Delete(Key.of("vault/key")));
    servers.commit(new HistoryCommand.Purge(Key.of("vault/key")));
    servers.heal();
    var restarted = new Run("id", "vault/");

    for (Run agent : List.of(run, restarted)) {
      assertThat(agent.read(WEB)).isCompleted();
      assertThat(agent.save()).contains("instance-one").doesNotContain("other-value");
    }
  }

  @Test
  void ignoresAFileThatIsDamagedOrCutAnywhere() throws IOException {
    saveWeb();
    byte[] intact = Files.readAllBytes(file());

    for (int at = 0; at < intact.length; at++) {
      byte[] damaged = intact.clone();
      damaged[at] ^= 1;
      for (byte[] content : List.of(damaged, Arrays.copyOf(intact, at))) {
        Files.write(file(), content);
        assertThat(new Run("id").views.size()).isZero();
      }
    }
  }

  @Test
  void ignoresTheFileOfAnotherNodeOrFromTheFuture() throws IOException {
    saveWeb();

    assertThat(new Run("other").views.size()).isZero();

    servers.time.moveWallClock(Duration.ofHours(-1));
    assertThat(new Run("id").views.size()).isZero();
  }

  @Test
  void writesOnlyAfterAChange() throws IOException {
    var run = new Run("id");
    assertThat(run.read(new CatalogReads.Services())).isCompleted();
    var _ = run.save();
    Files.delete(file());

    assertThat(run.read(new CatalogReads.Services())).isCompleted();
    run.saved.save();

    assertThat(folder).isEmptyDirectory();
  }
}
