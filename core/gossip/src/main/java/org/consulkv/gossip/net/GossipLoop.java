package org.consulkv.gossip.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.time.Durations;
import org.consulkv.gossip.coordinate.Coordinate;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.serf.QueryListener;
import org.consulkv.gossip.serf.QueryOptions;
import org.consulkv.gossip.serf.Serf;
import org.consulkv.gossip.serf.SerfEffect;
import org.consulkv.gossip.serf.SerfInput;
import org.consulkv.gossip.serf.SerfStats;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.gossip.wire.StreamMessage;
import org.consulkv.gossip.wire.StreamMessage.Probe;
import org.consulkv.gossip.wire.StreamMessage.ProbeAnswer;
import org.consulkv.gossip.wire.StreamMessage.Refused;
import org.consulkv.gossip.wire.StreamMessage.State;
import org.consulkv.gossip.wire.StreamMessage.UserMessage;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The driver of a [Serf]: passes it messages from the sockets and the time, and executes its
/// effects.
///
/// Threading: confined to the event loop, except for [#members], [#coordinate] and [#stats], which
/// may be read by any thread.
@SuppressWarnings("FutureReturnValueIgnored") // Failures of state exchanges are handled there.
final class GossipLoop {
  private static final Executor MATCHER = WorkerThreads.of("gossip-filters", 1);
  private static final Logger LOG = LoggerFactory.getLogger(GossipLoop.class);

  /// The minimum time between two errors in the log about conflicts.
  private static final int LOG_INTERVAL_SECONDS = 10;

  private final EventLoop loop;
  private final Serf serf;
  private final String name;
  private final JoinCheck joinCheck;
  private final PoolConfig.MemberAdmission admission;
  private final Duration pingTimeout;
  private final Duration streamTimeout;
  private final Clock clock;
  private final MessageCodec codec;
  private final PoolListener listener;
  private final SwimMetrics metrics;
  private final @Nullable SnapshotFile snapshot;
  private final Map<Long, QueryListener> queries = new HashMap<>();
  private final CompletableFuture<Boolean> left = new CompletableFuture<>();
  private final PublishedMembers members = new PublishedMembers();
  private final RecentAnswer recentAnswer = new RecentAnswer();

  /// The members of the pool that this member has moved away from. They get no answer, so that they
  /// notice its absence, and their gossip does not reach the new pool.
  private final Set<Address> abandoned = new HashSet<>();

  private @Nullable GossipTransport transport;
  private @Nullable ScheduledFuture<?> wake;
  private long wakeAtNanos = Long.MAX_VALUE;
  private Bytes ackPayload = Bytes.EMPTY;
  private long lastHandle;
  private boolean stopped;
  private boolean hasJoined;
  private boolean loggedConflict;
  private boolean loggedFull;
  private volatile Coordinate coordinate = Coordinate.ORIGIN;
  private volatile SerfStats stats = SerfStats.NONE;

  GossipLoop(
      EventLoop loop,
      Serf serf,
      PoolConfig config,
      Clock clock,
      MessageCodec codec,
      PoolListener listener,
      @Nullable SnapshotFile snapshot) {
    this.loop = loop;
    this.serf = serf;
    name = config.name();
    admission = config.admission();
    joinCheck = new JoinCheck(serf, config.admission(), this::answers);
    pingTimeout = Durations.multiply(config.serf().swim().probeTimeout(), 2);
    streamTimeout = config.streamTimeout();
    this.clock = clock;
    this.codec = codec;
    this.listener = listener;
    metrics = listener.metrics();
    this.snapshot = snapshot;
  }

  /// Must be called before the first step.
  void connect(GossipTransport bound) {
    transport = bound;
  }

  private GossipTransport transport() {
    return Objects.requireNonNull(transport, "not connected");
  }

  Serf serf() {
    return serf;
  }

  PublishedMembers members() {
    return members;
  }

  Coordinate coordinate() {
    return coordinate;
  }

  SerfStats stats() {
    return stats;
  }

  /// Completes when this member has left the pool.
  CompletableFuture<Boolean> left() {
    return left;
  }

