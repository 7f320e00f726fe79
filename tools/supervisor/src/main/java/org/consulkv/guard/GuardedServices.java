package org.consulkv.guard;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.process.CommandError;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.protocol.watch.QueryCursor;
import org.consulkv.rollout.Bake;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.InstanceList;
import org.consulkv.rollout.Publication;

/// Follows the services of `-guard`, shows their lists to a [Bake] each, and prints the progress.
///
/// Threading: confined to one thread.
final class GuardedServices {

  /// How long the guard tries to reach the cluster before it gives up.
  static final Duration OUTAGE_TIMEOUT = Duration.ofMinutes(15);

  /// The time in which all services are read once, if none changes.
  private static final Duration ROUND = Duration.ofSeconds(1);

  /// Of a longer time between two lists, the rest was an election or a pause, and does not count.
  private static final Duration MAX_WATCHED = Duration.ofMillis(1500);

  /// Limits the requests for a service that changes all the time.
  private static final Duration PAUSE = Duration.ofMillis(50);

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  /// How long the guard waits for readers to recover after an undo.
  private static final Duration RECOVERY = Duration.ofSeconds(20);

  private final Transport client;
  private final ClientClock clock;
  private final Duration time;
  private final Output output;
  private final CompletableFuture<?> interrupt;
  private final Map<String, List<Instance>> before = new LinkedHashMap<>();

  /// Notes the instances before the write.
  ///
  /// @throws CommandError if a service could not show the effect of a write
  GuardedServices(
      Transport client,
      List<String> names,
      Duration time,
      CompletableFuture<?> interrupt,
      Output output) {
    this.interrupt = interrupt;
    this.client = client;
    clock = client.clock();
    this.time = time;
    this.output = output;
    for (String name : names) {
      InstanceList list = InstanceList.read(client, name);
      if (list.isFiltered()) {
        throw new CommandError(
            "Error! Nothing was written: " + hiddenInstances(name),
            List.of("-guard needs service:read for the service, and node:read for its nodes."));
      }
      if (list.instances().stream().noneMatch(it -> it.state() == Instance.State.PASSING)) {
        throw new CommandError(
            "Error! Nothing was written: service " + Quoting.go(name) + " has no passing instance",
            List.of(
                list.instances().isEmpty()
                    ? "Check the name, and that the token has service:read and node:read."
                    : "To repair a service that is down, write without -guard."));
      }
      before.put(name, list.instances());
    }
  }

  private static String hiddenInstances(String service) {
    return "the token may not read all instances of service " + Quoting.go(service);
  }

  /// Warns of what makes the guard protect less than its user probably expects.
  void warnAboutReaders(Collection<String> keys) {
    before.forEach((name, instances) -> {
      List<Publication> all =
          instances.stream().map(Instance::publication).filter(Objects::nonNull).toList();
      List<Publication> readers =
          all.stream()
              .filter(it -> keys.stream().anyMatch(key -> it.prefixes().anyMatch(key::startsWith)))
              .toList();
      if (readers.isEmpty() && !all.isEmpty()) {
        output.error(
            "Warning! The instances of "
                + name
                + " read "
                + all.getFirst().prefixes().map(Quoting::go).collect(Collectors.joining(", "))
                + ", which this write does not change");
      } else if (readers.stream().anyMatch(it -> it.stop() != null && it.stop().isFailure())) {
        output.error(
            "Warning! The last change has failed in "
                + name
                + ", and an undo would return to it, not to what the other instances run");
      }
    });
  }

