package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;

/// The requests of one token to one agent, with their statuses and longest waits by kind.
///
/// Threading: thread-safe; the results are guarded by its monitor.
final class Traffic implements AutoCloseable {
  /// Stands for a request without a response.
  static final int NO_RESPONSE = 0;

  /// Stands for status 429 without `Retry-After`.
  static final int NO_TIME_TO_RETRY = -429;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String base;
  private final String token;
  private final List<CompletableFuture<Void>> loops = new ArrayList<>();
  private final SortedMap<String, SortedMap<Integer, Integer>> statuses = new TreeMap<>();
  private final SortedMap<String, Long> longestMillis = new TreeMap<>();
  private final Set<String> errors = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  Traffic(Node agent, String token) {
    base = "http://127.0.0.1:" + agent.settings().ports().http() + "/v1/";
    this.token = token;
  }

  /// Starts clients that repeat a step, which receives the number of its client.
  void repeat(int clients, IntConsumer step) {
    for (int i = 0; i < clients; i++) {
      int client = i;
      Runnable loop =
          () -> {
            while (!stopped) {
              step.accept(client);
            }
          };
      loops.add(CompletableFuture.runAsync(loop, Thread::startVirtualThread));
    }
  }

  /// Reads a response of any length.
  void get(String kind, String path) {
    var _ = send(kind, "GET", path, "");
  }

  /// Encodes a body that any number of requests can share. [BodyPublishers#ofString] keeps a copy
  /// for each request, and the pauses to collect those of a flood would be measured as waits.
  ///
  /// @param text in which single quotes stand for double ones
  static BodyPublisher body(String text) {
    byte[] bytes = text.replace('\'', '"').getBytes(UTF_8);
    return bytes.length == 0
        ? BodyPublishers.noBody()
        : BodyPublishers.fromPublisher(
            BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(bytes)), bytes.length);
  }

  /// Sends a text as its [#body].
  String send(String kind, String method, String path, String text) {
    return send(kind, method, path, body(text));
  }

  /// Returns the body of a successful response to a write; otherwise an empty text.
  String send(String kind, String method, String path, BodyPublisher body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(base + path))
            .header("X-Consul-Token", token)
            .timeout(TimeLimits.RESPONSE)
            .method(method, body)
            .build();
    long startNanos = System.nanoTime();
    try {
      HttpResponse<String> response =
          http.send(
              request, method.equals("GET") ? BodyHandlers.replacing("") : BodyHandlers.ofString());
      int status = response.statusCode();
      boolean lacksTime = status == 429 && response.headers().firstValue("Retry-After").isEmpty();
      record(kind, lacksTime ? NO_TIME_TO_RETRY : status, startNanos);
      if (status == 500 && !stopped) {
        errors.add(response.body());
      }
      return status == 200 ? response.body() : "";
    } catch (IOException _) {
      record(kind, NO_RESPONSE, startNanos);
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (CancellationException) new CancellationException(path).initCause(e);
    }
  }

  private synchronized void record(String kind, int status, long startNanos) {
    if (!stopped) {
      statuses.computeIfAbsent(kind, _ -> new TreeMap<>()).merge(status, 1, Integer::sum);
      longestMillis.merge(kind, (System.nanoTime() - startNanos) / 1_000_000, Math::max);
    }
  }

  /// The statuses that occurred, by kind of request.
  synchronized Map<String, List<Integer>> statuses() {
    Map<String, List<Integer>> found = new TreeMap<>();
    statuses.forEach((kind, counts) -> found.put(kind, List.copyOf(counts.keySet())));
    return found;
  }

  /// Returns how many requests of this kind have had status 200.
  synchronized int successes(String kind) {
    return statuses.getOrDefault(kind, Collections.emptySortedMap()).getOrDefault(200, 0);
  }

  @Override
  public synchronized String toString() {
    return "statuses " + statuses + ", longest waits in ms " + longestMillis + ", errors " + errors;
  }

  /// Abandons the requests in progress.
  @Override
  public void close() {
    stopped = true;
    http.shutdownNow();
    loops.forEach(CompletableFuture::join);
  }
}
