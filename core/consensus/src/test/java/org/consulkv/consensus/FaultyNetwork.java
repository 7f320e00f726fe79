package org.consulkv.consensus;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.RaftInvariants.Delivery;
import org.consulkv.consensus.RaftRequest.Append;
import org.consulkv.consensus.RaftRequest.Reply;
import org.consulkv.consensus.RaftRequest.Snapshot;
import org.consulkv.consensus.config.RaftObserver;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.ratis.RaftRpc;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.jspecify.annotations.Nullable;

/// Carries the calls between the servers of one process. It delays, reorders, duplicates and drops
/// requests and replies, and passes each of them to [RaftInvariants].
///
/// Threading: thread-safe; guarded by this, which is never held while a server is called.
final class FaultyNetwork implements AutoCloseable {
  private static final int TRACED_MESSAGES = 150;

  /// Limit of the delay of a late message: longer than an election takes.
  private static final int LATE_MILLIS = 2500;

  /// Limit of the time until a caller notices a loss, as it does when its connection breaks.
  private static final int NOTICE_MILLIS = 700;

  private final RaftInvariants invariants = new RaftInvariants();
  private final Map<String, Endpoint> endpoints = new HashMap<>();
  private final Deque<String> trace = new ArrayDeque<>();
  private final ScheduledThreadPoolExecutor threads =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("faulty-network").factory(), new DiscardPolicy());
  private final long startNanos = System.nanoTime();
  private final Random random;
  private final Consumer<Throwable> violated;
  private Quality quality = Quality.PERFECT;
  private BiPredicate<String, String> cut = (_, _) -> false;
  private int snapshots;

  /// Faults of every link. Messages are reordered because their delays differ.
  ///
  /// @param delayMillis limit of the usual delay
  /// @param late share of the messages that take up to [#LATE_MILLIS]
  /// @param abandoned share of the calls that fail at once although their request may arrive
  record Quality(
      int delayMillis, double late, double duplicated, double dropped, double abandoned) {
    static final Quality PERFECT = new Quality(0, 0, 0, 0, 0);
  }

  FaultyNetwork(long seed, Consumer<Throwable> violated) {
    this.random = new Random(seed);
    this.violated = violated;
  }

  /// Connects a server that is about to start.
  synchronized RaftRpc connect(String id) {
    var endpoint = new Endpoint(id);
    endpoints.put(id, endpoint);
    invariants.restarted(id);
    return new RaftRpc(
        other -> Optional.of(InetSocketAddress.createUnresolved(other, 1)),
        endpoint.methods,
        () -> {},
        endpoint,
        RaftPeerFilter.NONE,
        RaftObserver.NONE);
  }

  /// Silences a server at once, as a crash does. Messages that it has sent still arrive.
  synchronized void disconnect(String id) {
    Endpoint endpoint = endpoints.remove(id);
    if (endpoint != null) {
      List.copyOf(endpoint.unanswered).forEach(this::lose);
    }
  }

  synchronized void setQuality(Quality changed) {
    quality = changed;
  }

  /// Drops all messages from the first to the second server of the pairs that match.
  synchronized void setCut(BiPredicate<String, String> changed) {
    cut = changed;
  }

  /// Milliseconds since the start, as in the trace.
  long millis() {
    return Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
  }

  /// The latest messages, without heartbeats.
  synchronized String trace() {
    return String.join("\n", trace);
  }

  @Override
  public synchronized String toString() {
    return invariants + " snapshots=" + snapshots;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }

  /// @param request null if [RaftInvariants] has no rule for it
  private record Call(
      String from,
      String to,
      String method,
      Bytes bytes,
      @Nullable RaftRequest request,
      CompletableFuture<Bytes> result) {}

  private synchronized void send(Endpoint sender, Call call) {
    if (!sender.isConnected()) {
      lose(call);
      return;
    }
    RaftRequest request = call.request();
    if (request != null) {
      check("sent", request, "", () -> invariants.sent(request));
    }
    transmit(call, call.from(), call.to(), () -> deliver(call));
    if (random.nextDouble() < quality.abandoned()) {
      failAfter(0, call.result());
    }
  }

  private void transmit(Call call, String from, String to, Runnable arrival) {
    if (cut.test(from, to) || random.nextDouble() < quality.dropped()) {
      lose(call);
      return;
    }
    after(delayMillis(quality.late()), arrival);
    if (random.nextDouble() < quality.duplicated()) {
      after(delayMillis(0.3), arrival);
    }
  }

  private int delayMillis(double late) {
    return random.nextInt(random.nextDouble() < late ? LATE_MILLIS : quality.delayMillis() + 1);
  }

  private void deliver(Call call) {
    Endpoint recipient;
    RpcMethods.RpcHandler handler;
    Delivery delivery;
    synchronized (this) {
      recipient = endpoints.get(call.to());
      handler = recipient == null ? null : recipient.methods.handler(call.method()).orElse(null);
      if (recipient == null || handler == null) {
        lose(call);
        return;
      }
      recipient.unanswered.add(call);
      delivery = call.request() == null ? null : invariants.delivered(call.request());
    }
    var _ =
        handler
            .answer(call.bytes())
            .whenComplete((reply, failure) -> answer(recipient, call, delivery, reply, failure));
  }

  private synchronized void answer(
      Endpoint recipient,
      Call call,
      @Nullable Delivery delivery,
      Bytes bytes,
      @Nullable Throwable failure) {
    recipient.unanswered.remove(call);
    if (!recipient.isConnected()) {
      return;
    }
    if (failure != null) {
      transmit(call, call.to(), call.from(), () -> call.result().completeExceptionally(failure));
      return;
    }
    if (delivery != null) {
      RaftRequest request = delivery.request();
      Reply reply = request.decodeReply(bytes);
      check("answered", request, " with " + reply, () -> invariants.replied(delivery, reply));
      snapshots += request instanceof Snapshot part && part.done() && reply.success() ? 1 : 0;
    }
    transmit(call, call.to(), call.from(), () -> call.result().complete(bytes));
  }

  private void check(String event, RaftRequest request, String reply, Runnable rule) {
    String line = millis() + " " + event + " " + request + reply;
    if (!(request instanceof Append append && append.entries().isEmpty())) {
      trace.addLast(line);
      if (trace.size() > TRACED_MESSAGES) {
        trace.removeFirst();
      }
    }
    try {
      rule.run();
    } catch (AssertionError | RuntimeException e) {
      violated.accept(new AssertionError(e.getMessage() + "\nby: " + line, e));
    }
  }

  private void lose(Call call) {
    failAfter(random.nextInt(NOTICE_MILLIS), call.result());
  }

  private void failAfter(long millis, CompletableFuture<Bytes> result) {
    after(
        millis,
        () -> {
          if (!result.isDone()) {
            result.completeExceptionally(new RpcException(Reason.LOST, "no answer"));
          }
        });
  }

  private void after(long millis, Runnable action) {
    Runnable reported =
        () -> {
          try {
            action.run();
          } catch (AssertionError | RuntimeException e) {
            violated.accept(e);
          }
        };
    var _ = threads.schedule(reported, millis, MILLISECONDS);
  }

  /// The connections of a server from one start to the next stop.
  private final class Endpoint implements RpcClient {
    final String id;
    final RpcMethods methods = new RpcMethods();
    final Set<Call> unanswered = new HashSet<>();

    Endpoint(String id) {
      this.id = id;
    }

    boolean isConnected() {
      return equals(endpoints.get(id));
    }

    @Override
    public CompletableFuture<Bytes> call(
        InetSocketAddress address, String method, Bytes bytes, Duration timeout) {
      String to = address.getHostString();
      var result = new CompletableFuture<Bytes>();
      RaftRequest request = RaftRequest.decode(id, to, method, bytes).orElse(null);
      send(this, new Call(id, to, method, bytes, request, result));
      failAfter(timeout.toMillis(), result);
      return result;
    }

    @Override
    public InputStream exchange(InetSocketAddress to, String method, InputStream request) {
      throw new UnsupportedOperationException("Raft uses no streams");
    }

    @Override
    public void close() {}
  }
}
