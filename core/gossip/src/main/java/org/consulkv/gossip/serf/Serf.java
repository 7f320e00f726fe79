package org.consulkv.gossip.serf;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.SerfInput.Answer;
import org.consulkv.gossip.serf.SerfInput.FireEvent;
import org.consulkv.gossip.serf.SerfInput.ForceLeave;
import org.consulkv.gossip.serf.SerfInput.JoinedPool;
import org.consulkv.gossip.serf.SerfInput.Leave;
import org.consulkv.gossip.serf.SerfInput.Received;
import org.consulkv.gossip.serf.SerfInput.Restored;
import org.consulkv.gossip.serf.SerfInput.StartQuery;
import org.consulkv.gossip.serf.SerfInput.Started;
import org.consulkv.gossip.serf.SerfInput.StateReceived;
import org.consulkv.gossip.serf.SerfInput.StreamAcked;
import org.consulkv.gossip.serf.SerfInput.StreamReceived;
import org.consulkv.gossip.serf.SerfInput.TagsChanged;
import org.consulkv.gossip.serf.SerfInput.TimePassed;
import org.consulkv.gossip.serf.SerfMessage.JoinIntent;
import org.consulkv.gossip.serf.SerfMessage.LeaveIntent;
import org.consulkv.gossip.serf.SerfMessage.UserEvent;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.Swim;
import org.consulkv.gossip.swim.Swim.Dependencies;
import org.consulkv.gossip.swim.SwimEffect;
import org.consulkv.gossip.swim.SwimInput;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.ports.RandomSource;

/// One member of a pool with everything that Serf adds to the membership protocol, as a step
/// function: input and time in, effects out. It reads no clock and does no IO.
///
/// Threading: confined to the gossip loop.
public final class Serf {
  /// How often the queue lengths are measured; metrics are aggregated as often.
  private static final Duration QUEUE_METRICS_INTERVAL = Duration.ofSeconds(10);

  private final SerfContext context;
  private final LamportClock clock = new LamportClock();
  private final Swim swim;
  private final Members members;
  private final UserEvents events;
  private final Queries queries;
  private final InternalQueries internal;
  private final CoordinateStore coordinates;
  private final MessageDispatcher dispatcher;
  private final GracefulLeave gracefulLeave;
  private final NameConflict nameConflict;
  private long snapshotTime;

  /// @param self how this member describes itself to others; its meta data are the encoded tags
  /// @param dependencies of the membership protocol; their delegate is replaced by this object's
  ///   own
  public Serf(
      SerfConfig config,
      Node self,
      Keyring keyring,
      Dependencies dependencies,
      RandomSource randomSource) {
    context =
        new SerfContext(config, self.name(), self.address(), dependencies.metrics(), randomSource);
    coordinates = new CoordinateStore(dependencies.metrics(), randomSource);
    Dependencies ofSwim =
        new Dependencies(
            new SerfBroadcasts(context, coordinates),
            dependencies.encodedSize(),
            dependencies.admission(),
            dependencies.ids(),
            dependencies.maxMembers(),
            dependencies.metrics());
    swim = new Swim(config.swim(), self, ofSwim, randomSource);
    members = new Members(context, clock, dependencies.maxMembers(), coordinates::forget);
    events = new UserEvents(context);
    queries = new Queries(context, swim::randomOthers);
    queries.setTags(TagCodec.decode(self.meta()));
    internal = new InternalQueries(context, members::find, keyring);
    dispatcher = new MessageDispatcher(context, clock, members, events, queries, internal);
    gracefulLeave = new GracefulLeave(context, new LeaveSteps());
    nameConflict = new NameConflict(context, internal);
  }

