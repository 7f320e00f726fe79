package org.consulkv.faults.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.faults.kv.Entry;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Endpoint;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Mirrors a prefix from its stream of changes. It resumes on a random node after a failure, and
/// now and then without one. Each change must follow the last, and name the version of its key that
/// the mirror has, so a lost, repeated or reordered change is a violation.
///
/// Threading: [#run] has its own thread; [#seen] may be called by any thread.
final class StreamWatcher implements Runnable {
  private static final long RETRY_DELAY_NANOS = Duration.ofMillis(50).toNanos();
  private static final int EVENTS_PER_CONNECTION = 300;

  private final List<? extends Endpoint> targets;
  private final String prefix;
  private final String parameters;
  private final Observations observations;
  private final AtomicBoolean watching;
  private final Random random;
  private final Map<String, Entry> mirror = new ConcurrentHashMap<>();
  private String lastId = "0";

  /// The index up to which the mirror has all changes.
  private long completeIndex;

  private int nextPosition;

  /// @param parameters further ones, such as `&passing`
  StreamWatcher(
      List<? extends Endpoint> targets,
      String prefix,
      String parameters,
      Observations observations,
      AtomicBoolean watching,
      long seed) {
    this.targets = targets;
    this.prefix = prefix;
    this.parameters = parameters;
    this.observations = observations;
    this.watching = watching;
    random = new Random(seed);
  }

  String prefix() {
    return prefix;
  }

  /// The values by key.
  Map<String, String> seen() {
    Map<String, String> values = new TreeMap<>();
    mirror.forEach((key, entry) -> values.put(key, entry.value()));
    return values;
  }

  @Override
  public void run() {
    while (watching.get()) {
      Endpoint target = targets.get(random.nextInt(targets.size()));
      // The wait is longer than any test, so that no heartbeat hides a missed notification.
      String path = "/v1/kv/" + prefix + "?recurse&wait=10m&index=" + lastId + parameters;
      try (var lines =
          new BufferedReader(new InputStreamReader(target.client().stream(path), UTF_8))) {
        String line;
        while (random.nextInt(EVENTS_PER_CONNECTION) != 0 && (line = lines.readLine()) != null) {
          apply(KvJson.tree(line));
        }
      } catch (IOException e) {
        LockSupport.parkNanos(RETRY_DELAY_NANOS); // an effect of the injected fault
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void apply(JsonNode event) {
    Entry entry = KvJson.entry(event);
    if (event.has("Position")) {
      checkChange(event, mirror.get(entry.key()));
    }
    switch (event.path("Type").asString()) {
      case "reset" -> {
        mirror.clear();
        nextPosition = 0;
      }
      case "put" -> {
        observations.add(entry);
        mirror.put(entry.key(), entry);
      }
      case "delete" -> mirror.remove(entry.key());
      case "sync", "heartbeat" -> {
        long index = Long.parseLong(event.path("ID").asString().split("-", 2)[0]);
        require(index >= completeIndex && nextPosition == 0, event);
        completeIndex = index;
      }
      default -> require(event.path("Status").asInt() >= 500, event);
    }
    lastId = event.path("ID").asString(lastId);
  }

  private void checkChange(JsonNode event, @Nullable Entry before) {
    require(
        event.path("Index").asLong() > completeIndex
            && event.path("Position").asInt() == nextPosition
            && event.path("PrevIndex").asLong() == (before == null ? 0 : before.modifyIndex()),
        event);
    nextPosition++;
    if (event.path("Last").asBoolean()) {
      completeIndex = event.path("Index").asLong();
      nextPosition = 0;
    }
  }

  private void require(boolean follows, JsonNode event) {
    if (!follows) {
      observations.violation("the stream of %s continued after %s with %s", prefix, lastId, event);
    }
  }
}
