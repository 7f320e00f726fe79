package org.consulkv.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.watch.QueryCursor;
import org.jspecify.annotations.Nullable;

/// Follows the result of a read with blocking queries.
///
/// The watch is either current or stale:
///
/// - **Current.** It sends blocking queries with the consistency of its [Reads]. It becomes stale
///   when one fails, or when an answer says that there is no leader.
/// - **Stale.** It reads once a second with `?stale`, which servers answer without a leader, and
///   client agents without servers. When an answer reports a leader, the watch tries an ordinary
///   read, and is current again if that succeeds. Otherwise it asks the next agent.
///
/// Invariant: the result of a stale read is never delivered if its index is lower than that of the
/// last result, including one from the state directory. Only the leader can say that the index has
/// gone back, as in a new cluster. An equal index is accepted, because a client agent corrects its
/// stale answers without changing their index.
///
/// Threading: the constructor reads the first result, and the task all others; any thread may read
/// the state or save it.
final class QueryWatch<T> implements Watch {
  /// An agent that hangs, a half-open connection and a new token are noticed only after the wait.
  /// The JDK's client sends no keep-alive probes.
  private static final Duration WAIT = Duration.ofSeconds(10);

  /// The return of a leader changes no index, so a blocking query would not notice it.
  private static final Duration STALE_INTERVAL = Duration.ofSeconds(1);

  private final Reads reads;
  private final Agents transport;
  private final Request read;
  private final String target;
  private final Function<@Nullable Object, T> parse;

  /// False for the data of the agent itself, which has no stale form and may contain private keys.
  private final boolean isReplicated;

  private volatile @Nullable State<T> state;
  private volatile @Nullable Subscription task;
  private volatile boolean stale;
  private volatile boolean closed;
  private @Nullable T savedValue; // guarded by this object's lock

  private final QueryCursor cursor = new QueryCursor();

  /// @param hiddenNote the end of a message about missing data; see [Answer#hiddenNote]
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  record Result(long index, byte[] body, String hiddenNote) {}

  /// A result and its parsed form.
  record State<T>(Result result, T value) {}

  /// Reads the first result.
  QueryWatch(Reads reads, Request read, Function<@Nullable Object, T> parse) {
    this.isReplicated = !read.path().startsWith("/v1/agent/");
    this.reads = isReplicated ? reads : reads.withoutState();
    this.transport = reads.transport().watching();
    this.read = read;
    this.target = StateDirectory.nameOf(read);
    this.parse = parse;
    cursor.useToken(transport.token());
    Optional.ofNullable(this.reads.state())
        .filter(_ -> mayBeStale())
        .flatMap(directory -> directory.load(target))
        .ifPresent(this::accept);
    savedValue = state == null ? null : value();
    try {
      stale = !(isReplicated ? readFirst() : acceptCurrent(Answer.to(read.via(reads.transport()))));
      if (stale) {
        reads.reportStale(target);
      } else {
        cursor.answered(state().result().index());
      }
    } catch (ConsulException e) {
      if (state == null || !e.isTransient()) {
        throw e;
      }
      stale = true;
      reads.background().report(e.explained("using the saved state of " + target));
    }
  }

  /// Reports the first result on this thread, and then each different one on the thread of the
  /// task. A result is saved only if the listener does not throw.
  Watch start(Consumer<? super T> listener) {
    deliver(listener);
    repeat(listener);
    return this;
  }

  /// Like [#start], for a caller that handles and saves the first result itself.
  void follow(Consumer<? super T> listener) {
    repeat(listener);
  }

