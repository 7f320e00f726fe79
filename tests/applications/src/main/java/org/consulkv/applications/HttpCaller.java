package org.consulkv.applications;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.LoadBalancer;
import org.consulkv.client.LoadBalancer.Options;

/// Calls through the balancer of the Java client, with the argument `next` or `call`, or through
/// the proxy whose URL is the argument. With `watch` it calls nothing, and prints each change of
/// the balancer as `call NANOS ok none` or `call NANOS ok some`.
final class HttpCaller {
  static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private HttpCaller() {}

  public static void main(String[] args) {
    switch (args[0]) {
      case "next" -> {
        LoadBalancer backends = balancer(Options.DEFAULT);
        Calls.repeat(() -> post(backends.next().orElseThrow().uri("http")));
      }
      case "call" -> {
        LoadBalancer backends = balancer(Options.DEFAULT);
        Calls.repeat(() -> backends.call(backend -> post(backend.uri("http"))));
      }
      // Its only instance is killed, which the default would keep in use.
      case "watch" -> watch(balancer(Options.DEFAULT.withEmptyGracePeriod(Duration.ZERO)));
      default -> Calls.repeat(() -> post(URI.create(args[0])));
    }
  }

  private static LoadBalancer balancer(Options options) {
    return ConsulClient.builderFromEnvironment()
        .build()
        .services()
        .balancer(Calls.SERVICE, options);
  }

  private static void watch(LoadBalancer backends) {
    for (String last = ""; ; LockSupport.parkNanos(1_000_000)) {
      String now = backends.next().isPresent() ? "some" : "none";
      if (!now.equals(last)) {
        System.out.println("call " + System.nanoTime() + " ok " + now);
      }
      last = now;
    }
  }

  /// Uses POST, because the JDK repeats a GET whose connection breaks.
  private static String post(URI uri) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .timeout(Calls.TIMEOUT)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException("status " + response.statusCode());
    }
    return response.body();
  }
}
