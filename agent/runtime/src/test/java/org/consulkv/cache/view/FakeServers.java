package org.consulkv.cache.view;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.api.CacheConfig;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.ServerInfo;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.LogException;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.acl.RemoteTokens;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.query.QueryFailover;
import org.consulkv.routing.router.Router;
import org.consulkv.routing.router.RpcRateLimiter;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.query.RemoteDatacenters;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.StateVersion;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.telemetry.log.RequestLog;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.jspecify.annotations.Nullable;

/// A fake cluster for examples of views: three servers that apply one list of commands, and fail as
/// the test says. Everything runs in virtual time, and on the test's thread unless the agent gets
/// [#threads]. Random faults of a whole cluster belong in `tests/simulator`.
@SuppressWarnings("CollectionUndefinedEquality") // calls are compared by identity
public final class FakeServers implements RpcClient, ServerDirectory {
  /// The time after which a connection without heartbeats is closed.
  private static final Duration HEARTBEATS = Duration.ofSeconds(3);

  /// The delay of each message, and of each command on its way to a server.
  private static final Duration DELAY = Duration.ofMillis(1);

  /// The server of every other datacenter. It never answers.
  private static final InetSocketAddress FAR = InetSocketAddress.createUnresolved("far", 8300);

  public final VirtualTime time = new VirtualTime();
  final Executor executor = task -> time.after(Duration.ZERO, task);
  public final List<Member> members = new ArrayList<>();

  /// The state after each committed command; the first is the empty one.
  final List<Snapshot> states = new ArrayList<>();

  /// Runs the timers, workers and replies of agents; null for the test's thread.
  @Nullable AgentThreads threads;

  /// That of the next agent.
  UnaryOperator<View<?>> overlay = view -> view;

  long calls;
  long answeredBytes;

  /// The number of the member that the agent has called last.
  int lastCalled;

  /// The settings of the next agent.
  CacheConfig fetches = CacheConfig.DEFAULT;

  /// Runs whenever a server reads its clock, and so between the steps of a call.
  Runnable withinCall = () -> {};

  /// Whether the servers refuse all calls because of load.
  boolean isOverloaded;

  private boolean isAnswering;

  private final Store committed = newStore();
  private final List<Bytes> log = new ArrayList<>();

  public FakeServers() {
    states.add(committed.snapshot());
    Stream.of("a", "b", "c").forEach(name -> members.add(new Member(name)));
  }

  private static Store newStore() {
    var store = new Store();
    var raise = new Command.RaiseVersion(StateVersion.OF_PREVIOUS_RELEASE);
    var _ = store.apply(List.of(CommandCodec.encode(raise)));
    return store;
  }

  public void commit(Command command) {
    log.add(CommandCodec.encode(command));
    var _ = committed.apply(List.of(log.getLast()));
    states.add(committed.snapshot());
    int length = log.size();
    members.stream()
        .filter(member -> !member.lags)
        .forEach(member -> time.after(DELAY, () -> member.applyUpTo(length)));
  }

