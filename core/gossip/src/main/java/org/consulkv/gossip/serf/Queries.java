package org.consulkv.gossip.serf;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.PoolEvent.IncomingQuery;
import org.consulkv.gossip.serf.SerfMessage.Query;
import org.consulkv.gossip.serf.SerfMessage.QueryResponse;
import org.consulkv.gossip.serf.SerfMessage.Relay;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.swim.SwimMetrics;
import org.jspecify.annotations.Nullable;

/// Queries: those of other members, which are reported and answered, and those of this member,
/// whose answers are collected until the timeout.
///
/// Threading: confined to the gossip loop.
final class Queries {
  /// Limits the queries that wait for this member's answer.
  private static final int MAX_QUERIES = 1024;

  /// Limits the queries that wait for their regular expressions, and the filters of each.
  private static final int MAX_MATCHING = 16;

  /// Limits the ids that are remembered for each time.
  private static final int MAX_PER_TIME = 64;

  /// How many more responses a query accepts than the pool had members at its start.
  private static final int SPARE_RESPONSES = 1024;

  private final SerfContext context;
  private final LamportClock clock = new LamportClock();
  private final Map<Long, Query> unanswered = new HashMap<>();
  private final Map<Key, OwnQuery> own = new HashMap<>();

  /// The queries that were already received, by time; a ring that keeps the latest.
  private final @Nullable Slot[] recent;

  private final IntFunction<List<Node>> randomOthers;
  private Map<String, String> tags = Map.of();
  private long minTime;
  private long lastHandle;
  private final Map<Long, Runnable> matching = new HashMap<>();

  /// @param randomOthers returns up to the given number of members, through which answers are
  ///   relayed
  Queries(SerfContext context, IntFunction<List<Node>> randomOthers) {
    this.context = context;
    this.randomOthers = randomOthers;
    recent = new Slot[context.config.buffer()];
  }

  private record Key(long time, long id) {}

  /// The ids of the queries with the same time.
  private record Slot(long time, Set<Long> ids) {}

  /// A query of this member.
  ///
  /// @param acked names of the members that acked it; each is reported once
  /// @param answered names of the members that answered it; each is reported once
  private record OwnQuery(
      QueryListener listener, Set<String> acked, Set<String> answered, int maxResponses) {}

  long time() {
    return clock.time();
  }

  /// Advances the clock beyond the time of a query of which another member knows.
  ///
  /// @param ignore whether to ignore this query and earlier ones
  void witness(long time, boolean ignore) {
    if (clock.witness(time) && ignore) {
      minTime = Math.max(minTime, time + 1);
    }
  }

  void setTags(Map<String, String> newTags) {
    tags = newTags;
  }

  /// @param internal answers the queries of Serf itself
  /// @return whether the query is new, and must be broadcast
  boolean receive(Query query, Function<Query, InternalQueries.Result> internal) {
    if (!clock.witness(query.time()) || !isNew(query)) {
      return false;
    }
    var filters = new SerfEffect.MatchFilters(++lastHandle, query.filters(), context.self, tags);
    if (query.filters().stream().noneMatch(QueryFilter.Tagged.class::isInstance)) {
      if (filters.evaluate().admitted()) {
        accept(query, internal);
      }
    } else if (matching.size() < MAX_MATCHING && query.filters().size() <= MAX_MATCHING) {
      matching.put(filters.handle(), () -> accept(query, internal));
      context.emit(filters);
    }
    return !query.has(Query.NO_BROADCAST);
  }

  void matched(SerfInput.FiltersMatched result) {
    Runnable accept = matching.remove(result.handle());
    if (accept != null && result.admitted()) {
      accept.run();
    }
  }

  private void accept(Query query, Function<Query, InternalQueries.Result> internal) {
    if (query.has(Query.ACK)) {
      send(query, new QueryResponse(query.time(), query.id(), context.self, true, Bytes.EMPTY));
    }
    switch (internal.apply(query)) {
      case InternalQueries.Answer(var payload) -> answer(query, payload);
      case InternalQueries.NoAnswer() -> {}
      case InternalQueries.NotInternal() -> report(query);
    }
  }

