package org.consulkv.gossip.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.HashTables;
import org.consulkv.gossip.coordinate.Coordinate;
import org.consulkv.gossip.serf.KeyOperation;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.PoolEvent.IncomingQuery;
import org.consulkv.gossip.serf.QueryListener;
import org.consulkv.gossip.serf.QueryOptions;
import org.consulkv.gossip.serf.Serf;
import org.consulkv.gossip.serf.SerfInput;
import org.consulkv.gossip.serf.SerfStats;
import org.consulkv.gossip.serf.SnapshotRecord;
import org.consulkv.gossip.serf.TagCodec;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Delegate;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.Swim;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.gossip.wire.StreamMessage;
import org.consulkv.gossip.wire.SwimCodec;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.jspecify.annotations.Nullable;

/// This agent's membership in a pool of agents that use Serf's protocol. This is the entry point of
/// the module.
///
/// Threading: thread-safe. All work is done on one event loop.
@SuppressWarnings("FutureReturnValueIgnored") // Failed steps are logged by the loop.
public final class GossipPool implements AutoCloseable {
  /// An estimate for a member with the usual tags.
  private static final int MEMBER_BYTES = 512;

  private final PoolConfig config;
  private final Runnable releaseLoop;
  private final EventLoop eventLoop;
  private final GossipTransport transport;
  private final GossipLoop loop;
  private final Address address;
  private final @Nullable SnapshotFile snapshot;
  private final CompletableFuture<Boolean> rejoined = new CompletableFuture<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  private GossipPool(
      PoolConfig config,
      EventLoop eventLoop,
      Runnable releaseLoop,
      GossipTransport transport,
      GossipLoop loop,
      Address address,
      @Nullable SnapshotFile snapshot) {
    this.config = config;
    this.eventLoop = eventLoop;
    this.releaseLoop = releaseLoop;
    this.transport = transport;
    this.loop = loop;
    this.address = address;
    this.snapshot = snapshot;
  }