  /// Continues after [#close], and waits briefly for the first attempt to read. The watch is stale
  /// until one succeeds.
  void resume(Consumer<? super T> listener) {
    stale = true;
    closed = false;
    cursor.reset();
    try {
      repeat(listener).await(Reads.START_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Starts the task, and returns a latch that its first attempt opens.
  private CountDownLatch repeat(Consumer<? super T> listener) {
    CountDownLatch attempted = new CountDownLatch(1);
    Consumer<Background.Task> step = self -> step(self, () -> deliver(listener), attempted);
    task = reads.background().repeat("watch", step, () -> closed = true);
    return attempted;
  }

  private void deliver(Consumer<? super T> listener) {
    listener.accept(value());
    save(state());
  }

  State<T> state() {
    return Objects.requireNonNull(state);
  }

  T value() {
    return state().value();
  }

  String hiddenNote() {
    return state().result().hiddenNote();
  }

  /// Returns the result that the state directory has.
  synchronized Optional<T> saved() {
    return Optional.ofNullable(savedValue);
  }

  /// Writes a result to the state directory, if it has changed.
  synchronized void save(State<T> valid) {
    StateDirectory directory = reads.state();
    if (directory != null && !valid.value().equals(savedValue)) {
      savedValue = valid.value();
      directory.save(target, valid.result());
    }
  }

  @Override
  public boolean isStale() {
    return stale || closed;
  }

  @Override
  public void close() {
    Optional.ofNullable(task).ifPresent(Subscription::close);
  }

  /// Returns whether the result is current.
  private boolean readFirst() {
    return reads.first(
        read,
        limit ->
            acceptCurrent(
                Answer.to(reads.consistency().apply(read, reads.transport().withTimeout(limit)))),
        response -> {
          acceptUnlessOlder(response);
          return false;
        });
  }

  private void step(Background.Task self, Runnable delivery, CountDownLatch attempted) {
    long startNanos = System.nanoTime();
    long before = state().result().index();
    try {
      if (!stale || !mayBeStale() || deliverAfter(this::queryStale, self, delivery)) {
        deliverAfter(this::queryCurrent, self, delivery);
      }
    } catch (Throwable e) {
      stale = true;
      cursor.reset();
      throw e;
    } finally {
      attempted.countDown();
    }
    if (stale && state().result().index() <= before) {
      self.pause(Durations.rest(STALE_INTERVAL, startNanos));
    }
  }

  private boolean deliverAfter(BooleanSupplier query, Background.Task self, Runnable delivery) {
    T previous = value();
    boolean hasLeader = query.getAsBoolean();
    if (!value().equals(previous)) {
      self.deliver(delivery);
    }
    return hasLeader;
  }

  /// Returns whether the agent knows a leader.
  private boolean queryStale() {
    Answer response = Answer.to(Consistency.STALE.apply(read, transport));
    acceptUnlessOlder(response);
    if (response.hasLeader()) {
      cursor.reset();
    } else {
      transport.leaveAgentOf(response.response());
    }
    return response.hasLeader();
  }

  /// Returns whether the agent knows a leader.
  private boolean queryCurrent() {
    Request query = reads.consistency().apply(read, transport);
    try {
      stale = !acceptCurrent(new Answer(cursor.send(query, WAIT)));
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the watch", e);
    }
    if (stale) {
      reads.reportStale(target);
    }
    return !stale;
  }

  /// Accepts the response to an ordinary read. It can still be stale, by the choice of the caller
  /// or by the agent's `discovery_max_stale`.
  ///
  /// @return false if it says that there is no leader
  private boolean acceptCurrent(Answer response) {
    if (!isReplicated || !response.isFromStaleRead()) {
      accept(response);
      return true;
    }
    if (!acceptUnlessOlder(response) && response.hasLeader()) {
      accept(Answer.to(Consistency.CONSISTENT.apply(read, transport)));
      cursor.answered(state().result().index());
    }
    return response.hasLeader();
  }

  private boolean acceptUnlessOlder(Answer response) {
    response.listBody(); // throws for an error, which has no index
    Result last = state == null ? null : state().result();
    if (last != null && response.index() < last.index()) {
      cursor.answered(last.index());
      return false;
    }
    accept(response);
    return true;
  }

  private void accept(Answer response) {
    accept(new Result(response.index(), response.listBody(), response.hiddenNote()));
    reads.warnIfHidden(response);
  }

  private void accept(Result next) {
    state = new State<>(next, Answer.parse(next.body(), parse));
  }

  private boolean mayBeStale() {
    return isReplicated && reads.consistency() != Consistency.CONSISTENT;
  }
}