  void step(SerfInput input) {
    try {
      long startNanos = clock.nanos();
      List<SerfEffect> effects = serf.on(input, startNanos);
      publish(effects);
      recentAnswer.expire(startNanos);
      effects.forEach(this::perform);
      if (effects.stream().anyMatch(SerfEffect.GossipRound.class::isInstance)) {
        metrics.duration(SwimMetrics.TimerName.GOSSIP, clock.nanos() - startNanos);
      }
    } catch (RuntimeException e) {
      LOG.error("memberlist: failed to process a gossip event; this is a bug", e);
    } catch (Error e) {
      // A broken invariant must stop the agent; Netty would only log it.
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      throw e;
    }
    schedule();
  }

  /// Publishes the new state before listeners are called, because they may read it.
  private void publish(List<SerfEffect> effects) {
    coordinate = serf.coordinates().own();
    stats = serf.stats();
    members.update(effects);
    if (!loggedFull && serf.isFull()) {
      loggedFull = true;
      LOG.atError()
          .addKeyValue("members", members.size())
          .log("memberlist: too many members, ignoring further ones; increase the heap (-Xmx)");
    }
  }

  private void schedule() {
    long next = serf.wakeAtNanos();
    // Also for a later time: an ack cancels the timeout of its ping.
    if (next == wakeAtNanos || stopped || loop.isShuttingDown()) {
      return;
    }
    if (wake != null) {
      wake.cancel(false);
    }
    wakeAtNanos = next;
    long delay = Math.max(0, next - clock.nanos());
    wake = loop.schedule(this::wake, delay, TimeUnit.NANOSECONDS);
  }

  private void wake() {
    wakeAtNanos = Long.MAX_VALUE;
    wake = null;
    step(new SerfInput.TimePassed());
  }

  void stop() {
    stopped = true;
    if (wake != null) {
      wake.cancel(false);
    }
  }

  private void perform(SerfEffect effect) {
    switch (effect) {
      case SerfEffect.SendPacket(var to, var checksum, var messages) ->
          transport().send(to, checksum, messages);
      case SerfEffect.GossipRound _ -> {} // Measured in `step`.
      case SerfEffect.MemberChanged _ -> {} // Applied in `publish`.
      case SerfEffect.StreamPing(var to, var ping, var limit) ->
          AsyncErrors.whenDone(
              transport().exchange(to, new Probe(ping), limit),
              (answer, failure) -> {
                if (failure == null) {
                  streamAcked(ping, answer);
                }
              });
      case SerfEffect.ExchangeState(var with) -> exchangeInBackground(with);
      case SerfEffect.EventOccurred(var event) -> onPoolEvent(event);
      case SerfEffect.Acked(var handle, var from) -> query(handle).ifPresent(q -> q.acked(from));
      case SerfEffect.Answered(var handle, var from, var payload) ->
          query(handle).ifPresent(q -> q.answered(from, payload));
      case SerfEffect.QueryEnded(var handle) ->
          Optional.ofNullable(queries.remove(handle)).ifPresent(QueryListener::ended);
      case SerfEffect.MatchFilters filters -> match(filters);
      case SerfEffect.KeysChanged(var keyring) -> {
        codec.setKeyring(keyring);
        recentAnswer.clear();
        listener.keysChanged(keyring);
      }
      case SerfEffect.AppendToSnapshot(var line) -> {
        if (snapshot != null) {
          snapshot.add(line);
        }
      }
      case SerfEffect.LeftPool _ -> left.complete(true);
      case SerfEffect.Conflict(var known, var other) -> logConflict(known, other);
    }
  }

  void exchangeInBackground(Address with) {
    exchangeState(with, false, false)
        .exceptionally(e -> {
          LOG.atDebug()
              .addKeyValue("address", with)
              .addKeyValue("error", reason(e))
              .log("memberlist: push/pull failed");
          return null;
        });
  }

  /// Handles a UDP packet.
  void receive(Address from, List<SwimMessage> messages) {
    if (!abandoned.contains(from)) {
      step(new SerfInput.Received(from, messages));
    }
  }

  /// Stops answering those of the members from before a restart that are not in the present pool.
  void abandon(Map<String, Address> former) {
    Set<Address> present =
        serf.state().stream().map(it -> it.node().address()).collect(Collectors.toSet());
    former.forEach((member, address) -> {
      if (!present.contains(address)) {
        abandoned.add(address);
      }
      if (snapshot != null && serf.find(member).isEmpty()) {
        snapshot.add("not-alive: " + member);
      }
    });
  }

