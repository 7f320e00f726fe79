package org.consulkv.cache.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.consulkv.base.binary.Bytes;
import org.consulkv.cache.view.Demand.Level;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.server.keyvalue.kv.PassingChanges;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PassingViewsTest {
  private static final String TOKEN = Writes.secret(0);
  private static final KeySubject POOL = new KeySubject(Key.of("pool/"), true, true);
  private static final CurrentView<KvEntry> READ = new CurrentView<>(POOL);

  private final FakeServers servers = new FakeServers();
  private final Views views =
      servers.newAgent(1, 1 << 24, FakeServers.policy(Duration.ofHours(1)), _ -> {});
  private final ViewReads reads = new ViewReads(views, servers.executor, Account.ofSlots(1 << 30));

  @BeforeEach
  void bind() {
    servers.commit(new AclCommand.Create(Writes.policy(0, Writes.EVERYTHING)));
    servers.commit(Writes.token(0, null));
    for (String name : List.of("a", "b")) {
      report(name, Check.PASSING);
      servers.commit(Writes.put("pool/" + name, name));
      servers.commit(Writes.bind("pool/" + name, name, "check-web"));
    }
    servers.heal();
  }

  private void report(String node, String status) {
    servers.commit(Writes.instance(node, "web", "web", status));
    servers.advance(Duration.ofSeconds(1));
  }

  private <T> RecordedRead<T> start(ViewRead<KvEntry, T> read, QueryOptions options) {
    var result = new RecordedRead<T>(servers.executor, _ -> {});
    var demand = new Demand(Level.STALE, QueryOptions.ANY_AGE, true, Duration.ofSeconds(3));
    reads.read(read, "", TOKEN, demand, options, ResultEncoder.none(), result);
    servers.advance(Duration.ofSeconds(1));
    return result;
  }

  private static <T> T valueOf(RecordedRead<T> read) {
    return Objects.requireNonNull(read.answer).value().value();
  }

  private View<KvEntry> current() {
    return valueOf(start(READ, QueryOptions.STALE));
  }

  private static QueryOptions after(long index) {
    return QueryOptions.STALE.blocking(index, Duration.ofMinutes(1));
  }

  @Test
  void anUnrelatedCheckWakesNoReaderWhenAnotherOneConfirmsTheView() {
    View<KvEntry> first = current();
    var waiting = start(READ, after(first.index()));

    report("other", Check.CRITICAL);

    assertThat(current().index()).isGreaterThan(first.index());
    assertThat(waiting.hasEnded()).isFalse();
    report("a", Check.CRITICAL);
    assertThat(valueOf(waiting).rows()).containsExactly(first.rows().getLast());
  }

  @Test
  void aFlappingCheckResendsNoOtherKey() {
    View<KvEntry> first = current();

    report("a", Check.CRITICAL);
    assertThat(current().rows()).hasSize(1);
    report("a", Check.PASSING);

    assertThat(current().rows()).isEqualTo(first.rows());
    assertThat(current().rows().getLast()).isSameAs(first.rows().getLast());
  }

  @Test
  void aStreamWaitsForItsKeysAndGetsOnlyTheirChanges() {
    var first = valueOf(start(new PassingChanges(POOL.key(), ""), after(PassingChanges.UNCHANGED)));
    report("other", Check.CRITICAL);
    var poll =
        start(new PassingChanges(POOL.key(), first.scope()), after(PassingChanges.UNCHANGED));
    assertThat(poll.hasEnded()).isFalse();

    report("a", Check.CRITICAL);

    assertThat(valueOf(poll).isReset()).isFalse();
    assertThat(valueOf(poll).changes())
        .isEqualTo(new Changes<>(List.of(), List.of(Bytes.utf8("pool/a"))));
  }

  @Test
  void aViewThatIsBehindTheReaderDoesNotAnswer() {
    assertThat(start(READ, QueryOptions.STALE.staleFrom(current().index() + 1)).isForwarded)
        .isTrue();
  }
}
