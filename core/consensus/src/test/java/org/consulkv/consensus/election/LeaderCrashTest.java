package org.consulkv.consensus.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.RatisLog;
import org.consulkv.consensus.RecordingStateMachine;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three servers with real sockets. Each direction between two of them has a proxy, which can reset
/// its connections and refuse new ones.
@Timeout(120)
@IntegrationTier
class LeaderCrashTest {
  private static final List<String> IDS = List.of("n0", "n1", "n2");

  @TempDir Path directory;

  private final Map<String, RatisLog<Long>> logs = new ConcurrentHashMap<>();
  private final List<Proxy> proxies = new ArrayList<>();

  /// The held calls of [CrashDetector], by caller and receiver.
  private final Map<List<String>, CompletableFuture<Bytes>> watches = new ConcurrentHashMap<>();

  private final AtomicInteger polls = new AtomicInteger();

  /// Ends the elections that a timeout starts.
  private volatile boolean refusesPreVotes;

  private String leader = "";
  private long term;

  @BeforeEach
  void start() throws IOException {
    List<Peer> members = IDS.stream().map(id -> new Peer(id, "", true)).toList();
    List<RatisLogConfig> configs =
        IDS.stream()
            .map(
                id -> TestLogConfig.member(id, FreePort.next(), directory.resolve(id), members, 10))
            .toList();
    for (RatisLogConfig from : configs) {
      configs.forEach(to -> proxies.add(new Proxy(from.id(), to.id(), to.bind())));
    }
    for (RatisLogConfig config : configs) {
      String id = config.id();
      logs.put(
          id,
          RatisLog.start(
              config,
              new RecordingStateMachine(),
              _ -> {},
              to -> links(is(id, to)).findAny().map(Proxy::address),
              new RpcMethods((method, handler) -> observed(id, method, handler)),
              RaftPeerFilter.NONE));
    }
    Await.until(() -> readyLeader().isPresent());
    leader = readyLeader().orElseThrow();
    term = log(leader).status().term();
    refusesPreVotes = true;
    commit();
    awaitWatches();
  }

  @AfterEach
  void stop() {
    logs.values().parallelStream().forEach(RatisLog::close);
    proxies.forEach(Proxy::stop);
  }

  @Test
  void replacesACrashedLeaderInOneElectionWithoutATimeout() {
    var announced = new AtomicInteger();
    followers().forEach(id -> log(id).onLeaderReady(announced::incrementAndGet));

    links((from, to) -> from.equals(leader) || to.equals(leader)).forEach(Proxy::stop);

    Await.until(() -> announced.get() >= 2);
    assertThat(followers()).anyMatch(id -> log(id).leads());
    assertThat(followers()).allMatch(id -> log(id).status().term() == term + 1);
  }

  @Test
  void keepsALeaderWhoseConnectionsAreReset() {
    for (String follower : followers()) {
      resetAndReconnect(is(follower, leader).or(is(leader, follower)));
    }
    for (int i = 0; i < 3; i++) {
      resetAndReconnect((_, _) -> true);
    }

    assertSameLeader();
    assertThat(polls).hasValue(0);
  }

  @Test
  void keepsALeaderThatOnlyOneFollowerTakesForCrashed() {
    String follower = followers().getFirst();

    links(is(follower, leader).or(is(leader, follower))).forEach(Proxy::stop);

    Await.until(() -> polls.get() >= 3);
    assertThat(log(leader).status().term()).isEqualTo(term);
    assertThat(log(follower).status().term()).isEqualTo(term);
    assertThat(log(leader).leads()).isTrue();
  }

  @Test
  void keepsALeaderWhoseProxyRefusesBothFollowers() {
    links((_, to) -> to.equals(leader)).forEach(Proxy::stop);

    Await.until(
        () -> followers().stream().noneMatch(id -> log(id).health().peers().containsKey(leader)));
    assertSameLeader();
    assertThat(polls).hasValue(0);
  }

  private void resetAndReconnect(BiPredicate<String, String> which) {
    watches.keySet().removeIf(pair -> which.test(pair.getFirst(), pair.getLast()));
    links(which).forEach(Proxy::reset);
    awaitWatches();
  }

  private void awaitWatches() {
    Await.until(() -> watches.values().stream().filter(call -> !call.isDone()).count() == 6);
  }

  private void assertSameLeader() {
    commit();
    assertThat(logs.values()).allMatch(log -> log.status().term() == term);
  }

  /// Waits until all servers have applied a command.
  private void commit() {
    var _ = log(leader).propose(Bytes.utf8("command")).join();
    long index = log(leader).status().commitIndex() - 1;
    logs.values().forEach(log -> log.reached(index).join());
  }

  private RpcMethods.RpcHandler observed(String id, String method, RpcMethods.RpcHandler handler) {
    return request -> {
      if (method.equals("raft.vote") && refusesPreVotes && isPreVote(request)) {
        throw RpcMethods.missing("");
      }
      CompletableFuture<Bytes> answer = handler.answer(request);
      if (method.equals(CrashDetector.METHOD)) {
        watches.put(List.of(request.toUtf8(), id), answer);
      } else if (method.equals(EarlyElection.METHOD)) {
        polls.incrementAndGet();
      }
      return answer;
    };
  }

  private static boolean isPreVote(Bytes request) {
    try {
      return RequestVoteRequestProto.parseFrom(request.shared()).getPreVote();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<String> readyLeader() {
    return IDS.stream().filter(id -> log(id).leads()).findAny();
  }

  private List<String> followers() {
    return IDS.stream().filter(id -> !id.equals(leader)).toList();
  }

  private RatisLog<Long> log(String id) {
    return Objects.requireNonNull(logs.get(id));
  }

  private static BiPredicate<String, String> is(String from, String to) {
    return (one, other) -> one.equals(from) && other.equals(to);
  }

  private Stream<Proxy> links(BiPredicate<String, String> which) {
    return proxies.stream().filter(proxy -> which.test(proxy.from, proxy.to));
  }

  /// Threading: thread-safe.
  private static final class Proxy {
    final String from;
    final String to;
    private final ServerSocket port;
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

    Proxy(String from, String to, InetSocketAddress target) {
      this.from = from;
      this.to = to;
      try {
        port = new ServerSocket(FreePort.next(), 16, InetAddress.getLoopbackAddress());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      Thread.startVirtualThread(() -> {
        while (!port.isClosed()) {
          connect(target);
        }
      });
    }

    InetSocketAddress address() {
      return (InetSocketAddress) port.getLocalSocketAddress();
    }

    private void connect(InetSocketAddress target) {
      try {
        Socket caller = port.accept();
        var server = new Socket();
        for (Socket socket : List.of(caller, server)) {
          socket.setSoLinger(true, 0);
          socket.setTcpNoDelay(true);
          sockets.add(socket);
        }
        server.connect(target);
        Thread.startVirtualThread(() -> copy(caller, server));
        Thread.startVirtualThread(() -> copy(server, caller));
      } catch (IOException notListening) {
        reset();
      }
    }

    private static void copy(Socket source, Socket target) {
      try (source;
          target) {
        var _ = source.getInputStream().transferTo(target.getOutputStream());
      } catch (IOException closed) {
        // Closing both sockets passes the reset on.
      }
    }

    /// Resets the open connections, but none that replaces them meanwhile.
    void reset() {
      List<Socket> open = List.copyOf(sockets);
      sockets.removeAll(open);
      open.forEach(Proxy::close);
    }

    /// Also refuses new connections.
    void stop() {
      close(port);
      reset();
    }

    private static void close(Closeable socket) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
