package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.ports.AddressBook;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;

/// Servers on this machine, each with a directory and a port, and their address book.
public final class TestServers implements AutoCloseable {
  /// The longest election timeout: servers keep their leader even if a busy machine stops all of
  /// them for a second. Few tests are about elections.
  private static final int RAFT_MULTIPLIER = 10;

  private final Path directory;
  private final Map<String, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final List<RestartableLog> running = new ArrayList<>();

  public TestServers(Path directory) {
    this.directory = directory;
  }

  /// Starts a cluster with all these servers as its initial members.
  public static TestServers startCluster(Path directory, String... ids) throws IOException {
    var servers = new TestServers(directory);
    var members = new ArrayList<Peer>();
    for (String id : ids) {
      members.add(new Peer(id, "", true));
    }
    for (String id : ids) {
      servers.start(id, members);
    }
    return servers;
  }

  public AddressBook addressBook() {
    return id -> Optional.ofNullable(addresses.get(id));
  }

  public RestartableLog start(String id, List<Peer> members) throws IOException {
    return start(id, members, FreePort.next());
  }

  RestartableLog start(String id, List<Peer> members, int port) throws IOException {
    addresses.put(id, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    RatisLogConfig config =
        TestLogConfig.member(id, port, directory.resolve(id), members, RAFT_MULTIPLIER);
    RestartableLog server =
        new RestartableLog(directory.resolve(id)).with(config).with(addressBook()).open();
    running.add(server);
    return server;
  }

  /// All servers in the address book, as voters.
  public List<Peer> peers() {
    return addresses.entrySet().stream()
        .map(entry -> new Peer(entry.getKey(), "127.0.0.1:" + entry.getValue().getPort(), true))
        .toList();
  }

  /// The servers that run.
  public List<RestartableLog> all() {
    return List.copyOf(running);
  }

  public RestartableLog get(String id) {
    return running.stream().filter(s -> s.config().id().equals(id)).findFirst().orElseThrow();
  }

  public void stop(RestartableLog server) {
    server.close();
    running.remove(server);
  }

  public void restart(RestartableLog server) throws IOException {
    running.add(server.open());
  }

  /// Waits for a leader that is ready and returns it.
  public RestartableLog leader() {
    List<RestartableLog> found = new ArrayList<>();
    Await.until(() -> found.addAll(running.stream().filter(TestServers::isReadyLeader).toList()));
    return found.getLast();
  }

  /// The wait is limited because a server can lose its leadership before it is ready.
  private static boolean isReadyLeader(RestartableLog server) {
    if (!server.log().leads()) {
      return false;
    }
    var ready = new CompletableFuture<Boolean>();
    server.log().onLeadership(ready::complete);
    return ready.completeOnTimeout(false, 1, SECONDS).join();
  }

  /// Returns any server that is not the leader.
  public RestartableLog follower() {
    RestartableLog leader = leader();
    return running.stream().filter(server -> server != leader).findFirst().orElseThrow();
  }

  /// Retries until the attempt succeeds; it may fail while there is no leader.
  public static void eventually(Attempt attempt) {
    Await.until(() -> {
      try {
        attempt.start().get(20, SECONDS);
        return true;
      } catch (ExecutionException | TimeoutException e) {
        return false;
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    });
  }

  /// An operation that may fail.
  public interface Attempt {
    CompletableFuture<?> start();
  }

  /// Closes the servers in parallel.
  @Override
  public void close() {
    running.stream()
        .map(server -> CompletableFuture.runAsync(server::close, Thread.ofPlatform()::start))
        .toList()
        .forEach(CompletableFuture::join);
  }
}