  private void logConflict(Node known, Node other) {
    if (!loggedConflict) {
      loggedConflict = true;
      loop.schedule(() -> loggedConflict = false, LOG_INTERVAL_SECONDS, TimeUnit.SECONDS);
      LOG.atError()
          .addKeyValue("node", other.name())
          .addKeyValue("address", other.address())
          .addKeyValue("known_node", known.name())
          .addKeyValue("known_address", known.address())
          .log(
              known.name().equals(other.name())
                  ? "memberlist: ignoring a member with the node name of another one"
                  : "memberlist: ignoring a member with the node ID of another one");
    }
  }

  /// Pings a member over TCP.
  private CompletableFuture<Boolean> answers(Node node) {
    if (node.name().equals(name)) {
      return CompletableFuture.completedFuture(true);
    }
    return ping(node.name(), node.address()).handle((_, failure) -> failure == null);
  }

  /// As [GossipPool#ping].
  CompletableFuture<Bytes> ping(String member, Address address) {
    return transport()
        .exchange(address, new Probe(new SwimMessage.Ping(0, member, null, name)), pingTimeout)
        .thenCompose(answer ->
            answer instanceof ProbeAnswer(var ack)
                ? CompletableFuture.completedFuture(ack.payload())
                : CompletableFuture.failedFuture(new IOException("the answer is no ack")));
  }

  /// Records that this member has exchanged state with a pool at its own request.
  void joined() {
    hasJoined = true;
    step(new SerfInput.JoinedPool());
  }

  /// As [GossipPool#introduceTo].
  CompletableFuture<Boolean> introduceTo(Member member) {
    if (!hasJoined) {
      return CompletableFuture.completedFuture(false);
    }
    NodeRecord self = serf.findRecord(name).orElseThrow();
    transport()
        .send(
            member.address(),
            false,
            List.of(new SwimMessage.Alive(self.incarnation(), self.node())));
    // The timeout is that of a join: a short one would add joins just when the member is busy.
    return transport()
        .exchange(
            member.address(),
            new Probe(new SwimMessage.Ping(0, member.name(), null, name)),
            streamTimeout)
        .handle((answer, _) -> answer instanceof ProbeAnswer);
  }

  void setAckPayload(Bytes payload) {
    ackPayload = payload;
  }

  private Optional<QueryListener> query(long handle) {
    return Optional.ofNullable(queries.get(handle));
  }

  private void onPoolEvent(PoolEvent event) {
    if (event instanceof PoolEvent.NameLost) {
      LOG.atError()
          .addKeyValue("node", name)
          .log(
              "serf: another member has the same node name, and the majority of members knows that"
                  + " one; configure a unique node_name");
    }
    if (event instanceof PoolEvent.Joined(var member)) {
      abandoned.remove(member.address());
    }
    listener.onPoolEvent(event);
  }

  private void streamAcked(SwimMessage.Ping ping, StreamMessage answer) {
    if (answer instanceof ProbeAnswer(var ack) && ack.sequence() == ping.sequence()) {
      step(new SerfInput.StreamAcked(ping.sequence()));
    }
  }

  /// Exchanges the full state with a member. The future fails if the member cannot be reached, or
  /// if either side rejects the other's state.
  ///
  /// @param join whether this member asks to join the other's pool
  /// @param ignoreOld whether to ignore events and queries from before the exchange
  CompletableFuture<Void> exchangeState(Address with, boolean join, boolean ignoreOld) {

    metrics.count(SwimMetrics.CounterName.TCP_CONNECT, 1);
    long startNanos = clock.nanos();
    return transport()
        .exchange(with, state(join), streamTimeout)
        .thenCompose(answer -> {
          metrics.duration(SwimMetrics.TimerName.PUSH_PULL, clock.nanos() - startNanos);
          return switch (answer) {
            case State other -> merge(other, with, join, ignoreOld);
            case Refused(var reason) -> throw new IllegalStateException(reason);
            default -> throw new IllegalStateException("unexpected type of answer");
          };
        });
  }

