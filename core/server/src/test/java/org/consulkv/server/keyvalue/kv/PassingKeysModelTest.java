package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.gateway.Reader;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.view.ChangeRead.Difference;
import org.consulkv.server.engine.view.CurrentView;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.state.Command;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.CheckRef;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// Changes keys, bindings, checks and nodes at random. After each change, every blocking query that
/// asks for health has the current result, and a stream has exactly the keys whose checks pass.
class PassingKeysModelTest {
  private static final Key PREFIX = Key.of("p/");
  private static final Key ONE = Key.of("p/a");

  private static final List<Read<?>> READS =
      List.of(
          new KvReads.Get(ONE, true),
          new KvReads.GetDetails(ONE, false),
          new KvReads.GetHealth(ONE, true),
          list(false, false, true, 1, ""),
          list(false, false, true, 9, ""),
          list(true, false, false, 9, ""),
          list(false, true, false, 9, ""),
          list(false, false, false, 9, "Health.Status == warning"),
          list(false, false, false, 9, "Value == x and Health.Checks.Output == x"));

  private static KvListPage list(
      boolean details, boolean reports, boolean passing, int limit, String filter) {
    return new KvListPage(
        new KvListOptions(
            PREFIX,
            false,
            false,
            details,
            reports,
            passing,
            limit,
            0,
            Bytes.utf8("/"),
            FilteredEntry.parse(filter),
            null,
            null));
  }

  @SeededTest(runs = 30)
  void blockingQueriesMissNoChange(Gen gen) throws InterruptedException {
    var model = new Model();
    List<Follower<?>> followers = new ArrayList<>();
    READS.forEach(read -> followers.add(new Follower<>(model.node, read)));
    for (int step = 0; step < 100; step++) {
      model.change(gen);
      for (Follower<?> follower : followers) {
        follower.verify();
      }
    }
  }

  @SeededTest(runs = 30)
  void aStreamHasExactlyThePassingKeys(Gen gen) {
    var model = new Model();
    Map<Key, KvEntry> copy = new TreeMap<>();
    String known = "";
    for (int step = 0; step < 100; step++) {
      model.change(gen);
      if (gen.onceIn(3)) {
        var _ = read(model.node, new PassingChanges(PREFIX, "")); // another stream
        continue;
      }
      if (gen.onceIn(20)) {
        known = "0123456789abcdef";
      }
      var result = read(model.node, new PassingChanges(PREFIX, known));
      Difference<KvEntry> difference = result.value();
      assertThat(result.index() == PassingChanges.UNCHANGED)
          .isEqualTo(!difference.isReset() && difference.size() == 0);
      assertThat(difference.isReset())
          .isEqualTo(known.isEmpty() || known.equals("0123456789abcdef"));
      apply(difference, copy);
      known = difference.scope();
      assertThat(copy.keySet()).containsExactlyElementsOf(model.passing());
      copy.forEach((key, entry) -> assertThat(model.node.get(key.text())).contains(entry));
    }
  }

  private static void apply(Difference<KvEntry> difference, Map<Key, KvEntry> copy) {
    if (difference.isReset()) {
      copy.clear();
    }
    for (Bytes id : difference.changes().removed()) {
      assertThat(copy.remove(new Key(id)))
          .extracting(KvEntry::modifyIndex)
          .isEqualTo(difference.previous().get(id));
    }
    for (KvEntry entry : difference.changes().changed()) {
      KvEntry old = copy.put(entry.key(), entry);
      assertThat(old).isNotEqualTo(entry);
      assertThat(difference.previous().getOrDefault(entry.key().encoded(), 0L))
          .isEqualTo(old == null ? 0 : old.modifyIndex());
    }
  }

  @SeededTest(runs = 30)
  void aViewHasTheResultAndTheIndexOfTheRead(Gen gen) {
    var model = new Model();
    for (int step = 0; step < 100; step++) {
      model.change(gen);
      assertSameAsView(model.node, new KvReads.Get(ONE, true));
      assertSameAsView(model.node, list(false, false, true, Integer.MAX_VALUE, ""));
    }
  }

  private static <T> void assertSameAsView(TestServer node, ViewRead<KvEntry, T> read) {
    View<KvEntry> view =
        read(node, new CurrentView<>((KeySubject) read.subject().orElseThrow())).value();
    T selected = read.select(view, Snapshot.withoutTables(1), new ViewHistory(() -> 0));
    assertThat(new Indexed<>(view.index(), selected)).isEqualTo(read(node, read));
  }

  private static <T> Indexed<T> read(TestServer node, Read<T> read) {
    return node.server.gateway().read(Envelope.ofSystem(), read, QueryOptions.STALE).join();
  }

  /// Repeats a blocking query, and checks that it was woken whenever the result has changed.
  private static final class Follower<T> implements Reader<T> {
    private final TestServer node;
    private final Read<T> read;
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final Executor executor = tasks::add;
    private Indexed<T> last;
    private boolean waits;

    Follower(TestServer node, Read<T> read) {
      this.node = node;
      this.read = read;
      last = read(node, read);
    }