  /// Executes one step.
  ///
  /// @param nowNanos monotonic time in nanoseconds; never less than in the previous call
  public List<SerfEffect> on(SerfInput input, long nowNanos) {
    context.setNow(nowNanos);
    switch (input) {
      case Started _ -> start();
      case TimePassed _ -> {
        context.timers.runDue(nowNanos);
        stepSwim(new SwimInput.TimePassed());
      }
      case Received(var from, var messages) -> stepSwim(new SwimInput.Received(from, messages));
      case StreamAcked(var sequence) -> stepSwim(new SwimInput.StreamAcked(sequence));
      case StreamReceived(_, var payload) -> dispatcher.receive(payload);
      case StateReceived(var nodes, var delegateState, var ignoreOld) -> {
        nameConflict.stateReceived(nodes);
        stepSwim(new SwimInput.StateReceived(nodes));
        dispatcher.merge(delegateState, ignoreOld);
      }
      case JoinedPool _ -> {
        dispatcher.originate(new JoinIntent(clock.time(), context.self));
        nameConflict.joined();
      }
      case TagsChanged(var tags) -> updateTags(tags);
      case SerfInput.AnnounceSelf _ -> stepSwim(new SwimInput.AnnounceSelf());
      case SerfInput.AnnounceFailed(var name) -> stepSwim(new SwimInput.AnnounceFailed(name));
      case SerfInput.ForgetOthers _ -> {
        stepSwim(new SwimInput.ForgetOthers());
        members.reapAll();
      }
      case FireEvent(var name, var payload, var coalesce) ->
          dispatcher.originate(new UserEvent(events.time(), name, payload, coalesce));
      case StartQuery(var handle, var name, var payload, var options) ->
          startQuery(name, payload, options, new Queries.ReportingListener(context, handle));
      case Answer(var query, var payload) -> queries.answer(query, payload);
      case SerfInput.FiltersMatched result -> queries.matched(result);
      case Leave _ -> gracefulLeave.start();
      case ForceLeave(var name, var prune) ->
          dispatcher.originate(new LeaveIntent(clock.time(), name, prune));
      case Restored(var time, var eventTime, var queryTime) -> {
        clock.witness(time);
        events.witness(eventTime, true);
        queries.witness(queryTime, true);
      }
    }
    swim.resumeGossip(nowNanos);
    snapshotTime();
    return context.takeEffects();
  }

  /// The time at which the next [TimePassed] is needed, in nanoseconds.
  public long wakeAtNanos() {
    return Math.min(swim.wakeAtNanos(), context.timers.nextNanos());
  }

  /// A copy of the list. [SerfEffect.MemberChanged] and [PoolEvent.Reaped] report its changes.
  public List<Member> members() {
    return members.all();
  }

  /// Whether the limit of members is reached.
  public boolean isFull() {
    return swim.isFull();
  }

  /// The state of one member in the membership protocol.
  public Optional<NodeRecord> findRecord(String name) {
    return swim.find(name);
  }

  /// The member that has this node's id and another name, unless it is gone.
  public Optional<NodeRecord> findOtherWithId(Node node) {
    return swim.findOtherWithId(node);
  }

  public Optional<Member> find(String name) {
    return members.find(name);
  }

  /// The network coordinates of this member and of others.
  public CoordinateStore coordinates() {
    return coordinates;
  }

  /// Statistics for operators.
  public SerfStats stats() {
    return new SerfStats(
        swim.healthScore(),
        clock.time(),
        events.time(),
        queries.time(),
        context.intents.size() + swim.queuedUpdates(),
        context.events.size(),
        context.queries.size(),
        coordinates.resets());
  }

  /// The membership protocol's part of a state exchange.
  public List<NodeRecord> state() {
    return swim.state();
  }

  /// Serf's own part of a state exchange.
  public Bytes delegateState() {
    return SerfCodec.encode(
        new SerfMessage.State(
            clock.time(),
            members.statusTimes(),
            members.left(),
            events.time(),
            events.recent(),
            queries.time()));
  }

  /// @throws IllegalArgumentException if a user event is longer than the limit
  public static void requireEventFits(SerfConfig config, String name, Bytes payload) {
    int size = Bytes.utf8(name).length() + payload.length();
    if (size > config.eventLimitBytes()) {
      throw new IllegalArgumentException(
          "user event exceeds configured limit of "
              + config.eventLimitBytes()
              + " bytes before encoding");
    }
  }

  /// @throws IllegalArgumentException if a query is longer than the limit
  public static void requireQueryFits(SerfConfig config, String name, Bytes payload) {
    if (Bytes.utf8(name).length() + payload.length() > config.queryLimitBytes()) {
      throw new IllegalArgumentException(
          "query exceeds limit of " + config.queryLimitBytes() + " bytes");
    }
  }

