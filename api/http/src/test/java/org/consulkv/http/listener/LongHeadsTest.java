package org.consulkv.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class LongHeadsTest {
  private static final int CLIENTS = 32;
  private static final String LONG = "a".repeat(HttpLimits.SHORT_HEAD_BYTES + 1000);

  private final List<String> opened = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final List<AutoCloseable> clients = new ArrayList<>();
  private final EchoApplication echo = new EchoApplication();
  private final HttpListener listener =
      HttpListener.start(
          EchoApplication.config(EchoApplication.loopback(), 0, 1 << 20, MemoryBudget.INPUT),
          this::open,
          null);
  private final SocketAddress address = listener.addresses().getFirst();

  LongHeadsTest() throws IOException {}

  private RequestHandler open(HttpRequest head, SocketAddress client) {
    if (head.uri().equals("/block")) {
      blocked.complete(true);
      released.join();
    } else if (!head.uri().equals("/first")) {
      opened.add(head.uri().equals("/short") ? "short" : "long");
    }
    return echo.open(head, client);
  }

  @AfterEach
  void close() throws Exception {
    released.complete(true);
    for (AutoCloseable client : clients) {
      client.close();
    }
    listener.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET /%s HTTP/1.1", "\n\nGET /?%s HTTP/1.1", "GET / HTTP/1.1\r\nX: %s"})
  void handlesAShortRequestBeforeLongHeadsThatArrivedEarlier(String start) throws IOException {
    List<RawClient> noisy = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      noisy.add(connect());
    }
    RawClient other = connect();
    blockTheLoop();
    for (RawClient client : noisy) {
      client.send(start.replace("%s", LONG) + "\r\nHost: a\r\n\r\n");
    }

    assertOvertakes(other);
    for (RawClient client : noisy) {
      assertThat(client.answer().status()).isEqualTo(200);
    }
  }

  @Test
  void handlesAShortRequestBeforeLongHeadsOfHttp2() throws IOException {
    List<RawHttp2Client> noisy = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      var client = new RawHttp2Client(address, 1 << 20);
      clients.add(client);
      noisy.add(client);
      client.sync();
    }
    RawClient other = connect();
    blockTheLoop();
    for (RawHttp2Client client : noisy) {
      var _ = client.get("/" + LONG);
    }

    assertOvertakes(other);
  }

  @Test
  void keepsTheOrderOfLongAndShortRequestsOnOneConnection() throws IOException {
    RawClient client = connect();
    List<String> targets =
        List.of("/" + LONG.repeat(5), "/a", "/" + LONG, "/b", "/" + LONG.repeat(50));
    for (String target : targets) {
      client.get(target);
    }

    for (String target : targets) {
      assertThat(client.answer().body().length()).isEqualTo(("GET " + target + " ").length());
    }
    assertThat(client.ended()).as("closed after a very long head").isTrue();
  }

  @Test
  void servesAddressesInTurn() {
    var channel = new EmbeddedChannel();
    channel.freezeTime();
    var heads = new LongHeads(channel.eventLoop());
    for (String client : List.of("10.0.0.1", "10.0.0.1", "10.0.0.1", "10.0.0.2")) {
      heads.add(
          CallerId.ofAddress(client),
          false,
          () -> {
            opened.add(client);
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
          });
    }

    channel.runPendingTasks();
    assertThat(opened).as("before the pause has ended").containsExactly("10.0.0.1");
    channel.advanceTimeBy(3, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
    assertThat(opened).containsExactly("10.0.0.1", "10.0.0.2");
  }

  @Test
  void finishesOneHeadOfAnAddressBeforeItBeginsTheNext() {
    var channel = new EmbeddedChannel();
    channel.freezeTime();
    var heads = new LongHeads(channel.eventLoop());
    CallerId client = CallerId.ofAddress("10.0.0.1");
    heads.add(client, false, () -> opened.add("new"));
    heads.add(client, true, () -> opened.add("begun"));

    channel.runPendingTasks();

    assertThat(opened).startsWith("begun");
  }

  private RawClient connect() throws IOException {
    RawClient client = RawClient.to(address);
    clients.add(client);
    assertThat(client.get("/first").answer().status()).isEqualTo(200);
    return client;
  }

  private void blockTheLoop() throws IOException {
    connect().get("/block");
    blocked.join();
  }

  private void assertOvertakes(RawClient other) throws IOException {
    other.get("/short");
    released.complete(true);
    Await.until(() -> List.copyOf(opened).size() == CLIENTS + 1);
    assertThat(opened.indexOf("short")).isLessThanOrEqualTo(1);
  }
}