  /// Starts to listen, as a pool of one member. If there is a snapshot from before a restart, this
  /// member rejoins its pool in the background.
  ///
  /// @param clock only its monotonic time is used
  /// @throws IOException if the address cannot be bound (the message has only the reason), or the
  ///   snapshot cannot be opened
  /// @throws IllegalArgumentException if the tags are too long, or there is no address to advertise
  public static GossipPool start(
      PoolConfig config,
      Keyring keyring,
      Clock clock,
      RandomSource randomSource,
      PoolListener listener)
      throws IOException {
    EventLoopGroup group =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("gossip", true), NioIoHandler.newFactory());
    Runnable stop =
        () ->
            group
                .shutdownGracefully(0, 1, TimeUnit.SECONDS)
                .awaitUninterruptibly(2, TimeUnit.SECONDS);
    try {
      return start(config, keyring, clock, randomSource, listener, group.next(), stop);
    } catch (IOException | RuntimeException | Error e) {
      group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw e;
    }
  }

  /// Starts on an event loop of the NIO transport that other pools may share.
  ///
  /// @param releaseLoop runs when the pool has been closed
  public static GossipPool start(
      PoolConfig config,
      Keyring keyring,
      Clock clock,
      RandomSource randomSource,
      PoolListener listener,
      EventLoop eventLoop,
      Runnable releaseLoop)
      throws IOException {
    return start(
        config,
        keyring,
        clock,
        randomSource,
        listener,
        eventLoop,
        releaseLoop,
        (codec, receiver) -> GossipSockets.bind(eventLoop, config, codec, receiver));
  }

  /// Starts on any event loop, with another transport than UDP and TCP.
  public static GossipPool start(
      PoolConfig config,
      Keyring keyring,
      Clock clock,
      RandomSource randomSource,
      PoolListener listener,
      EventLoop eventLoop,
      Runnable releaseLoop,
      GossipTransport.Factory transports)
      throws IOException {
    SwimMetrics metrics = listener.metrics();
    @Nullable SnapshotFile snapshot =
        config.snapshot() == null ? null : SnapshotFile.open(config.snapshot());
    try {
      MessageCodec codec =
          new MessageCodec(keyring, config.encryption(), config.compress(), metrics);
      var receiver = new LateReceiver();
      GossipTransport transport = transports.bind(codec, receiver);
      Address address = advertised(config, transport.port());
      Node self =
          new Node(config.name(), address, TagCodec.encode(config.tags()), config.versions());
      var dependencies =
          new Swim.Dependencies(
              Delegate.NONE,
              SwimCodec::size,
              config.admission()::admits,
              config.admission()::id,
              (int)
                  Math.max(Swim.Dependencies.MIN_MEMBERS, HeapShare.MEMBERS.bytes() / MEMBER_BYTES),
              metrics);
      Serf serf = new Serf(config.serf(), self, keyring, dependencies, randomSource);
      GossipLoop loop = new GossipLoop(eventLoop, serf, config, clock, codec, listener, snapshot);
      loop.connect(transport);
      GossipPool pool =
          new GossipPool(config, eventLoop, releaseLoop, transport, loop, address, snapshot);
      pool.onLoop(() -> pool.begin(receiver, randomSource)).join();
      return pool;
    } catch (IOException | RuntimeException | Error e) {
      if (snapshot != null) {
        snapshot.close();
      }
      throw e;
    }
  }

  /// Passes received messages to the loop. The loop is created after the transport, because it
  /// needs its port; messages that arrive earlier are dropped.
  private static final class LateReceiver implements GossipTransport.Receiver {
    private @Nullable GossipLoop loop;

    @Override
    public void received(Address from, List<SwimMessage> packet) {
      if (loop != null) {
        loop.receive(from, packet);
      }
    }

    @Override
    public Optional<Bytes> answer(Address from, StreamMessage message) {
      return loop == null ? Optional.empty() : loop.answer(from, message);
    }
  }

  private static Address advertised(PoolConfig config, int port) {
    Address configured = config.advertise();
    if (configured == null) {
      if (config.bind().getAddress().isAnyLocalAddress()) {
        throw new IllegalArgumentException(
            "a member that listens on all addresses must advertise a specific one");
      }
      return Address.of(new InetSocketAddress(config.bind().getAddress(), port));
    }
    return configured.port() == 0 ? new Address(configured.ip(), port) : configured;
  }

  private boolean begin(LateReceiver receiver, RandomSource randomSource) {
    SnapshotRecord previous = snapshot == null ? SnapshotRecord.EMPTY : snapshot.previous();
    loop.step(new SerfInput.Restored(previous.time(), previous.eventTime(), previous.queryTime()));
    loop.step(new SerfInput.Started());
    receiver.loop = loop;
    Map<String, Address> known = new LinkedHashMap<>();
    if (!previous.left() || config.rejoinAfterLeave()) {
      known.putAll(previous.alive());
      known.remove(config.name());
      known.values().remove(address);
    }
    config
        .admission()
        .mayRejoin()
        .thenComposeAsync(permitted -> rejoin(permitted, known, randomSource), eventLoop)
        .thenAccept(rejoined::complete);
    return true;
  }

  private CompletableFuture<Boolean> rejoin(
      boolean permitted, Map<String, Address> known, RandomSource randomSource) {
    if (permitted) {
      return PoolJoin.rejoin(loop, known, randomSource);
    }
    loop.abandon(known);
    return CompletableFuture.completedFuture(false);
  }

  /// Exchanges state with a member in the background, ahead of the periodic exchange.
  public void exchangeState(Address with) {
    eventLoop.execute(() -> loop.exchangeInBackground(with));
  }

  /// Completes when the attempt to rejoin has ended: with true if a member from before the restart
  /// answered.
  public CompletableFuture<Boolean> rejoined() {
    return rejoined.copy();
  }

  /// The address that others use for this member.
  public Address address() {
    return address;
  }

  /// All known members, including this one.
  public List<Member> members() {
    return loop.members().all();
  }

  /// The member with this name; takes constant time.
  public Optional<Member> member(String name) {
    return loop.members().find(name);
  }

  /// The number of [#members]; takes constant time.
  public int memberCount() {
    return loop.members().size();
  }

  /// Joins a pool: exchanges state with each of the addresses.
  ///
  /// @param ignoreOld whether to ignore events and queries from before the exchange
  /// @return how many were reached; fails with an [IOException] if there is none
  public CompletableFuture<Integer> join(List<Address> addresses, boolean ignoreOld) {
    return onLoop(() -> PoolJoin.join(loop, addresses, ignoreOld)).thenCompose(joined -> joined);
  }

  /// Announces this member to a member of the pool that it has joined, and pings that one over TCP.
  /// Unlike [#join], the cost does not depend on the size of the pool.
  ///
  /// @return false if the address needs a join, because it may belong to another pool: no member
  ///   that is alive has it, that member does not answer, or this member has not joined yet
  public CompletableFuture<Boolean> introduceTo(Address other) {
    return members().stream()
        .filter(member -> member.status() == MemberStatus.ALIVE && member.address().equals(other))
        .findFirst()
        .map(member -> onLoop(() -> loop.introduceTo(member)).thenCompose(answered -> answered))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  /// Leaves the pool. Completes when that was broadcast; then the pool must be closed.
  public CompletableFuture<Void> leave() {
    eventLoop.execute(() -> loop.step(new SerfInput.Leave()));
    return loop.left().thenAccept(_ -> {});
  }

  /// Declares a failed member to have left, also one that only other members know.
  ///
  /// @param prune whether to remove it from the list at once
  public void forceLeave(String name, boolean prune) {
    eventLoop.execute(() -> loop.step(new SerfInput.ForceLeave(name, prune)));
  }

  /// Broadcasts a user event. Completes when it is queued, and reported to this member.
  ///
  /// @throws IllegalArgumentException if name and payload are longer than the limit
  public CompletableFuture<Void> fire(String name, Bytes payload, boolean coalesce) {
    Serf.requireEventFits(config.serf(), name, payload);
    return CompletableFuture.runAsync(
        () -> loop.step(new SerfInput.FireEvent(name, payload, coalesce)), eventLoop);
  }

  /// Sends a query to all members, or to those that the options select.
  ///
  /// @throws IllegalArgumentException if name and payload are longer than the limit
  public void query(String name, Bytes payload, QueryOptions options, QueryListener listener) {
    Serf.requireQueryFits(config.serf(), name, payload);
    eventLoop.execute(() -> loop.query(name, payload, options, listener));
  }

  /// Answers a query of another member. After the query's timeout this has no effect.
  public void answer(IncomingQuery query, Bytes payload) {
    eventLoop.execute(() -> loop.step(new SerfInput.Answer(query, payload)));
  }

  /// Replaces this member's tags, and broadcasts them.
  ///
  /// @throws IllegalArgumentException if the encoded tags are longer than the limit
  public void setTags(Map<String, String> tags) {
    TagCodec.encode(tags);
    Map<String, String> copy = HashTables.copyOf(tags);
    eventLoop.execute(() -> loop.step(new SerfInput.TagsChanged(copy)));
  }

  /// Sends this member's tags directly to every member. It costs a packet for each, so it is only
  /// for rare changes that cannot wait for gossip.
  public void announceSelf() {
    eventLoop.execute(() -> loop.step(new SerfInput.AnnounceSelf()));
  }

  /// Declares a member failed that is known to have stopped, and sends that directly to every
  /// member. If the member runs, it refutes that.
  public void announceFailed(String name) {
    eventLoop.execute(() -> loop.step(new SerfInput.AnnounceFailed(name)));
  }

  /// Pings a member over TCP, and returns the payload of its ack, which other members cannot forge.
  /// Fails with a [java.net.ConnectException] if nothing accepts connections at its address.
  public CompletableFuture<Bytes> ping(Member member) {
    return onLoop(() -> loop.ping(member.name(), member.address())).thenCompose(ack -> ack);
  }

  /// Sets the payload of this member's acks over TCP. Completes when it is in effect.
  public CompletableFuture<Void> setAckPayload(Bytes payload) {
    return CompletableFuture.runAsync(() -> loop.setAckPayload(payload), eventLoop);
  }

  /// Lists or changes the keyrings of all members.
  ///
  /// @param relays how many other members also relay each answer; 0 to 5
  public CompletableFuture<KeyOperation.Summary> keys(KeyOperation operation, int relays) {
    CompletableFuture<KeyOperation.Summary> result = new CompletableFuture<>();
    Map<String, KeyOperation.Reply> replies = new HashMap<>();
    int alive = (int) members().stream().filter(m -> m.status() == MemberStatus.ALIVE).count();
    QueryOptions options =
        new QueryOptions(List.of(), false, relays, QueryOptions.DEFAULT.timeout());
    QueryListener collector =
        new QueryListener() {
          @Override
          public void answered(String from, Bytes payload) {
            KeyOperation.reply(payload).ifPresent(reply -> replies.put(from, reply));
            if (replies.size() == alive) {
              ended();
            }
          }

          @Override
          public void ended() {
            result.complete(KeyOperation.Summary.of(alive, replies));
          }
        };
    query(operation.query(), operation.payload(), options, collector);
    return result;
  }

  /// The network coordinate of this member.
  public Coordinate coordinate() {
    return loop.coordinate();
  }

  /// The network coordinate that the member sent last.
  public CompletableFuture<Optional<Coordinate>> coordinateOf(String member) {
    return onLoop(() -> loop.serf().coordinates().of(member));
  }

  public SerfStats stats() {
    return loop.stats();
  }

  private <T> CompletableFuture<T> onLoop(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, eventLoop);
  }

  /// Stops at once. Without [#leave] the other members consider this one failed.
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    onLoop(
            () -> {
              loop.stop();
              transport.close();
              return true;
            })
        .exceptionally(_ -> false)
        .join();
    releaseLoop.run();
    if (snapshot != null) {
      snapshot.close();
    }
  }
}
