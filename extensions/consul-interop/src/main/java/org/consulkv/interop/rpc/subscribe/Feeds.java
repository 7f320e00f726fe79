package org.consulkv.interop.rpc.subscribe;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.subscribe.SubscribeRequest.Query;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcMethods.RpcHandler;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;
import org.consulkv.server.engine.view.Position;
import org.jspecify.annotations.Nullable;

/// Follows the changes of a service once for all subscribers with the same query and token.
///
/// A subscriber begins with the answer to a read that was sent after it had joined. So it never
/// gets an older state than a read of its own would return, and its token is checked again.
///
/// Threading: thread-safe; the feeds are confined to one worker thread.
final class Feeds {
  /// The gateway ends a wait when permissions change. This limits the delay if they do so between
  /// two reads.
  private static final Duration WAIT = Duration.ofMinutes(2);

  /// The reads that the gateway works on at a time, ahead of the calls of all agents. One that
  /// waits for a change does not count.
  private static final int MAX_RUNNING = 32;

  private static final GrpcStatus NO_ROOM =
      new GrpcStatus(
          GrpcStatus.RESOURCE_EXHAUSTED, "the instances of subscriptions use too much memory");

  /// Receives the results of a query. Its methods must not block.
  interface Subscriber {
    RpcPeer peer();

    CallerId caller();

    /// Reports the current instances. If they have changed, so has the index, upwards.
    void update(View view);

    /// Reports that no updates follow.
    void end(GrpcStatus status);
  }

  private final Executor worker = WorkerThreads.of("subscriptions", 1);
  private final Map<Query, Feed> feeds = new HashMap<>();

  /// The feeds that wait to start a read, served round robin by caller. `Turns` would not do: a
  /// feed must leave the queue with its last subscriber.
  private final SequencedMap<CallerId, SequencedSet<Feed>> queued = new LinkedHashMap<>();

  private final Views views = new Views();
  private final RpcHandler source;
  private final Account memory;

  /// The latest views of all feeds. Each counts once, for the caller that has had it first.
  private final Map<View, Keepers> kept = new HashMap<>();

  private int running;

  /// @param memory counts the views that feeds keep
  Feeds(RpcHandler source, Account memory) {
    this.memory = memory;
    this.source = source;
  }

  void join(Query query, Subscriber subscriber) {
    worker.execute(() ->
        feeds.computeIfAbsent(query, _ -> new Feed(query, subscriber.caller())).join(subscriber));
  }

  /// @param freed runs on the worker, so that the subscriber counts while its tasks wait for that
  void leave(Query query, Subscriber subscriber, Runnable freed) {
    worker.execute(() -> {
      freed.run();
      Feed feed = feeds.get(query);
      if (feed != null) {
        feed.leave(subscriber);
      }
    });
  }

  private void startNext() {
    running--;
    if (!queued.isEmpty()) {
      Feed next = queued.firstEntry().getValue().getFirst();
      next.dequeue();
      SequencedSet<Feed> others = queued.get(next.owner);
      if (others != null) {
        queued.putLast(next.owner, others);
      }
      next.startRead();
    }
  }

  private record Keepers(CallerId payer, int count) {}

  /// Returns false if there is no room for the view.
  private boolean keep(View view, CallerId caller) {
    if (!kept.containsKey(view) && !memory.tryReserve(caller, view.bytes())) {
      return false;
    }
    kept.merge(view, new Keepers(caller, 1), (old, _) -> new Keepers(old.payer, old.count + 1));
    return true;
  }

  private void release(View view) {
    Keepers keepers = Objects.requireNonNull(kept.remove(view));
    if (keepers.count == 1) {
      memory.release(keepers.payer, view.bytes());
    } else {
      kept.put(view, new Keepers(keepers.payer, keepers.count - 1));
    }
  }

  /// @param source keeps the view available to other feeds
  private record Result(Views.Shared source, View view) {}

  /// Threading: the worker.
  private final class Feed {
    private final Query query;

    /// The caller of the first subscriber.
    private final CallerId owner;

    /// Those that wait for the next read.
    private final SequencedSet<Subscriber> joining = new LinkedHashSet<>();

