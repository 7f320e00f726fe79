package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.WriteSubjects;
import org.consulkv.server.engine.operation.WriteSubject;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two event loops read a write each while the table of routes is built.
class FirstWritesTest {
  private static final WriteSubject WEB = WriteSubject.instance("n", "web");

  private final CompletableFuture<Thread> builder = new CompletableFuture<>();
  private final CompletableFuture<Thread> waiter = new CompletableFuture<>();
  private final List<String> executed = new CopyOnWriteArrayList<>();

  /// The build lasts until another loop waits for it, and its own loop continues last.
  private final class SlowRoutes implements ApiExtension {
    @Override
    public void addRoutes(Routes routes, ReadHandler reading) {
      builder.complete(Thread.currentThread());
      Await.until(() -> blockedLoop().map(waiter::complete).isPresent());
      routes
          .at("/v1/test/{verb}")
          .orderedBy(
              WriteSubjects.ofTarget(
                  this::givesUp,
                  request -> List.of(request.restText().equals("take") ? WEB : WEB.givenUp())))
          .on(
              "PUT",
              RouteGuard.NONE,
              request -> {
                executed.add(request.restText());
                request.ok();
              });
    }

    private boolean givesUp(ApiRequest request) {
      if (Thread.currentThread().equals(builder.join())) {
        Await.until(() -> !runs(waiter.join(), "org.consulkv.http."));
      }
      return !request.restText().equals("take");
    }
  }

  private static Optional<Thread> blockedLoop() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(it -> it.getState() == Thread.State.BLOCKED && runs(it, LazyRoutes.class.getName()))
        .findAny();
  }

  private static boolean runs(Thread thread, String classPrefix) {
    return Stream.of(thread.getStackTrace())
        .anyMatch(it -> it.getClassName().startsWith(classPrefix));
  }

  @ParameterizedTest
  @CsvSource({"take, give-up", "give-up, take"})
  void runInTheOrderInWhichTheyWereRead(String first, String second) throws IOException {
    try (var api = new RunningApi();
        RawClient one = accepted(api);
        RawClient other = accepted(api)) {
      api.agent.extensions().add(new SlowRoutes());

      one.put("/v1/test/" + first, "");
      builder.join();
      other.put("/v1/test/" + second, "");

      assertThat(one.answer().status()).isEqualTo(200);
      assertThat(other.answer().status()).isEqualTo(200);
      assertThat(executed).containsExactly(first, second);
    }
  }

  @Test
  void doNotWaitForOneWhoseBodyIsMissing() throws IOException {
    try (var api = new RunningApi();
        RawClient one = accepted(api);
        RawClient other = accepted(api)) {
      api.agent.extensions().add(new SlowRoutes());

      one.send("PUT /v1/test/take HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\n");
      builder.join();

      assertThat(other.put("/v1/test/give-up", "").answer().status()).isEqualTo(200);
    }
  }

  /// Successive connections get different loops.
  private static RawClient accepted(RunningApi api) throws IOException {
    RawClient client = api.client();
    assertThat(client.get("/v1/kv/a").answer().status()).isEqualTo(404);
    return client;
  }
}
