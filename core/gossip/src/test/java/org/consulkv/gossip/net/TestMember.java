package org.consulkv.gossip.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.serf.QueryListener;
import org.consulkv.gossip.serf.QueryOptions;
import org.consulkv.gossip.serf.SerfConfig;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.jspecify.annotations.Nullable;

/// A member of this implementation on the loopback address, with its events.
final class TestMember implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 30;

  private final BlockingQueue<PoolEvent> events = new LinkedBlockingQueue<>();
  private final List<PoolEvent> seen = new ArrayList<>();
  private final GossipPool pool;

  private TestMember(PoolConfig config, Keyring keyring) throws IOException {
    pool =
        GossipPool.start(config, keyring, new SystemClock(), new SystemRandomSource(), events::add);
  }

  static TestMember start(String name) throws IOException {
    return start(name, Keyring.NONE);
  }

  static TestMember start(String name, Keyring keyring) throws IOException {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return new TestMember(config(name, loopback, null, false), keyring);
  }

  static TestMember start(PoolConfig config) throws IOException {
    return new TestMember(config, Keyring.NONE);
  }

  static PoolConfig config(
      String name, InetSocketAddress bind, @Nullable Path snapshot, boolean rejoinAfterLeave) {
    return new PoolConfig(
        SerfConfig.LOCAL,
        name,
        bind,
        null,
        Map.of("language", "java"),
        ProtocolVersions.OURS,
        true,
        PoolConfig.EncryptionMode.FULL,
        Duration.ofSeconds(10),
        PoolConfig.MemberAdmission.ALL,
        snapshot,
        rejoinAfterLeave);
  }

  GossipPool pool() {
    return pool;
  }

  void join(Address address) {
    assertThat(pool.join(List.of(address), false).join()).isEqualTo(1);
  }

  /// Waits for an event of this type and name; each event is returned only once.
  <E extends PoolEvent> E await(Class<E> kind, String name) {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    try {
      while (true) {
        PoolEvent event = events.poll(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        assertThat(event).as(kind.getSimpleName() + " " + name + " after " + seen).isNotNull();
        seen.add(event);
        if (kind.isInstance(event) && name.equals(nameOf(event))) {
          return kind.cast(event);
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String nameOf(PoolEvent event) {
    return switch (event) {
      case PoolEvent.Joined(var member) -> member.name();
      case PoolEvent.Left(var member) -> member.name();
      case PoolEvent.Failed(var member) -> member.name();
      case PoolEvent.Updated(var member) -> member.name();
      case PoolEvent.Reaped(var member) -> member.name();
      case PoolEvent.User user -> user.name();
      case PoolEvent.QueryReceived(var query) -> query.name();
      case PoolEvent.NameLost() -> "";
      case PoolEvent.UnknownLeft(var name) -> name;
    };
  }

  /// Runs a query until its timeout, and returns the answers as `name: answer`.
  List<String> query(String name, String payload, QueryOptions options) {
    List<String> answers = new ArrayList<>();
    CompletableFuture<List<String>> done = new CompletableFuture<>();
    pool.query(
        name,
        Bytes.utf8(payload),
        options,
        new QueryListener() {
          @Override
          public void acked(String from) {
            answers.add(from + " got it");
          }

          @Override
          public void answered(String from, Bytes answer) {
            answers.add(from + ": " + answer.toUtf8().trim());
          }

          @Override
          public void ended() {
            done.complete(answers);
          }
        });
    return done.join();
  }

  /// Stops it without leaving the pool.
  void crash() {
    pool.close();
  }

  @Override
  public void close() {
    pool.close();
  }
}