  /// Restores a snapshot of this earlier state.
  void restore(Snapshot earlier) {
    var image = new ByteArrayOutputStream();
    try {
      StateImage.write(earlier, 0, image);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    long upload = log.size();
    commit(new RestoreCommand.Begin(upload));
    commit(new RestoreCommand.Chunk(upload, 0, Bytes.owning(image.toByteArray())));
    commit(new RestoreCommand.Commit(upload, 1, null));
  }

  /// A call of a prepared query to a datacenter that does not answer.
  private <T> CompletableFuture<T> timingOut() {
    var call = new CompletableFuture<T>();
    time.after(
        Duration.ofSeconds(4),
        () -> call.completeExceptionally(new RpcException(Reason.LOST, "timed out")));
    return call;
  }

  int openCalls() {
    return members.stream().mapToInt(member -> member.open.size()).sum();
  }

  public void heal() {
    for (Member member : members) {
      member.isReachable = true;
      member.findLeader();
    }
  }

  private final class ServerClock implements Clock {
    @Override
    public Instant now() {
      return time.now();
    }

    @Override
    public long nanos() {
      withinCall.run();
      if (isOverloaded && isAnswering) {
        isAnswering = false;
        throw new ApiException(ErrorKind.OVERLOADED, "overloaded");
      }
      return time.nanos();
    }
  }

  /// A server.
  public final class Member {
    boolean isReachable = true;

    /// Whether it applies commands only for a read barrier.
    boolean lags;

    private final String name;
    private final Set<CompletableFuture<Bytes>> open =
        Collections.synchronizedSet(new LinkedHashSet<>());
    private final Map<Integer, Bytes> replaced = new HashMap<>();
    private Store store = newStore();
    private DirectLog<Outcome> replica = new DirectLog<>(store);
    private RpcMethods methods = new RpcMethods();
    private int applied;
    private Timers.@Nullable Scheduled aging;

    Member(String name) {
      this.name = name;
      restart();
    }

    /// Loses its connections and all that it has not stored.
    void restart() {
      dropConnection(Duration.ZERO);
      store = newStore();
      replica = new DirectLog<>(store);
      replica.nameLeader("leader");
      replica.beforeBarrier(this::catchUp);
      applied = 0;
      replaced.clear();
      findLeader();
      var acl = new AclSettings(true, false, "dc1", "");
      ServerConfig config =
          ServerConfig.of(name, "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", "dc1", "127.0.0.1", acl);
      Server server =
          Server.start(replica, store, new ServerClock(), time, new SeededRandomSource(1), config);
      methods = new RpcMethods();
      server.failOverTo(
          new RemoteDatacenters(
              () -> CompletableFuture.completedFuture(List.of("dc1", "dc2")),
              (_, _, _) -> timingOut()));
      new Cluster(
              router(time, new SeededRandomSource(name.hashCode())),
              Optional.of(server),
              methods,
              new CallWorkers(executor, time),
              RequestLog.NO_WARNINGS)
          .add(
              Stream.of(
                      ViewEncoding.OPERATIONS,
                      QueryFailover.OPERATIONS,
                      List.of(RemoteTokens.OPERATION))
                  .<RemoteOperation<?, ?>>flatMap(List::stream)
                  .toList());
    }

    /// Lets the state diverge until the next restart.
    void replaceNextCommandBy(Command wrong) {
      replaced.put(log.size(), CommandCodec.encode(wrong));
    }

    private CompletableFuture<Void> catchUp() {
      int readIndex = log.size();
      Store own = store;
      return CompletableFuture.runAsync(
          () -> {
            applyUpTo(readIndex);
            if (applied < readIndex || !own.equals(store)) {
              throw new LogException(LogException.Reason.NO_LEADER, "the leader was lost");
            }
          },
          task -> time.after(DELAY, task));
    }

    private void applyUpTo(int length) {
      while (aging == null && applied < length) {
        var _ = store.apply(List.of(replaced.getOrDefault(applied, log.get(applied))));
        applied++;
      }
    }

    void loseLeader() {
      loseLeader(Duration.ZERO);
    }

    void loseLeader(Duration lastContact) {
      if (aging == null) {
        replica.failWith(LogException.Reason.NO_LEADER);
        age(lastContact);
      }
    }

    /// Lets reads wait for a leader, as a real server does, instead of failing them.
    void holdBarriers() {
      replica.failWith(null);
      replica.beforeBarrier(CompletableFuture::new);
    }

    private void age(Duration lastContact) {
      replica.follow(lastContact);
      aging = time.after(Duration.ofSeconds(1), () -> age(lastContact.plusSeconds(1)));
    }

    void findLeader() {
      if (aging != null) {
        aging.cancel();
        aging = null;
      }
      replica.failWith(null);
      replica.follow(Duration.ZERO);
      applyUpTo(log.size());
    }

    public void cutOff() {
      isReachable = false;
      dropConnection(HEARTBEATS);
    }

    /// @param noticed the time until the agent notices it
    void dropConnection(Duration noticed) {
      for (CompletableFuture<Bytes> call : List.copyOf(open)) {
        agentTimers()
            .after(
                noticed, () -> call.completeExceptionally(new RpcException(Reason.LOST, "closed")));
      }
      open.clear();
    }

    private void send(String method, Bytes request, CompletableFuture<Bytes> call) {
      if (!isReachable) {
        agentTimers()
            .after(
                Duration.ofSeconds(1),
                () ->
                    call.completeExceptionally(new RpcException(Reason.UNREACHABLE, "timed out")));
        return;
      }
      open.add(call);
      AsyncErrors.whenDone(call, (_, _) -> open.remove(call));
      time.after(DELAY, () -> receive(method, request, call));
    }

    private void receive(String method, Bytes request, CompletableFuture<Bytes> call) {
      if (!open.contains(call)) {
        return;
      }
      isAnswering = true;
      CompletableFuture<Bytes> answer =
          AsyncErrors.attempt(() -> methods.handler(method).orElseThrow().answer(request));
      isAnswering = false;
      AsyncErrors.whenDone(call, (_, _) -> onTestThread(() -> answer.cancel(false)));
      AsyncErrors.whenDone(
          answer,
          (bytes, failure) -> agentTimers().after(DELAY, () -> reply(call, bytes, failure)));
    }

    private void reply(CompletableFuture<Bytes> call, @Nullable Bytes answer, Throwable failure) {
      answeredBytes += answer == null ? 0 : answer.length();
      if (open.contains(call) && answer != null) {
        call.complete(answer);
      } else if (open.contains(call)) {
        call.completeExceptionally(failure);
      }
    }
  }

  /// Creates the views of a client agent that has just started.
  public Views newAgent(long seed, long limitBytes, CachePolicy policy, Metrics.Counter resets) {
    Timers timers = agentTimers();
    Executor workers = task -> timers.after(Duration.ZERO, task);
    RandomSource random = threads == null ? new SeededRandomSource(seed) : new SystemRandomSource();
    return new Views(
        new ViewContext(
            new Cluster(
                router(timers, random),
                Optional.empty(),
                new RpcMethods(),
                new CallWorkers(workers, time),
                RequestLog.NO_WARNINGS),
            () -> 1000,
            time,
            timers,
            random,
            workers,
            () -> limitBytes,
            fetches,
            metric -> metric == CounterMetric.VIEWS_RESETS ? resets : _ -> {}),
        policy,
        overlay);
  }

  public static CachePolicy policy(Duration maxAge) {
    return new CachePolicy(maxAge, QueryOptions.ANY_AGE, QueryOptions.ANY_AGE);
  }

  private Router router(Timers timers, RandomSource random) {
    return new Router(
        this,
        this,
        Router.Leadership.NONE,
        Router.RouterConfig.of("dc1", Duration.ofSeconds(7), () -> 1),
        time,
        timers,
        random,
        RpcRateLimiter.NONE,
        _ -> {});
  }

  private Timers agentTimers() {
    AgentThreads pool = threads;
    if (pool == null) {
      return time;
    }
    return new Timers() {
      @Override
      public Scheduled after(Duration pause, Runnable task) {
        return time.after(pause, () -> pool.execute(task));
      }

      @Override
      public void taskFailed(String name, Throwable cause) {
        time.taskFailed(name, cause);
      }
    };
  }

  private void onTestThread(Runnable task) {
    if (threads == null) {
      task.run();
    } else {
      executor.execute(task);
    }
  }

  /// Lets time pass. Real threads overlap with the steps of the test, except during a long pause.
  void advance(Duration by) {
    if (threads == null || by.toMillis() < 50) {
      time.advance(by);
      return;
    }
    for (long millis = 0; millis < by.toMillis(); millis += 5) {
      threads.awaitIdle();
      time.advance(Duration.ofMillis(5));
    }
    threads.awaitIdle();
  }

  @Override
  public CompletableFuture<Bytes> call(
      InetSocketAddress to, String method, Bytes request, Duration timeout) {
    var call = new CompletableFuture<Bytes>();
    Timers.Scheduled expiry =
        agentTimers()
            .after(
                timeout,
                () -> call.completeExceptionally(new RpcException(Reason.LOST, "timed out")));
    AsyncErrors.whenDone(call, (_, _) -> expiry.cancel());
    if (to.equals(FAR)) {
      return call;
    }
    onTestThread(() -> {
      calls++;
      lastCalled = to.getPort();
      members.get(to.getPort()).send(method, request, call);
    });
    return call;
  }

  @Override
  public InputStream exchange(InetSocketAddress to, String method, InputStream request) {
    throw new RpcException(Reason.UNREACHABLE, "there are no streams here");
  }

  @Override
  public List<ServerInfo> servers() {
    return IntStream.range(0, members.size()).mapToObj(this::describe).toList();
  }

  private ServerInfo describe(int number) {
    String name = members.get(number).name;
    var address = InetSocketAddress.createUnresolved(name, number);
    return new ServerInfo(name, name, "dc1", address, true, true, 0, false, "1", new TreeMap<>());
  }

  @Override
  public List<ServerInfo> servers(String datacenter) {
    return datacenter.equals("dc1")
        ? servers()
        : List.of(
            new ServerInfo(
                "far", "far", datacenter, FAR, true, true, 0, false, "1", new TreeMap<>()));
  }

  @Override
  public List<String> datacenters() {
    return List.of("dc1");
  }

  @Override
  public Optional<ServerInfo> byId(String id) {
    return servers().stream().filter(server -> server.id().equals(id)).findFirst();
  }

  @Override
  public void onChange(Runnable listener) {}

  @Override
  public void close() {}
}
