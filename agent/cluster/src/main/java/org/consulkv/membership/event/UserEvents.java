package org.consulkv.membership.event;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.regex.Regex;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.error.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The latest [#CAPACITY] user events that this node received, and a way to fire one.
///
/// An event carries its filters, and each node applies them to the services of its own agent,
/// because a client agent has no catalog.
///
/// Threading: thread-safe; one lock guards the events, and is not held while listeners run.
public final class UserEvents {
  /// How many events are kept.
  public static final int CAPACITY = 256;

  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// Limits the events that wait for their filters; as many as gossip delivers at once.
  private static final int MAX_WAITING = 2048;

  private final Semaphore waiting = new Semaphore(MAX_WAITING);
  private final Executor worker;
  private final String node;
  private final Supplier<? extends Map<String, ? extends Collection<String>>> services;
  private final RandomSource randomSource;
  private final Function<UserEvent, CompletableFuture<Void>> broadcast;
  private final Deque<UserEvent> received = new ArrayDeque<>();
  private final Set<Runnable> listeners = new LinkedHashSet<>();

  /// @param node this node's name
  /// @param services this node's services by name, with their tags
  /// @param broadcast sends an event to all nodes, including this one, which receives it with
  ///   [#receive]; its future completes when this node has received it, or fails with an
  ///   [ApiException]
  /// @param worker evaluates the filters, one event at a time and in order
  public UserEvents(
      String node,
      Supplier<? extends Map<String, ? extends Collection<String>>> services,
      RandomSource randomSource,
      Function<UserEvent, CompletableFuture<Void>> broadcast,
      Executor worker) {
    this.worker = worker;
    this.node = node;
    this.services = services;
    this.randomSource = randomSource;
    this.broadcast = broadcast;
  }

  /// Sends an event to all nodes that match its filters.
  ///
  /// @return the event with its id, but without its Lamport time; completes when this node has
  ///   received it
  /// @throws ApiException if a filter is malformed
  public CompletableFuture<UserEvent> fire(
      String name, Bytes payload, String nodeFilter, String serviceFilter, String tagFilter) {
    return fire(
        new UserEvent(randomSource.uuid(), name, payload, nodeFilter, serviceFilter, tagFilter, 0));
  }

  /// Sends an event that has its id already.
  public CompletableFuture<UserEvent> fire(UserEvent event) {
    EventFilter _ = EventFilter.of(event);
    return broadcast.apply(event).thenApplyAsync(_ -> event, worker);
  }

  /// Receives an event. It is ignored if its filters do not match this node, or are malformed.
  public void receive(UserEvent event) {
    if (!waiting.tryAcquire()) {
      LOG.atWarn().addKeyValue("name", event.name()).log("dropped an event: too many are waiting");
      return;
    }
    worker.execute(() -> {
      waiting.release();
      deliver(event);
    });
  }

  private void deliver(UserEvent event) {
    if (!matchesThisNode(event)) {
      return;
    }
    List<Runnable> notified;
    synchronized (this) {
      received.addLast(event);
      if (received.size() > CAPACITY) {
        received.removeFirst();
      }
      notified = List.copyOf(listeners);
    }
    LOG.atDebug().addKeyValue("name", event.name()).log("new event");
    notified.forEach(Runnable::run);
  }

  private boolean matchesThisNode(UserEvent event) {
    try {
      return EventFilter.of(event).matches(node, services.get());
    } catch (ApiException | Regex.Invalid e) {
      LOG.atDebug()
          .addKeyValue("name", event.name())
          .addKeyValue("error", e.getMessage())
          .log("ignoring an event with an invalid filter");
      return false;
    }
  }

  /// The events with a name, or all events if the name is empty, the oldest first.
  public synchronized List<UserEvent> list(String name) {
    return received.stream().filter(event -> name.isEmpty() || event.name().equals(name)).toList();
  }

  /// The index of such a list: that of its last event, or 1 if it is empty. It is unsigned and
  /// never 0.
  public static long index(List<UserEvent> events) {
    long index = events.isEmpty() ? 1 : events.getLast().index();
    return index == 0 ? 1 : index;
  }

  /// Registers a listener for all events, which runs on the thread that delivers the event. It has
  /// no parameter, because listeners read the list again.
  public synchronized void addListener(Runnable listener) {
    listeners.add(listener);
  }

  /// Removes a listener.
  public synchronized void removeListener(Runnable listener) {
    listeners.remove(listener);
  }

  /// Removes all received events.
  public synchronized void clear() {
    received.clear();
  }
}