  private void start() {
    stepSwim(new SwimInput.Started());
    every(context.config.reapInterval().toNanos(), members::reap);
    every(context.config.reconnectInterval().toNanos(), this::reconnect);
    every(QUEUE_METRICS_INTERVAL.toNanos(), this::measureQueues);
  }

  /// The first run is at a random time within the interval, so that members that start together do
  /// not act together.
  private void every(long intervalNanos, Runnable action) {
    repeat(1 + context.randomSource.below(intervalNanos), intervalNanos, action);
  }

  private void repeat(long delayNanos, long intervalNanos, Runnable action) {
    context.timers.schedule(
        context.nowNanos() + delayNanos,
        () -> {
          repeat(intervalNanos, intervalNanos, action);
          action.run();
        });
  }

  private void measureQueues() {
    SwimMetrics metrics = context.metrics;
    metrics.size(SwimMetrics.GaugeName.BROADCASTS, swim.queuedUpdates());
    metrics.size(SwimMetrics.GaugeName.INTENTS, context.intents.size());
    metrics.size(SwimMetrics.GaugeName.EVENTS, context.events.size());
    metrics.size(SwimMetrics.GaugeName.QUERIES, context.queries.size());
  }

  /// Exchanges state with a failed member, in case it is alive again.
  private void reconnect() {
    members
        .chooseReconnect()
        .ifPresent(member -> context.emit(new SerfEffect.ExchangeState(member.address())));
  }

  private void stepSwim(SwimInput input) {
    swim.on(input, context.nowNanos()).forEach(this::handleEffect);
  }

  private void handleEffect(SwimEffect effect) {
    switch (effect) {
      case SwimEffect.SendPacket(var to, var checksum, var messages) ->
          context.emit(new SerfEffect.SendPacket(to, checksum, messages));
      case SwimEffect.StreamPing(var to, var ping, var limit) ->
          context.emit(new SerfEffect.StreamPing(to, ping, limit));
      case SwimEffect.GossipRound _ -> context.emit(new SerfEffect.GossipRound());
      case SwimEffect.ExchangeState(var with) ->
          context.emit(new SerfEffect.ExchangeState(with.address()));
      case SwimEffect.Joined(var node) -> members.joined(node);
      case SwimEffect.Updated(var node) -> members.updated(node);
      case SwimEffect.MemberGone(var node, var left) -> members.gone(node, left);
      case SwimEffect.LeaveBroadcast _ -> gracefulLeave.leftBroadcast();
      case SwimEffect.Conflict(var known, var other) -> {
        context.emit(new SerfEffect.Conflict(known, other));
        if (other.name().equals(context.self)) {
          nameConflict.resolve(
              other.address(),
              listener ->
                  startQuery(
                      InternalQueries.CONFLICT,
                      Bytes.utf8(context.self),
                      QueryOptions.DEFAULT,
                      listener));
        }
      }
      case SwimEffect.RoundTrip(var node, var time, var payload) ->
          coordinates.update(node.name(), time, payload);
      case SwimEffect.UserReceived(_, var payload) -> dispatcher.receive(payload);
    }
  }

  private void startQuery(
      String name, Bytes payload, QueryOptions options, QueryListener listener) {
    dispatcher.originate(queries.start(name, payload, options, swim.size(), listener));
  }

  private void updateTags(Map<String, String> tags) {
    queries.setTags(tags);
    stepSwim(new SwimInput.MetaChanged(TagCodec.encode(tags)));
  }

  private void snapshotTime() {
    if (clock.time() - 1 > snapshotTime) {
      snapshotTime = clock.time() - 1;
      context.appendToSnapshot("clock: " + snapshotTime);
    }
  }

  private final class LeaveSteps implements GracefulLeave.Steps {
    @Override
    public boolean hasOthers() {
      return swim.hasOthers();
    }

    @Override
    public LeaveIntent createIntent() {
      return new LeaveIntent(clock.time(), context.self, false);
    }

    @Override
    public void applyIntent(LeaveIntent intent) {
      dispatcher.setLeaving();
      context.appendToSnapshot(SnapshotRecord.LEAVE);
      members.receive(intent, true);
    }

    @Override
    public void broadcastLeft() {
      stepSwim(new SwimInput.Leave());
    }

    @Override
    public void finish() {
      context.emit(new SerfEffect.LeftPool());
    }
  }
}