    /// Those that get the answer to the current read.
    private final SequencedSet<Subscriber> members = new LinkedHashSet<>();

    /// The members that have a view.
    private final Set<Subscriber> started = new HashSet<>();

    private @Nullable Result latest;

    private @Nullable RunningCall reading;
    private boolean blocks;

    Feed(Query query, CallerId owner) {
      this.query = query;
      this.owner = owner;
    }

    private void dequeue() {
      SequencedSet<Feed> own = queued.get(owner);
      if (own != null && own.remove(this) && own.isEmpty()) {
        queued.remove(owner);
      }
    }

    void join(Subscriber subscriber) {
      joining.add(subscriber);
      if (reading == null || blocks) {
        read();
      }
    }

    void leave(Subscriber subscriber) {
      joining.remove(subscriber);
      members.remove(subscriber);
      started.remove(subscriber);
      // A read that does not block is awaited, so that leaving cannot be used to queue more work.
      if (members.isEmpty() && (blocks || reading == null)) {
        read();
      }
    }

    /// Replaces the current read, or ends this feed if it has no subscribers.
    private void read() {
      if (reading != null) {
        reading.cancel(false);
        reading = null;
      }
      blocks = false;
      if (members.isEmpty() && joining.isEmpty()) {
        dequeue();
        feeds.remove(query);
        forgetLatest();
      } else if (running >= MAX_RUNNING) {
        queued.computeIfAbsent(owner, _ -> new LinkedHashSet<>()).add(this);
      } else {
        startRead();
      }
    }

    private void startRead() {
      blocks = joining.isEmpty() && latest != null;
      members.addAll(joining);
      joining.clear();
      var call = new RunningCall();
      reading = call;
      running++;
      call.whenIdle(() -> worker.execute(Feeds.this::startNext));
      AsyncErrors.whenDone(
          AsyncErrors.attempt(() -> send(call)),
          (result, failure) ->
              worker.execute(() -> {
                call.beginWait();
                if (call.equals(reading)) {
                  onAnswer(result, failure);
                }
              }));
    }

    /// The answer is looked up among the known views at once, so that its copies wait in no queue.
    private CompletableFuture<Result> send(RunningCall call) {
      View known = latest == null ? null : latest.view;
      Bytes request = query.read(known == null ? Position.NONE : known.position(), blocks, WAIT);
      CompletableFuture<Bytes> answer =
          members.getLast().peer().calls(() -> source.answer(request));
      if (answer instanceof RunningCall read) {
        var _ = call.whenComplete((_, _) -> read.cancel(false));
        read.whenIdle(() -> {
          if (!read.isDone()) {
            call.beginWait();
          }
        });
      }
      return answer
          .thenApply(changes -> views.of(query, known, changes))
          .thenCompose(shared -> shared.view().thenApply(view -> new Result(shared, view)));
    }

    /// Any failure ends the subscriptions, so that their agents subscribe again.
    private void onAnswer(@Nullable Result result, Throwable failure) {
      try {
        if (result == null) {
          endAll(members, GrpcStatus.of(failure));
        } else {
          accept(result);
        }
      } catch (RuntimeException | StackOverflowError e) {
        endAll(members, GrpcStatus.of(e));
      }
      read();
    }

    private void accept(Result result) {
      if (latest != null && !result.view.canFollow(latest.view)) {
        reset();
        return;
      }
      if (latest == null || result.view.index() >= latest.view.index()) {
        forgetLatest();
        if (!keep(result.view, owner)) {
          endAll(members, NO_ROOM);
          return;
        }
        latest = result;
      }
      View view = latest.view;
      members.forEach(member -> member.update(view));
      started.addAll(members);
    }

    /// The members without a view get theirs from the next read.
    private void reset() {
      endAll(started, GrpcStatus.RESET);
    }

    private void endAll(Set<Subscriber> ended, GrpcStatus status) {
      ended.forEach(it -> AsyncErrors.reporting(() -> it.end(status)).run());
      members.removeAll(Set.copyOf(ended));
      started.clear();
      forgetLatest();
    }

    private void forgetLatest() {
      if (latest != null) {
        release(latest.view);
        latest = null;
      }
    }
  }
}
