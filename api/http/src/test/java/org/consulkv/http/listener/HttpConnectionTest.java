package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.SystemClock;
import org.consulkv.rpc.SocketTransport;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@MethodSource("org.consulkv.rpc.SocketTransport#available")
@Isolated
class HttpConnectionTest {
  private static final int LIMIT_BYTES = 200_000;
  private static final int HEADER_BYTES = 1 << 20;

  @Parameter SocketTransport transport = SocketTransport.NIO;

  private final MemoryBudget input = new MemoryBudget(LIMIT_BYTES, new SystemClock());
  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  private SocketAddress serve(RequestHandlers application) throws IOException {
    return serve(application, input);
  }

  private SocketAddress serve(RequestHandlers application, MemoryBudget budget) throws IOException {
    HttpListener listener =
        HttpListener.start(
            EchoApplication.config(EchoApplication.loopback(), 200, HEADER_BYTES, budget),
            application,
            transport,
            null);
    opened.add(listener);
    return listener.addresses().getFirst();
  }

  private RawClient client(SocketAddress address) throws IOException {
    RawClient client = RawClient.to(address);
    opened.add(client);
    return client;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 20})
  void handlesOtherConnectionsBetweenPipelinedRequests(int noisyClients) throws Exception {
    int requestsEach = 1000;
    var begun = new CountDownLatch(1);
    var othersAreThere = new CountDownLatch(1);
    var noisy = new AtomicInteger();
    var noisyBeforeOther = new AtomicInteger();
    SocketAddress address =
        serve(
            counting(target -> {
              if (target.equals("/other")) {
                noisyBeforeOther.set(noisy.get());
              } else if (noisy.getAndIncrement() == 0) {
                begun.countDown();
                awaitQuietly(othersAreThere);
              }
            }),
            MemoryBudget.INPUT);
    RawClient other = client(address);
    String requests = "GET /g HTTP/1.1\r\nHost: x\r\n\r\n".repeat(requestsEach);

    List<RawClient> clients = new ArrayList<>();
    clients.add(client(address).send(requests));
    begun.await();
    for (int i = 1; i < noisyClients; i++) {
      clients.add(client(address).send(requests));
    }
    other.get("/other");
    othersAreThere.countDown();

    assertThat(other.answer().status()).isEqualTo(200);
    assertThat(noisyBeforeOther.get())
        .isLessThanOrEqualTo(2 * noisyClients * HttpLimits.REQUESTS_PER_SLICE);
    for (RawClient client : clients) {
      for (int i = 0; i < requestsEach; i++) {
        assertThat(client.answer().status()).isEqualTo(200);
      }
    }
  }

  private interface OnRequest {
    void accept(String target);
  }

  private static RequestHandlers counting(OnRequest onRequest) {
    return (HttpRequest head, SocketAddress client) ->
        new RequestHandler() {
          @Override
          public long bodyLimit() {
            return 0;
          }

          @Override
          public void handle(Exchange exchange) {
            onRequest.accept(head.uri());
            exchange.send(Response.text(200, "ok"));
          }
        };
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void answersAllRequestsAfterTheClientClosedItsHalf() throws Exception {
    SocketAddress address = serve(new EchoApplication());
    int requests = 5000;

    String answers =
        client(address)
            .exchange(
                "GET /a HTTP/1.1\r\nHost: x\r\n\r\n"
                    .repeat(requests)
                    .getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));

    assertThat(answers.split("GET /a ", -1).length - 1).isEqualTo(requests);
  }

  @Test
  void closesConnectionsWhoseBodiesUseTooMuchMemory() throws Exception {
    SocketAddress address = serve(new EchoApplication());
    String most = "x".repeat(EchoApplication.BODY_LIMIT - 1);
    for (int i = 0; i < 20; i++) {
      client(address).send("PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n" + most);
    }
    Await.until(() -> input.heldBytes() > 0);

    assertThat(client(address).put("/b", "small").answer().text()).isEqualTo("PUT /b small");
    assertThat(input.heldBytes()).isLessThanOrEqualTo(LIMIT_BYTES);
  }

  @Test
  void closesConnectionsWhoseHeadersUseTooMuchMemory() throws Exception {
    SocketAddress address = serve(new EchoApplication());
    String beginning = "GET /" + "a".repeat(100_000);
    for (int i = 0; i < 20; i++) {
      client(address).send(beginning);
    }
    Await.until(() -> input.heldBytes() > 0);

    assertThat(client(address).get("/b").answer().text()).isEqualTo("GET /b ");
    assertThat(input.heldBytes()).isLessThanOrEqualTo(LIMIT_BYTES);
  }

  @Test
  void countsARequestUntilItIsAnswered() throws Exception {
    var application = new EchoApplication();
    SocketAddress address = serve(application);
    RawClient client = client(address);
    for (int i = 0; i < 10; i++) {
      client.put("/" + "a".repeat(30_000), "x".repeat(50_000));
      assertThat(client.answer().status()).isEqualTo(200);
    }
    Await.until(() -> input.heldBytes() == 0);

    client.send("PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: 90000\r\n\r\n");
    client.send("x".repeat(80_000));
    Await.until(() -> input.heldBytes() > 0);
    client.close();
    Await.until(() -> input.heldBytes() == 0);
    assertThatCode(() -> client(address).get("/c").answer()).doesNotThrowAnyException();
  }

  @Test
  void keepsTheBodyOfADelayedRequestWhenTheConnectionCloses() throws Exception {
    assertThat(abandonedRequest("value").body()).asString(UTF_8).isEqualTo("value");
  }

  @Test
  void keepsOnlyTheLengthOfALongBodyWhenTheConnectionCloses() throws Exception {
    Exchange exchange = abandonedRequest("x".repeat(MemoryBudget.SMALL_BYTES + 1));
    assertThat(exchange.body()).isEmpty();
    assertThat(exchange.bodyLength()).isEqualTo(MemoryBudget.SMALL_BYTES + 1);
  }

  @Test
  void keepsTheLengthOfABodyThatAnotherThreadEvicted() throws IOException {
    var handled = new CompletableFuture<Exchange>();
    Runnable evict = () -> input.begin(() -> {}).progress(Long.MAX_VALUE, LIMIT_BYTES);
    SocketAddress address =
        serve((_, _) -> {
          CompletableFuture.runAsync(evict, Thread::startVirtualThread).join();
          return capturing(handled);
        });
    client(address).put("/" + "a".repeat(MemoryBudget.SMALL_BYTES), "value");
    Await.until(handled::isDone);
    assertThat(handled.join().body()).isEmpty();
    assertThat(handled.join().bodyLength()).isEqualTo(5);
  }

  private Exchange abandonedRequest(String body) throws Exception {
    var delayed = new CompletableFuture<Exchange>();
    client(serve((_, _) -> capturing(delayed))).put("/a", body);
    Await.until(delayed::isDone);
    opened.removeFirst().close();
    return delayed.join();
  }

  private static RequestHandler capturing(CompletableFuture<Exchange> handled) {
    return new RequestHandler() {
      @Override
      public long bodyLimit() {
        return HttpLimits.BODY_BYTES;
      }

      @Override
      public void handle(Exchange exchange) {
        handled.complete(exchange);
      }
    };
  }
}