  private boolean isNew(Query query) {
    long time = query.time();
    if (time < minTime || clock.time() - time > recent.length) {
      return false;
    }
    int at = (int) (time % recent.length);
    Slot slot = recent[at];
    if (slot == null || slot.time() != time) {
      slot = new Slot(time, new HashSet<>());
      recent[at] = slot;
    }
    if (slot.ids().size() < MAX_PER_TIME && slot.ids().add(query.id())) {
      context.metrics.count(SwimMetrics.CounterName.QUERIES, 1);
      context.appendToSnapshot("query-clock: " + time);
      return true;
    }
    return false;
  }

  private void report(Query query) {
    if (unanswered.size() >= MAX_QUERIES) {
      return;
    }
    long endNanos = context.nowNanos() + query.timeout().toNanos();
    long handle = ++lastHandle;
    unanswered.put(handle, query);
    context.timers.schedule(endNanos, () -> unanswered.remove(handle));
    context.publish(
        new PoolEvent.QueryReceived(
            new IncomingQuery(
                handle, query.id(), query.name(), query.payload(), query.from(), endNanos)));
  }

  /// Answers a query that was reported. After the query's timeout this has no effect.
  void answer(IncomingQuery incoming, Bytes payload) {
    Query query = unanswered.remove(incoming.handle());
    if (query != null) {
      answer(query, payload);
    }
  }

  private void answer(Query query, Bytes payload) {
    send(query, new QueryResponse(query.time(), query.id(), context.self, false, payload));
  }

  private void send(Query query, QueryResponse response) {
    Bytes encoded = SerfCodec.encode(response);
    if (encoded.length() > context.config.responseLimitBytes()) {
      return;
    }
    if (query.origin().equals(context.address)) {
      receive(response);
    } else {
      sendPacket(query.origin(), encoded);
    }
    if (query.relays() > 0) {
      Bytes relay = SerfCodec.encode(new Relay(query.origin(), query.from(), encoded));
      for (Node node : randomOthers.apply(Math.min(query.relays(), QueryOptions.MAX_RELAYS))) {
        sendPacket(node.address(), relay);
      }
    }
  }

  private void sendPacket(Address to, Bytes payload) {
    context.emit(new SerfEffect.SendPacket(to, false, List.of(new SwimMessage.User(payload))));
  }

  /// Creates a query of this member, and collects its answers.
  ///
  /// @param members the size of the pool, which determines the default timeout
  /// @return the query, which the caller has to broadcast
  Query start(
      String name, Bytes payload, QueryOptions options, int members, QueryListener listener) {
    Duration timeout =
        options.timeout().isZero() ? context.config.queryTimeout(members) : options.timeout();
    int flags = options.ack() ? Query.ACK : 0;
    long id = context.randomSource.below(1L << 32);
    Query query =
        new Query(
            clock.time(),
            id,
            context.address,
            context.self,
            options.filters(),
            flags,
            options.relays(),
            timeout,
            name,
            payload);
    Key key = new Key(query.time(), id);
    own.put(
        key, new OwnQuery(listener, new HashSet<>(), new HashSet<>(), members + SPARE_RESPONSES));
    context.timers.schedule(
        context.nowNanos() + timeout.toNanos(),
        () -> {
          own.remove(key);
          listener.ended();
        });
    return query;
  }

  void receive(QueryResponse response) {
    OwnQuery query = own.get(new Key(response.time(), response.id()));
    if (query == null
        || (response.ack() ? query.acked() : query.answered()).size() >= query.maxResponses()) {
      return;
    }
    if (response.ack()) {
      if (query.acked().add(response.from())) {
        query.listener().acked(response.from());
      }
    } else if (query.answered().add(response.from())) {
      query.listener().answered(response.from(), response.payload());
    }
  }

  /// Reports the answers to a query that the agent started.
  record ReportingListener(SerfContext context, long handle) implements QueryListener {
    @Override
    public void acked(String from) {
      context.emit(new SerfEffect.Acked(handle, from));
    }

    @Override
    public void answered(String from, Bytes payload) {
      context.emit(new SerfEffect.Answered(handle, from, payload));
    }

    @Override
    public void ended() {
      context.emit(new SerfEffect.QueryEnded(handle));
    }
  }
}
