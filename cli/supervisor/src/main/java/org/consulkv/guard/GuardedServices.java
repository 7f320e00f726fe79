package org.consulkv.guard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.folder.RetryKey;
import org.consulkv.process.CommandError;
import org.consulkv.process.Output;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.protocol.watch.QueryCursor;
import org.consulkv.rollout.Bake;
import org.consulkv.rollout.FolderRollout;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.InstanceList;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;

/// Follows the services of `-guard`, shows their lists to a [Bake] each, and prints the progress.
///
/// Threading: confined to one thread.
final class GuardedServices {

  /// How long the guard tries to reach the cluster before it gives up.
  static final Duration OUTAGE_TIMEOUT = Duration.ofMinutes(15);

  /// The time in which all services are read once, if none changes.
  private static final Duration ROUND = Duration.ofSeconds(1);

  /// Of a longer time between two lists, the rest was an election or a pause, and does not count.
  private static final Duration MAX_WATCHED = Duration.ofMillis(1400);

  /// Limits the requests for a service that changes all the time.
  private static final Duration PAUSE = Duration.ofMillis(50);

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  /// How long the guard waits for readers to recover after an undo.
  private static final Duration RECOVERY = Duration.ofSeconds(20);

  /// How long the guard waits for readers to see the last write before its own.
  private static final Duration CATCH_UP = Duration.ofSeconds(2);

  private static final int FORBIDDEN = 403;
  private static final long UNKNOWN_INDEX = Long.MAX_VALUE - 1;

  private final Transport client;
  private final ClientClock clock;
  private final Duration time;
  private final Output output;
  private final CompletableFuture<?> interrupt;
  private final Collection<String> keys;
  private final List<Service> services = new ArrayList<>();

  /// The retries of this run by folder. Services that share a folder share its retry.
  private final Map<String, Revision> retries = new HashMap<>();

  /// Notes the instances before the write.
  ///
  /// @param keys those that the write is about
  /// @throws CommandError if the services could not show the effect of the write
  GuardedServices(
      Transport client,
      Guard.Options options,
      Collection<String> keys,
      CompletableFuture<?> interrupt,
      Output output) {
    this.client = client;
    clock = client.clock();
    time = options.bake();
    this.keys = keys;
    this.interrupt = interrupt;
    this.output = output;
    for (String name : options.services()) {
      InstanceList list = InstanceList.read(client, name);
      if (list.isFiltered()) {
        throw new CommandError(
            "Error! Nothing was written: " + hiddenInstances(name),
            List.of("-guard needs service:read for the service, and node:read for its nodes."));
      }
      if (!list.instances().isEmpty()) {
        services.add(caughtUp(new Service(name, list)));
      } else if (options.allowsEmpty()) {
        output.error("Warning! Service " + Quoting.go(name) + " has no instances to guard");
      } else {
        throw new CommandError(
            "Error! Nothing was written: service " + Quoting.go(name) + " has no instances",
            List.of(
                "Check the name, and that the token has service:read and node:read. To write"
                    + " before the first instance starts, add -guard-allow-empty."));
      }
    }
    if (!keys.isEmpty()
        && !services.isEmpty()
        && services.stream().allMatch(Service::readsOtherKeys)) {
      throw new CommandError(
          "Error! Nothing was written: " + services.getFirst().otherKeys(),
          List.of("Check the key and the service, or add a -guard for a service that reads it."));
    }
    services.stream()
        .filter(it -> it.rollouts.isEmpty() && it.published().findAny().isPresent())
        .forEach(it -> output.error("Warning! " + it.otherKeys()));
  }

  /// A rollout looks stopped until the readers have seen the write that has withdrawn its files.
  private Service caughtUp(Service first) {
    long startNanos = clock.nanos();
    Service service = first;
    while (service.rollouts.stream().anyMatch(FolderRollout::mayHaveResumed)
        && clock.since(startNanos).compareTo(CATCH_UP) < 0) {
      try {
        clock.pause(PAUSE);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new CommandError("Error! Nothing was written: the guard was interrupted");
      }
      service = new Service(first.name, InstanceList.read(client, first.name));
    }
    return service;
  }

  private static String hiddenInstances(String service) {
    return "the token may not read all instances of service " + Quoting.go(service);
  }

  /// Returns a folder whose files were refused before the write.
  Optional<FolderRollout> findRefused() {
    return services.stream()
        .flatMap(it -> it.rollouts.stream())
        .filter(it -> it.halt().filter(FolderRollout.Halt::isRefusal).isPresent())
        .findFirst();
  }