    /// On a busy machine a filter counts as slow, and another thread answers it. So this waits for
    /// an answer that is due.
    void verify() throws InterruptedException {
      Indexed<T> current = read(node, read);
      while (true) {
        if (!waits) {
          waits = true;
          node.server
              .gateway()
              .read(
                  Envelope.of(Caller.SYSTEM, executor),
                  read,
                  QueryOptions.STALE.blocking(last.index(), Duration.ofDays(365)),
                  ResultEncoder.none(),
                  this);
          continue;
        }
        Runnable task = tasks.poll(last.value().equals(current.value()) ? 0 : 30, TimeUnit.SECONDS);
        if (task == null) {
          break;
        }
        task.run();
      }
      assertThat(last.value()).as("%s", read).isEqualTo(current.value());
      assertThat(last.index()).as("%s", read).isLessThanOrEqualTo(current.index());
    }

    @Override
    public void waiting(ParkedQuery wait) {}

    @Override
    public void answer(Indexed<T> result, Freshness freshness) {
      last = result;
      waits = false;
    }

    @Override
    public void fail(RuntimeException failure) {
      throw new AssertionError(failure);
    }
  }

  /// Changes a server, and knows which of its keys pass. All checks are checks of nodes.
  private static final class Model {
    private final TestServer node = new TestServer();
    private final Map<Key, Binding> keys = new TreeMap<>();
    private final Map<Key, String> ownStatuses = new HashMap<>();
    private final Map<String, Map<String, String>> nodes = new HashMap<>();

    void change(Gen gen) {
      Key key = Key.of(gen.oneOf("p/a", "p/a", "p/b", "p/c/d", "q"));
      var check = new CheckRef(gen.oneOf("m", "n"), gen.oneOf("c", "c", "d"));
      String status = gen.oneOf("passing", "passing", "passing", "warning", "critical");
      String text = gen.oneOf("x", "y");
      switch (gen.below(20)) {
        case 0, 1, 2, 3 -> {
          propose(new KvCommand.Set(key, Bytes.utf8(text), 0));
          keys.putIfAbsent(key, Binding.NONE);
        }
        case 4, 5, 6, 7 -> bind(key, binding(gen, check));
        case 8, 9, 10, 11 -> register(check, status, text);
        case 12, 13, 14, 15 -> report(key, status, text);
        case 16 -> {
          propose(gen.onceIn(2) ? new KvCommand.Delete(key) : new KvCommand.DeleteTree(key));
          keys.remove(key);
        }
        case 17, 18 -> {
          propose(new CatalogCommand.Deregister(check.node(), "", check.id()));
          nodes.getOrDefault(check.node(), new HashMap<>()).remove(check.id());
        }
        default -> {
          propose(new CatalogCommand.Deregister(check.node(), "", ""));
          nodes.remove(check.node());
        }
      }
    }

    private static Binding binding(Gen gen, CheckRef check) {
      var own =
          new OwnCheck(check.node(), "tcp", "a:1", Bytes.utf8("{}"), Duration.ZERO, "critical");
      return new Binding(
          gen.onceIn(2) ? List.of(check) : List.of(), gen.onceIn(2) ? own : null, Duration.ZERO);
    }

    private void bind(Key key, Binding binding) {
      propose(new ExtendedKvCommand.Bind(key, binding));
      Binding old = keys.replace(key, binding);
      if (old != null && !Objects.equals(old.own(), binding.own())) {
        ownStatuses.remove(key);
      }
    }

    private void register(CheckRef ref, String status, String output) {
      Check check = Check.of(ref.node(), ref.id(), "name", status).withResult(status, output);
      propose(
          new CatalogCommand.Register(
              new Node("", ref.node(), "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0),
              true,
              Optional.empty(),
              List.of(check)));
      nodes.computeIfAbsent(ref.node(), _ -> new HashMap<>()).put(ref.id(), status);
    }

    private void report(Key key, String status, String output) {
      OwnCheck own = keys.getOrDefault(key, Binding.NONE).own();
      if (own != null) {
        var bound = node.store.snapshot().first(BindingTables.ID, key, WatchSet.NONE);
        var result = new CheckResult(bound.orElseThrow().ownId(), status, output);
        propose(new ExtendedKvCommand.Report(own.node(), List.of(result)));
        ownStatuses.put(key, status);
      }
    }

    private void propose(Command command) {
      node.server.writes().propose(command).join();
    }

    List<Key> passing() {
      return keys.entrySet().stream()
          .filter(it -> it.getKey().text().startsWith("p/") && passes(it.getKey(), it.getValue()))
          .map(Map.Entry::getKey)
          .toList();
    }

    private boolean passes(Key key, Binding binding) {
      OwnCheck own = binding.own();
      return (own == null || (passes(own.node()) && "passing".equals(ownStatuses.get(key))))
          && binding.checks().stream()
              .allMatch(ref ->
                  passes(ref.node())
                      && nodes.getOrDefault(ref.node(), Map.of()).containsKey(ref.id()));
    }

    private boolean passes(String name) {
      Map<String, String> checks = nodes.get(name);
      return checks != null && checks.values().stream().allMatch("passing"::equals);
    }
  }
}