  /// After an undo, waits until the readers that passed before the write pass again. One that still
  /// fails would load the next change at once, in addition to the canary.
  ///
  /// @return a line for the user about one that has not recovered; empty if all have
  Optional<String> awaitRecovery() throws InterruptedException {
    long startNanos = clock.nanos();
    for (Map.Entry<String, List<Instance>> service : before.entrySet()) {
      Set<String> readers = new HashSet<>();
      service.getValue().stream()
          .filter(it -> it.publication() != null && it.state() == Instance.State.PASSING)
          .forEach(it -> readers.add(it.name()));
      var cursor = new QueryCursor();
      while (!readers.isEmpty() && !interrupt.isDone()) {
        InstanceList list;
        try {
          list = InstanceList.next(client, service.getKey(), cursor, ROUND);
        } catch (ClientError e) {
          return Optional.of("It is unknown whether the instances have recovered: " + e.text());
        }
        Optional<Instance> late =
            list.instances().stream()
                .filter(it -> readers.contains(it.name()))
                .filter(it ->
                    it.state() == Instance.State.FAILING || it.state() == Instance.State.STARTING)
                .findFirst();
        if (late.isEmpty()) {
          break;
        } else if (clock.since(startNanos).compareTo(RECOVERY) >= 0) {
          return late.map(
              it -> Quoting.printable(it.name() + " has not recovered yet: " + it.problem()));
        }
        clock.pause(PAUSE);
      }
    }
    return Optional.empty();
  }

  /// Returns empty when the write has baked in all services, or else the verdict that ends it.
  ///
  /// @throws ClientError if a service could not be read for [#OUTAGE_TIMEOUT]
  Optional<Bake.Verdict> watch(Collection<String> keys, long index) throws InterruptedException {
    List<Service> services =
        before.entrySet().stream()
            .map(it -> new Service(it.getKey(), new Bake(it.getValue(), keys, index, time)))
            .toList();
    while (true) {
      if (interrupt.isDone()) {
        return Optional.of(new Bake.Failed("Interrupted"));
      }
      boolean isBaked = true;
      for (Service service : services) {
        Bake.Verdict verdict = service.next(ROUND.dividedBy(services.size())).orElse(null);
        if (verdict instanceof Bake.Failed || verdict instanceof Bake.Stopped) {
          return Optional.of(verdict);
        }
        isBaked &= verdict instanceof Bake.Healthy healthy && healthy.isBaked();
      }
      if (isBaked) {
        return Optional.empty();
      }
      clock.pause(PAUSE);
    }
  }

  /// The watch of one service.
  ///
  /// Threading: confined to one thread.
  private final class Service {
    private final String name;
    private final Bake bake;
    private final QueryCursor cursor = new QueryCursor();
    private boolean isLost;
    private long seenNanos = clock.nanos();
    private long reportedNanos;
    private String reported = "";

    Service(String name, Bake bake) {
      this.name = name;
      this.bake = bake;
    }

    /// Returns empty if the instances cannot be read now.
    Optional<Bake.Verdict> next(Duration wait) throws InterruptedException {
      InstanceList list;
      try {
        list = InstanceList.next(client, name, cursor, wait);
        if (list.isFiltered()) {
          throw new ClientError(hiddenInstances(name));
        }
      } catch (ClientError e) {
        lose(e);
        clock.pause(Retries.pauseAfter(clock, wait, e));
        return Optional.empty();
      }
      Duration gap = clock.since(seenNanos);
      Duration watched = gap.compareTo(MAX_WATCHED) < 0 ? gap : MAX_WATCHED;
      Bake.Verdict verdict = bake.observe(list.instances(), isLost ? Duration.ZERO : watched);
      seenNanos = clock.nanos();
      isLost = false;
      if (verdict instanceof Bake.Healthy healthy) {
        report(healthy);
      }
      return Optional.of(verdict);
    }

    private void lose(ClientError error) {
      if (clock.since(seenNanos).compareTo(OUTAGE_TIMEOUT) >= 0) {
        throw error;
      }
      if (!isLost) {
        output.error(
            "Warning! Cannot watch " + name + ", so this time does not count: " + error.text());
      }
      isLost = true;
      cursor.reset();
      reported = "";
    }

    private void report(Bake.Healthy state) {
      String counts =
          (state.readers() == 0
                  ? ""
                  : state.loaded() + " of " + state.readers() + " have loaded the change, ")
              + state.passing()
              + " of "
              + state.instances()
              + " passing";
      String line = counts + (state.isWaiting() ? ", at least " : ", ");
      if (!line.equals(reported) || clock.since(reportedNanos).compareTo(REPORT_INTERVAL) >= 0) {
        Duration left = Duration.ofSeconds(Math.ceilDiv(state.remaining().toMillis(), 1000));
        output.log(name + ": " + line + GoDuration.format(left) + " left");
        reported = line;
        reportedNanos = clock.nanos();
      }
    }
  }
}
