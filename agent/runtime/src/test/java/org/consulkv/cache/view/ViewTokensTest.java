package org.consulkv.cache.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.cache.view.ViewCalls.SavedView;
import org.consulkv.routing.acl.RemoteTokens;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.state.Command;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.Key;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A token changes while nobody uses it, and the servers fail one `acl.token_ttl` later.
class ViewTokensTest {
  private static final Duration TTL = Duration.ofSeconds(30);
  private static final String TOKEN = Writes.secret(0);
  private static final String OTHER = Writes.secret(1);
  private static final KeySubject KEY = new KeySubject(Key.of("app/a"), false);
  private static final Command DELETE = new AclCommand.DeleteToken(Writes.id(0));

  private final FakeServers servers = new FakeServers();
  private Views views = newAgent();

  private Views newAgent() {
    var policy = new CachePolicy(Duration.ofHours(1), QueryOptions.ANY_AGE, TTL);
    Views agent = servers.newAgent(1, 1 << 20, policy, _ -> {});
    agent.context().cluster().add(List.of(RemoteTokens.OPERATION));
    return agent;
  }

  @BeforeEach
  void register() {
    for (int token = 0; token < 2; token++) {
      servers.commit(new AclCommand.Create(Writes.policy(token, Writes.EVERYTHING)));
      servers.commit(Writes.token(token, null));
    }
    servers.commit(Writes.put("app/a", "1"));
    servers.commit(Writes.instance("n1", "web", "web", Check.PASSING));
    servers.heal();
  }

  static Stream<Arguments> viewsBeforeAndAfterARestart() {
    return InvalidationTest.subjects().stream()
        .flatMap(subject -> Stream.of(Arguments.of(subject, false), Arguments.of(subject, true)));
  }

  private <E> Optional<View<E>> read(Subject<E> subject, String token) {
    var demand = new Demand(Level.STALE, QueryOptions.ANY_AGE, false, Duration.ofSeconds(3));
    var answer = views.get(subject, "", token, demand);
    servers.time.advance(Duration.ofSeconds(4));
    return answer.state() == Future.State.SUCCESS
        ? Optional.of(answer.join().value())
        : Optional.empty();
  }

  private void restart() {
    List<SavedView> saved = views.save(_ -> true).toList();
    views.close();
    views = newAgent();
    saved.forEach(view -> assertThat(views.restore(view, Duration.ZERO, _ -> true)).isTrue());
  }

  private void failAfterTheTtl(Command change) {
    servers.commit(change);
    servers.time.advance(TTL);
    servers.members.forEach(FakeServers.Member::cutOff);
  }

  @ParameterizedTest
  @MethodSource("viewsBeforeAndAfterARestart")
  void aDeletedTokenLosesItsViewsAndOthersKeepTheirs(Subject<?> subject, boolean restarts) {
    assertThat(read(subject, TOKEN)).isPresent();
    assertThat(read(subject, OTHER)).isPresent();
    if (restarts) {
      restart();
    }

    failAfterTheTtl(DELETE);

    assertThat(views.save(_ -> true)).hasSize(1);
    assertThat(read(subject, TOKEN)).isEmpty();
    assertThat(read(subject, OTHER)).isPresent();
  }

  @ParameterizedTest
  @MethodSource("viewsBeforeAndAfterARestart")
  void aNarrowedTokenGetsOnlyWhatItMayStillRead(Subject<?> subject, boolean restarts) {
    assertThat(read(subject, TOKEN)).isPresent();
    if (restarts) {
      restart();
    }
    failAfterTheTtl(new AclCommand.Update(Writes.policy(0, "")));

    Optional<List<?>> inOutage = read(subject, TOKEN).map(View::rows);

    servers.heal();
    servers.time.advance(TTL);
    assertThat(inOutage).isIn(Optional.empty(), read(subject, TOKEN).map(View::rows));
  }

  @Test
  void aViewSurvivesAChangeThatLeavesItReadable() {
    assertThat(read(KEY, TOKEN)).isPresent();

    failAfterTheTtl(
        new AclCommand.Update(Writes.policy(0, "key_prefix \"app/\" { policy = \"read\" }")));

    assertThat(read(KEY, TOKEN).orElseThrow().rows()).hasSize(1);
  }

  @Test
  void dropsASavedViewWhoseTokenNoServerCanConfirm() {
    assertThat(read(KEY, TOKEN)).isPresent();
    SavedView saved = views.save(_ -> true).toList().getFirst();
    views.close();
    views = newAgent();
    var ofAnotherToken =
        new SavedView(
            saved.method(),
            saved.operation(),
            saved.datacenter(),
            saved.tokenHash(),
            saved.reply(),
            Writes.id(1).text());
    assertThat(views.restore(ofAnotherToken, Duration.ZERO, _ -> true)).isTrue();

    failAfterTheTtl(Writes.put("other", "1"));

    assertThat(read(KEY, TOKEN)).isEmpty();
  }

  @Test
  void asksOnceForAllViewsOfAToken() {
    InvalidationTest.subjects().forEach(subject -> assertThat(read(subject, TOKEN)).isPresent());
    long before = servers.calls;

    servers.time.advance(TTL);

    assertThat(servers.calls - before).isEqualTo(2);
  }
}