  /// Merges the state of another member. The future fails with the reason if it is refused.
  ///
  /// @param contacted null if the other member has started the exchange
  private CompletableFuture<Void> merge(
      State other, @Nullable Address contacted, boolean join, boolean ignoreOld) {
    return joinCheck
        .refusalReason(other.nodes(), join)
        .thenCompose(refusal ->
            refusal.isPresent()
                ? CompletableFuture.completedFuture(new StateOffer.Refuse(refusal.get()))
                : admission.review(offer(other, contacted)))
        .thenAccept(verdict -> {
          switch (verdict) {
            case StateOffer.Refuse(var reason) -> throw new IllegalStateException(reason);
            case StateOffer.Move _ -> forgetOthers();
            case StateOffer.Merge _ -> {}
          }
          boolean skipsOld = ignoreOld || verdict instanceof StateOffer.Move;
          step(new SerfInput.StateReceived(other.nodes(), other.delegateState(), skipsOld));
        });
  }

  private StateOffer offer(State other, @Nullable Address contacted) {
    return new StateOffer(
        JoinCheck.alive(other.nodes()),
        contacted,
        contacted == null
            && other.join()
            && other.nodes().stream().noneMatch(it -> it.node().name().equals(name)),
        joinCheck::isKnown,
        (member, address) -> ping(member, address).handle((_, failure) -> failure == null));
  }

  private void forgetOthers() {
    abandoned.clear();
    serf.members().stream()
        .filter(member -> !member.name().equals(name))
        .forEach(member -> abandoned.add(member.address()));
    recentAnswer.clear();
    step(new SerfInput.ForgetOthers());
  }

  /// The message of the failure that made a future fail.
  static String reason(Throwable failure) {
    Throwable cause = failure.getCause();
    return String.valueOf((cause == null ? failure : cause).getMessage());
  }

  private State state(boolean join) {
    return new State(join, serf.state(), serf.delegateState());
  }

  private Bytes encodedState() {
    Optional<Bytes> recent = recentAnswer.get(clock.nanos());
    if (recent.isPresent()) {
      metrics.count(SwimMetrics.CounterName.TCP_SENT, recent.get().length());
      return recent.get();
    }
    State state = state(false);
    Bytes encoded = codec.encodeStream(state);
    recentAnswer.remember(encoded, state.nodes().size(), clock.nanos());
    return encoded;
  }

  /// Handles a message that arrived over TCP, and returns the encoded answer.
  Optional<Bytes> answer(Address from, StreamMessage message) {
    metrics.count(SwimMetrics.CounterName.TCP_ACCEPT, 1);
    return switch (message) {
      case State other -> {
        if (other.join() && joinCheck.hasRival(other.nodes())) {
          // A new member yields only to a rival that is in the first answer that it gets.
          recentAnswer.clear();
        }
        Bytes own = encodedState();
        // The other member rejects this one's state for the same reason, and reports it to its
        // operator.
        merge(other, null, other.join(), false)
            .exceptionally(e -> {
              LOG.atWarn()
                  .addKeyValue("error", reason(e))
                  .addKeyValue("address", from)
                  .log("memberlist: failed push/pull merge");
              return null;
            });
        yield Optional.of(own);
      }
      case Probe(var ping) when abandoned.contains(ping.source()) -> Optional.empty();
      case Probe(var ping) ->
          ping.node().isEmpty() || ping.node().equals(name)
              ? Optional.of(
                  codec.encodeStream(
                      new ProbeAnswer(new SwimMessage.Ack(ping.sequence(), ackPayload))))
              : Optional.empty();
      case UserMessage(var payload) -> {
        step(new SerfInput.StreamReceived(from, payload));
        yield Optional.empty();
      }
      case ProbeAnswer _, Refused _ -> Optional.empty();
    };
  }

  void query(String query, Bytes payload, QueryOptions options, QueryListener listener) {
    long handle = ++lastHandle;
    queries.put(handle, listener);
    step(new SerfInput.StartQuery(handle, query, payload, options));
  }

  private void match(SerfEffect.MatchFilters filters) {
    AsyncErrors.report(
        CompletableFuture.supplyAsync(filters::evaluate, MATCHER)
            .exceptionally(failure -> {
              LOG.atError().setCause(failure).log("failed to evaluate the filters of a query");
              return new SerfInput.FiltersMatched(filters.handle(), false);
            })
            .thenAcceptAsync(this::step, loop));
  }
}