  /// The index at which this run has last written a retry key, or 0.
  long lastRetry() {
    return retries.values().stream().mapToLong(Revision::index).max().orElse(0);
  }

  /// Whether the services passed with the present keys, so that a run without a write is done.
  boolean areSettled() {
    return services.stream()
        .allMatch(service ->
            service.before.stream().anyMatch(it -> it.state() == Instance.State.PASSING)
                && service.rollouts.stream().allMatch(FolderRollout::isComplete));
  }

  /// After an undo, waits until the readers that passed before the write pass again. One that still
  /// fails would load the next change at once, in addition to the canary.
  ///
  /// @return a line for the user about one that has not recovered; empty if all have
  Optional<String> awaitRecovery() throws InterruptedException {
    long startNanos = clock.nanos();
    for (Service service : services) {
      Set<String> readers = new HashSet<>();
      service.before.stream()
          .filter(it -> it.publication() != null && it.state() == Instance.State.PASSING)
          .forEach(it -> readers.add(it.name()));
      var cursor = new QueryCursor();
      while (!readers.isEmpty() && !interrupt.isDone()) {
        InstanceList list;
        try {
          list = InstanceList.next(client, service.name, cursor, ROUND);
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

  /// Returns empty when the write at an index has baked in all services, or else why it has not.
  Optional<String> watch(long index) throws InterruptedException {
    return watch(
        services.stream()
            .map(it -> new Watch(it, new Bake(it.before, keys, index, time)))
            .toList());
  }

  /// As [#watch(long)], for keys that have their values already. It retries a stopped rollout.
  ///
  /// @param lastWrite returns an index that the readers of a prefix must reach, or 0
  Optional<String> watchAgain(ToLongFunction<String> lastWrite) throws InterruptedException {
    List<Watch> watches = new ArrayList<>();
    for (Service service : services) {
      long reached =
          service.rollouts.stream().mapToLong(FolderRollout::folderIndex).max().orElse(0);
      var bake = new Bake(service.before, keys, reached + 1, time);
      for (FolderRollout rollout : service.rollouts) {
        Revision newest = rollout.newest();
        long written = lastWrite.applyAsLong(rollout.prefix());
        FolderRollout.Halt halt = rollout.halt().orElse(null);
        if (written > newest.index()) {
          bake.follow(rollout.prefix(), new Revision("", written));
        } else if (halt == null) {
          bake.follow(rollout.prefix(), newest);
        } else if (halt.mayRetry()) {
          bake.retried(
              rollout.prefix(), retry(rollout.prefix(), newest.version(), service.cluster));
        } else {
          return Optional.of("The rollout has stopped: " + halt.reason());
        }
      }
      watches.add(new Watch(service, bake));
    }
    return watch(watches);
  }

  /// @throws ClientError if a service could not be read for [#OUTAGE_TIMEOUT], or a retry failed
  private Optional<String> watch(List<Watch> watches) throws InterruptedException {
    while (!interrupt.isDone()) {
      boolean isBaked = true;
      for (Watch watch : watches) {
        Bake.Verdict verdict = watch.next(ROUND.dividedBy(watches.size())).orElse(null);
        if (verdict instanceof Bake.Failed(String reason)) {
          return Optional.of(reason);
        } else if (verdict instanceof Bake.Retry(String prefix, String version)) {
          watch.bake.retried(prefix, retry(prefix, version, watch.cluster));
        }
        isBaked &= verdict instanceof Bake.Healthy healthy && healthy.isBaked();
      }
      if (isBaked) {
        return Optional.empty();
      }
      clock.pause(PAUSE);
    }
    return Optional.of("The guard was interrupted before the change had baked");
  }

  /// Writes the retry key. Its flags are the present index of the folder, as [RetryKey] explains.
  /// They must differ each time, because an equal write gets no new index.
  private Revision retry(String prefix, String version, String cluster)
      throws InterruptedException {
    Revision done = retries.get(prefix);
    if (done != null) {
      return done;
    }
    output.log(
        "The instances have not accepted these files before. Trying them again on the canary.");
    String key = prefix + RetryKey.NAME;
    byte[] value = RetryKey.value(version, cluster);
    var persistence = new Persistence(clock, interrupt, output);
    long reached = persistence.repeat(() -> Optional.of(folderIndex(prefix)));
    long flags = reached == UNKNOWN_INDEX ? clock.now().toEpochMilli() : reached;
    var write = new GuardedWrite.OfKey(key, value, flags, OptionalLong.empty(), "");
    long index =
        persistence.repeat(
            () -> write.apply(client, write.read(client)).stream().boxed().findFirst());
    var retry = new Revision(version, index);
    retries.put(prefix, retry);
    return retry;
  }

  /// Returns no limit if the token may not list the folder.
  private long folderIndex(String prefix) {
    try (Response response = KvCalls.keys(client, prefix).param("separator", "/").send()) {
      if (response.status() == FORBIDDEN) {
        return UNKNOWN_INDEX;
      }
      response.expect(200, 404);
      return response.index();
    }
  }

  /// Returns the instances without the indexes that they publish for another cluster.
  private static List<Instance> instances(InstanceList list) {
    return list.instances().stream()
        .map(it ->
            it.publication() != null
                ? new Instance(
                    it.node(),
                    it.id(),
                    it.createIndex(),
                    it.state(),
                    it.problem(),
                    it.publication().inCluster(list.cluster()))
                : it)
        .toList();
  }

  /// A service before the write.
  ///
  /// Threading: confined to one thread.
  private final class Service {
    private final String name;
    private final String cluster;
    private final List<Instance> before;
    private final List<FolderRollout> rollouts = new ArrayList<>();

    Service(String name, InstanceList list) {
      this.name = name;
      cluster = list.cluster();
      before = instances(list);
      Map<String, List<Instance>> readers = new TreeMap<>();
      for (Instance instance : before) {
        Publication published = instance.publication();
        if (published != null
            && published
                .prefixes()
                .anyMatch(it -> keys.stream().anyMatch(key -> key.startsWith(it)))) {
          readers.computeIfAbsent(published.prefix(), _ -> new ArrayList<>()).add(instance);
        }
      }
      readers.forEach((prefix, group) -> {
        long index =
            group.stream()
                .flatMap(it -> Stream.ofNullable(it.publication()))
                .flatMap(Publication::prefixes)
                .distinct()
                .mapToLong(GuardedServices.this::folderIndex)
                .max()
                .orElseThrow();
        rollouts.add(new FolderRollout(prefix, group, index));
      });
    }

    Stream<Publication> published() {
      return before.stream().flatMap(it -> Stream.ofNullable(it.publication()));
    }

    boolean readsOtherKeys() {
      return rollouts.isEmpty() && published().count() == before.size();
    }

    String otherKeys() {
      return "the instances of "
          + name
          + " read "
          + published()
              .flatMap(Publication::prefixes)
              .distinct()
              .map(Quoting::go)
              .collect(Collectors.joining(", "))
          + ", which this write does not change";
    }
  }

  /// The watch of one service.
  ///
  /// Threading: confined to one thread.
  private final class Watch {
    private final String name;
    private final String cluster;
    private final Bake bake;
    private final QueryCursor cursor = new QueryCursor();
    private boolean isLost;
    private long seenNanos = clock.nanos();
    private long reportedNanos;
    private String reported = "";

    /// Whether the last list may be old: that from before the write, or one that ended a pause.
    private boolean isBehind = true;

    Watch(Service service, Bake bake) {
      name = service.name;
      cluster = service.cluster;
      this.bake = bake;
    }

    /// Returns empty if the present instances are unknown.
    Optional<Bake.Verdict> next(Duration wait) throws InterruptedException {
      InstanceList list;
      try {
        list = InstanceList.next(client, name, cursor, wait);
        if (list.isFiltered()) {
          throw new ClientError(hiddenInstances(name));
        }
      } catch (ClientError e) {
        lose(e);
        clock.await(interrupt, Retries.pauseAfter(clock, wait, e));
        return Optional.empty();
      }
      if (!cluster.isEmpty() && !list.cluster().isEmpty() && !cluster.equals(list.cluster())) {
        return Optional.of(new Bake.Failed("The cluster was restored or replaced meanwhile"));
      }
      Duration gap = clock.since(seenNanos);
      boolean isLate = gap.compareTo(MAX_WATCHED) > 0;
      Duration watched = isLost ? Duration.ZERO : isLate ? MAX_WATCHED : gap;
      Bake.Verdict verdict = bake.observe(instances(list), watched, isLost || isLate || isBehind);
      // A response may have waited through a pause of this process, so the next one is asked anew.
      isBehind = isLate && !isBehind && !isLost;
      seenNanos = clock.nanos();
      isLost = false;
      if (isBehind) {
        cursor.reset();
      }
      if (verdict instanceof Bake.Healthy healthy) {
        report(healthy);
        return isBehind ? Optional.empty() : Optional.of(verdict);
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
