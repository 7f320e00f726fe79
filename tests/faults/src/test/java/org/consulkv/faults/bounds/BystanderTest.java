package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BystanderTest {
  @Test
  void toleratesAFewRefusals() throws IOException {
    assertThat(complaintAfter(2)).isEmpty();
  }

  @Test
  void complainsOfManyRefusalsAlthoughEachRequestSucceedsInTheEnd() throws IOException {
    assertThat(complaintAfter(20).orElse("")).contains("refused 20 times");
  }

  private static Optional<String> complaintAfter(int refusals) throws IOException {
    var left = new AtomicInteger(refusals);
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          boolean refuses = left.getAndDecrement() > 0;
          String answer = exchange.getRequestMethod().equals("PUT") ? "true" : "value";
          byte[] body = (refuses ? "the server is overloaded" : answer).getBytes(UTF_8);
          exchange.sendResponseHeaders(refuses ? 503 : 200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try (var bystander = new Bystander(server.getAddress().getPort())) {
      bystander.awaitRound();
      return bystander.takeComplaint();
    } finally {
      server.stop(0);
    }
  }
}
