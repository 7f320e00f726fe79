package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.http.listener.RawClient;
import org.consulkv.ports.LogException;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.SystemTimers;
import org.consulkv.routing.router.Router;
import org.consulkv.server.Server;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/// Compares streams of changes with a list of all changes. Watchers read at random times, and
/// reconnect to any of two servers and a client agent. The servers have short change logs, lose
/// their leader and install log snapshots. The seed determines the steps, not their timing.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangeStreamModelTest {
  private static final int CHANGE_LIMIT = 40;

  private final SystemTimers timers = new SystemTimers();
  private final TestNetwork network = new TestNetwork();

  /// Only provides read barriers, which wait while the test holds its lock to apply commands.
  private final DirectLog<Outcome> log = new DirectLog<>(new Store());

  private final List<Server> servers = new ArrayList<>();
  private final List<HttpServer> agents = new ArrayList<>();
  private final List<Expected> history = new ArrayList<>();
  private final NavigableMap<String, Expected> entries = new TreeMap<>();
  private long index = 1;

  /// Watchers after this index must not get a reset.
  private long retainedAfter;

  /// @param value empty for a deletion
  private record Expected(long index, String key, String value, long previousIndex) {}

  @BeforeAll
  void start() throws IOException {
    log.follow(Duration.ZERO);
    for (String name : List.of("s1", "s2")) {
      ServerConfig config = ServerConfig.of(name, name, "dc1", "127.0.0.1");
      Store store = new Store(CHANGE_LIMIT, Long.MAX_VALUE, Runnable::run);
      store.apply(List.of(CommandCodec.encode(new Command.RaiseVersion(StateVersion.latest()))));
      servers.add(
          Server.start(log, store, new SystemClock(), timers, new SystemRandomSource(), config));
      network.add(name, "dc1", startAgent(name, Optional.of(servers.getLast())).rpc());
    }
    startAgent("client", Optional.empty());
  }

  private FakeAgent startAgent(String name, Optional<Server> server) throws IOException {
    Router router = network.router("dc1", TestNetwork.led("elsewhere"), timers);
    FakeAgent agent = new FakeAgent(RunningApi.config(name, "dc1"), server, router, timers);
    agents.add(HttpServer.start(agent, List.of(new ListenAddress.Tcp("127.0.0.1", 0)), List.of()));
    return agent;
  }

  @AfterAll
  void stop() {
    agents.forEach(HttpServer::close);
    servers.forEach(Server::close);
    timers.close();
  }

  @SeededTest(runs = 10)
  void watchersGetEveryChangeOnceAndInOrder(Gen gen) throws IOException {
    apply(List.of(new KvCommand.DeleteTree(Key.of(""))));
    index++;
    entries.clear();
    history.clear();
    List<Watcher> watchers = new ArrayList<>();
    for (int i = gen.below(8); i >= 0; i--) {
      watchers.add(new Watcher(gen.text("ab", 2), gen));
    }
    for (int step = 0; step < 50 + 2 * gen.size(); step++) {
      switch (gen.below(8)) {
        case 0, 1, 2 -> apply(gen.list(3, () -> command(gen)));
        case 3 -> gen.oneOf(watchers).reconnect(gen);
        default -> gen.oneOf(watchers).read(gen.below(12));
      }
      if (gen.onceIn(80)) {
        installSnapshot(gen.oneOf(servers).store());
      } else if (gen.onceIn(200)) {
        changeLeader(gen);
      }
    }
    for (Watcher watcher : watchers) {
      watcher.read(Integer.MAX_VALUE);
      watcher.stream.close();
      assertThat(watcher.mirror).isEqualTo(plainRead(watcher.prefix));
    }
  }

  /// The poll reads a state, and then another stream of its event loop passes on a later change.
  @Test
  void aPollThatJoinsOtherStreamsGetsTheChangeThatTheyHaveJustReceived() throws IOException {
    String target = "/v1/kv/joined/?recurse";
    Server server = servers.getFirst();
    SocketAddress address = agents.getFirst().addresses().getFirst();
    List<StreamClient> others = new ArrayList<>();
    String id = "";
    for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
      others.add(new StreamClient(RawClient.to(address), target, StreamClient.NDJSON));
      others.getLast().next("reset");
      id = others.getLast().next("sync").path("ID").asString();
    }
    Await.until(() -> server.blockingQueries().parked() == others.size());
    var loop = new CompletableFuture<EventExecutor>();
    var barrier = new CompletableFuture<Void>();
    log.beforeBarrier(() -> {
      loop.complete(ThreadExecutorMap.currentExecutor());
      return barrier;
    });

    try (RawClient poll = RawClient.to(address)) {
      poll.get(target + "&index=1&stream-format=NDJSON&stream-after=" + id);
      Thread reader = loop.join().submit(Thread::currentThread).syncUninterruptibly().getNow();
      synchronized (server.store().changes()) {
        barrier.complete(null);
        Await.until(() -> reader.getState() == Thread.State.BLOCKED);
        var set = new TxnOp.KvOp(KvVerb.SET, Key.of("joined/a"), Bytes.utf8("1"), 0, 0, "");
        apply(List.of(new TxnCommand(List.of(set))));
        index++;
      }

      assertThat(poll.answer().text()).contains("joined/a");
    }
    for (StreamClient other : others) {
      other.close();
    }
  }

  /// Creates a command and applies it to the model.
  private Command command(Gen gen) {
    index++;
    List<TxnOp> operations = new ArrayList<>();
    for (int i = gen.onceIn(2) ? 0 : gen.below(6); i >= 0; i--) {
      String key = gen.oneOf("a", "b") + gen.text("ab", 2);
      KvVerb verb = gen.onceIn(4) ? gen.oneOf(KvVerb.DELETE, KvVerb.DELETE_TREE) : KvVerb.SET;
      String value = verb == KvVerb.SET ? "v" + gen.below(4) : "";
      operations.add(new TxnOp.KvOp(verb, Key.of(key), Bytes.utf8(value), 0, 0, ""));
      if (verb == KvVerb.DELETE_TREE) {
        List.copyOf(entries.subMap(key, key + "z").keySet()).forEach(each -> change(each, ""));
      } else {
        change(key, value);
      }
    }
    return new TxnCommand(operations);
  }

  private void change(String key, String value) {
    Expected old = entries.getOrDefault(key, new Expected(0, key, "", 0));
    if (!old.value().equals(value)) {
      history.add(new Expected(index, key, value, old.index()));
      entries.compute(key, (_, _) -> value.isEmpty() ? null : history.getLast());
    }
    if (history.size() > CHANGE_LIMIT) {
      retainedAfter =
          Math.max(retainedAfter, history.get(history.size() - CHANGE_LIMIT - 1).index());
    }
  }

  private void apply(List<Command> commands) {
    List<Bytes> encoded = commands.stream().map(CommandCodec::encode).toList();
    synchronized (log) {
      servers.forEach(server -> server.store().apply(encoded));
    }
  }

  private void installSnapshot(Store store) throws IOException {
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    store.capture().writeTo(image);
    store.restore(new ByteArrayInputStream(image.toByteArray()));
    retainedAfter = index;
  }

  /// The old leader ends its blocking queries, and barriers fail while a last entry is applied.
  private void changeLeader(Gen gen) {
    log.failWith(LogException.Reason.NO_LEADER);
    gen.oneOf(servers).blockingQueries().expireAll();
    apply(List.of(command(gen)));
    log.failWith(null);
  }

  private Map<String, String> plainRead(String prefix) throws IOException {
    Map<String, String> values = new TreeMap<>();
    try (RawClient client = RawClient.to(agents.getFirst().addresses().getFirst())) {
      for (JsonNode entry :
          StreamClient.JSON.readTree(client.get("/v1/kv/" + prefix + "?recurse").answer().text())) {
        values.put(entry.path("Key").asString(), valueOf(entry));
      }
    }
    return values;
  }

  private static String valueOf(JsonNode entry) {
    return new String(Base64.getDecoder().decode(entry.path("Value").asString()), UTF_8);
  }

  private final class Watcher {
    final String prefix;
    final Map<String, String> mirror = new TreeMap<>();
    StreamClient stream;
    private String lastId = "0";

    /// How many of the changes below the prefix the mirror contains.
    private int seen;

    Watcher(String prefix, Gen gen) throws IOException {
      this.prefix = prefix;
      stream = connect(gen);
    }

    private StreamClient connect(Gen gen) throws IOException {
      RawClient client = RawClient.to(gen.oneOf(agents).addresses().getFirst());
      String target = "/v1/kv/" + prefix + "?recurse&wait=10m" + gen.oneOf("", "&stale");
      return gen.onceIn(2)
          ? new StreamClient(client, target + "&index=" + lastId, StreamClient.NDJSON)
          : new StreamClient(client, target, StreamClient.NDJSON, "Last-Event-ID: " + lastId);
    }

    void reconnect(Gen gen) throws IOException {
      stream.close();
      stream = connect(gen);
    }

    /// Reads up to this many events, as long as some are due.
    void read(int events) throws IOException {
      List<Expected> all = history.stream().filter(one -> one.key().startsWith(prefix)).toList();
      for (int i = 0; i < events && (lastId.equals("0") || seen < all.size()); i++) {
        JsonNode event = stream.next();
        String id = event.path("ID").asString();
        switch (event.path("Type").asString()) {
          case "reset" -> reset();
          case "sync" -> sync(upTo(indexOf(id), all));
          case "heartbeat" -> assertThat(upTo(indexOf(id), all)).hasSize(seen);
          case "put" -> mirror.put(event.path("Key").asString(), valueOf(event));
          case "delete" -> mirror.remove(event.path("Key").asString());
          default -> throw new AssertionError(event);
        }
        if (event.has("Key") && !id.equals("0")) {
          checkChange(event, all);
        }
        lastId = id;
      }
    }

    private static long indexOf(String id) {
      return Long.parseLong(id.split("[.-]", 2)[0]);
    }

    private void reset() {
      assertThat(indexOf(lastId)).as("position at a reset").isLessThanOrEqualTo(retainedAfter);
      mirror.clear();
    }

    private void sync(List<Expected> included) {
      Map<String, String> state = new TreeMap<>();
      included.forEach(change -> state.put(change.key(), change.value()));
      state.values().removeIf(String::isEmpty);
      assertThat(mirror).isEqualTo(state);
      assertThat(included).hasSizeGreaterThanOrEqualTo(seen);
      seen = included.size();
    }

    private void checkChange(JsonNode event, List<Expected> all) {
      long at = event.path("Index").asLong();
      assertThat(
              new Expected(
                  at,
                  event.path("Key").asString(),
                  valueOf(event),
                  event.path("PrevIndex").asLong()))
          .isEqualTo(all.get(seen));
      assertThat(event.path("Position").asInt()).isEqualTo(seen - upTo(at - 1, all).size());
      seen++;
      assertThat(event.path("Last").asBoolean()).isEqualTo(seen == upTo(at, all).size());
    }

    private static List<Expected> upTo(long last, List<Expected> all) {
      return all.stream().filter(change -> change.index() <= last).toList();
    }
  }
}
