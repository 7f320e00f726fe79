package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.limits.memory.OutputBudget.Shared.NONE;

import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPInputStream;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.config.cluster.AddressConfig;
import org.consulkv.http.listener.RawHttp2Client.Stream;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.SystemClock;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated
class Http2ServerConnectionTest {
  private static final int CONNECTIONS = 5;
  private static final int WIDE = 1 << 30;

  private final EchoApplication echo = new EchoApplication();
  private final MemoryBudget input = new MemoryBudget(200_000, new SystemClock());
  private final Account streams = new Account(100_000);
  private final BlockingQueue<Exchange> held = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> largeAdmitted = new CompletableFuture<>();
  private final CompletableFuture<Boolean> resolved = new CompletableFuture<>();
  private final AtomicInteger handled = new AtomicInteger();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private HttpListener listener = start(Duration.ofMinutes(1));

  private HttpListener start(Duration headerTimeout) {
    var config =
        new ListenerConfig(
            List.of(EchoApplication.loopback()),
            List.of(),
            Duration.ofSeconds(5),
            headerTimeout,
            HttpConfig.Timeouts.NONE,
            AddressConfig.UnixSocketConfig.DEFAULT,
            CONNECTIONS,
            100_000,
            Map.of("X-Test", "yes", "Keep-Alive", "timeout=5"),
            1,
            input,
            streams);
    try {
      HttpListener started = HttpListener.start(config, this::open, null);
      opened.add(started);
      return started;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /// Requests below `/hold` are left to the test; those with a token have permissions.
  private RequestHandler open(HttpRequest head, SocketAddress client) {
    RequestHandler usual = echo.open(head, client);
    return new RequestHandler() {
      @Override
      public long bodyLimit() {
        return usual.bodyLimit();
      }

      @Override
      public CompletableFuture<Boolean> hasAnyPermission() {
        return head.headers().contains("unresolved")
            ? resolved
            : CompletableFuture.completedFuture(head.headers().contains("token"));
      }

      @Override
      public CallerId callerId(CallerId address) {
        return CallerId.ofToken(head.headers().get("token", ""));
      }

      @Override
      public CompletableFuture<Void> admitLarge() {
        return head.uri().equals("/doubtful") ? largeAdmitted : usual.admitLarge();
      }

      @Override
      public boolean streamsBody() {
        return head.uri().equals("/hold/upload");
      }

      @Override
      public void handle(Exchange exchange) {
        handled.incrementAndGet();
        if (head.uri().startsWith("/hold")) {
          held.add(exchange);
        } else {
          usual.handle(exchange);
        }
      }
    };
  }

  private RawHttp2Client client(int windowBytes) throws IOException {
    var client = new RawHttp2Client(listener.addresses().getFirst(), windowBytes);
    opened.add(client);
    return client;
  }

  @AfterEach
  void freesAllMemory() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
    assertThat(input.heldBytes()).isZero();
    assertThat(streams.usedBytes()).isZero();
  }

  @Test
  void answersStreamsIndependently() throws Exception {
    RawHttp2Client client = client(WIDE);
    Stream parked = client.get("/park");
    Stream put = client.request("PUT", "/b", false).send("body".getBytes(ISO_8859_1), true);

    assertThat(put.status()).isEqualTo(200);
    assertThat(put.text()).isEqualTo("PUT /b body");
    assertThat(put.header("x-test")).isEqualTo("yes");
    assertThat(put.header("keep-alive")).isEmpty();
    echo.parked.take().send(Response.text(404, "at last"));
    assertThat(parked.status()).isEqualTo(404);
  }

  @Test
  void compressesAndOmitsBodiesAsHttp1Does() throws Exception {
    RawHttp2Client client = client(WIDE);
    Stream compressed = client.get("/big", "accept-encoding", "gzip");
    Stream head = client.request("HEAD", "/big", true);

    assertThat(List.of(compressed.status(), head.status())).containsOnly(200);
    assertThat(new GZIPInputStream(new ByteArrayInputStream(compressed.bytes())).readAllBytes())
        .hasSize(100_000);
    assertThat(head.header("content-length")).isEqualTo("100000");
    assertThat(head.bytes()).isEmpty();
  }

  @Test
  void asksForABodyOnlyIfItIsNotTooLong() throws Exception {
    RawHttp2Client client = client(WIDE);
    Stream small = client.request("PUT", "/a", false, "expect", "100-continue");
    Stream large =
        client.request("PUT", "/a", false, "expect", "100-continue", "content-length", "200000");

    client.readUntil(() -> small.statuses.contains("100"));
    assertThat(small.send(new byte[1], true).status()).isEqualTo(200);
    assertThat(large.status()).isEqualTo(413);
    assertThat(large.awaitReset()).isEqualTo(Http2Error.NO_ERROR.code());
  }

  @Test
  void endsABodyThatNeverEnds() throws Exception {
    int bytes = (int) HttpLimits.DISCARDED_BODY_BYTES + EchoApplication.BODY_LIMIT + 1;
    Stream endless = client(WIDE).request("PUT", "/a", false).send(new byte[bytes], false);
    assertThat(endless.status()).isEqualTo(413);
  }

  @Test
  void opensNoWindowUntilALargeBodyIsAdmitted() throws Exception {
    RawHttp2Client client = client(WIDE);
    Stream put = client.request("PUT", "/doubtful", false, "content-length", "90000");
    put.send(new byte[65_535], false);
    client.sync();
    assertThat(put.window).isZero();

    largeAdmitted.complete(null);
    assertThat(put.send(new byte[90_000 - 65_535], true).status()).isEqualTo(200);
  }

  @Test
  void pausesOnlyTheStreamWhoseBodyIsNotRead() throws Exception {
    RawHttp2Client client = client(WIDE);
    Stream upload = client.request("PUT", "/hold/upload", false);
    int sent = 0;
    for (; upload.window > 0; client.sync()) {
      sent += (int) upload.window;
      upload.send(new byte[(int) upload.window], false);
      assertThat(sent).isLessThanOrEqualTo(2 * HttpLimits.STREAMED_BYTES);
    }
    assertThat(client.get("/other").status()).isEqualTo(200);

    var body = held.take().bodyStream();
    assertThat(body.readNBytes(sent)).hasSize(sent);
    upload.send(new byte[1], false).reset();
    assertThatThrownBy(body::readAllBytes).isInstanceOf(IOException.class);
  }

  @Test
  void sendsALongBodyAsFastAsTheWindowOpens() throws Exception {
    RawHttp2Client client = client(10);
    Stream download = client.get("/hold");
    var pieces = new AtomicInteger();
    Response.LongBody body =
        out -> {
          for (; pieces.get() < 50; pieces.incrementAndGet()) {
            out.write(new byte[HttpLimits.PIECE_BYTES]);
          }
        };
    held.take().send(Response.of(200).longBody(body, NONE));
    client.readUntil(() -> download.bytes().length == 10);
    assertThat(pieces.get()).isLessThanOrEqualTo(3);

    download.openWindow(WIDE);
    assertThat(download.status()).isEqualTo(200);
    assertThat(download.bytes()).hasSize(50 * HttpLimits.PIECE_BYTES);
  }

  @Test
  void resetsAStreamWhoseBodyCannotBeCompleted() throws Exception {
    RawHttp2Client client = client(WIDE);
    Stream download = client.get("/hold");
    Response.LongBody failing =
        _ -> {
          throw new IOException("half way");
        };
    held.take().send(Response.of(200).longBody(failing, NONE));

    assertThat(download.awaitReset()).isEqualTo(Http2Error.CANCEL.code());
    assertThat(client.get("/other").status()).isEqualTo(200);
  }

  @Test
  void resetsStreamsWithoutWindowWhenResponsesNeedTheirMemory() throws Exception {
    long before = OutputBudget.PROCESS.heldBytes();
    Stream stalled = client(0).get("/" + "a".repeat(5000));
    Await.until(() -> OutputBudget.PROCESS.heldBytes() >= before + 5000);

    Await.until(() -> {
      OutputBudget.PROCESS.charge(4 * HeapShare.OUTPUT.bytes(), OutputBudget.Shared.NONE).end();
      return OutputBudget.PROCESS.heldBytes() < before + 5000;
    });
    assertThat(stalled.awaitReset()).isEqualTo(Http2Error.CANCEL.code());
  }

  @Test
  void cancelsABlockingQueryWhoseStreamIsReset() throws Exception {
    client(WIDE).get("/park").reset();
    assertThat(echo.disconnected.take()).isEqualTo("GET /park ");
  }

  @Test
  void answersRequestsInProgressWhenItStops() throws Exception {
    RawHttp2Client client = client(WIDE);
    Stream parked = client.get("/park");
    Stream working = client.get("/hold");
    Exchange exchange = held.take();
    Thread stopping = Thread.startVirtualThread(() -> listener.stop(Duration.ofMinutes(5)));

    assertThat(client.awaitGoAway()).isEqualTo(Http2Error.NO_ERROR.code());
    assertThat(parked.status()).isEqualTo(200);
    exchange.send(Response.text(200, "done"));
    assertThat(working.status()).isEqualTo(200);
    client.assertClosed();
    client.close();
    stopping.join();
  }

  @Test
  void countsTheStreamsOfCallersWithoutPermissionsAsConnections() throws Exception {
    RawHttp2Client client = client(WIDE);
    Stream last = client.get("/park");
    for (int i = 1; i < CONNECTIONS; i++) {
      last = client.get("/park");
    }
    assertThat(client.get("/a").status()).isEqualTo(429);
    assertThat(client.get("/a", "token", "t").status()).isEqualTo(200);

    last.reset();
    echo.disconnected.take();
    assertThat(client.get("/a").status()).isEqualTo(200);
  }

  @Test
  void admitsStreamsAndFreesTheirAddressWhenTheirTokenTurnsOutToHavePermissions() throws Exception {
    RawHttp2Client client = client(WIDE);
    for (int i = 0; i < 2 * CONNECTIONS; i++) {
      client.get("/park", "unresolved", "t");
    }
    Stream put = client.request("PUT", "/b", false, "unresolved", "t").send(new byte[1], true);
    client.sync();
    assertThat(handled).hasValue(CONNECTIONS);

    resolved.complete(true);
    assertThat(put.status()).isEqualTo(200);
    client.sync();
    assertThat(echo.parked).hasSize(2 * CONNECTIONS);
    assertThat(client(WIDE).get("/a").status()).isEqualTo(200);
  }

  @Test
  void refusesWaitingStreamsWhenTheirTokenTurnsOutToHaveNoPermissions() throws Exception {
    RawHttp2Client client = client(WIDE);
    for (int i = 0; i < CONNECTIONS; i++) {
      client.get("/park", "unresolved", "t");
    }
    Stream waiting = client.get("/a", "unresolved", "t");
    client.sync();

    resolved.complete(false);
    assertThat(waiting.status()).isEqualTo(429);
    assertThat(handled).hasValue(CONNECTIONS);
    assertThat(streams.usedBytes()).isZero();
  }

  @Test
  void countsTheLookUpOfATokenAlthoughItsStreamWasReset() throws Exception {
    RawHttp2Client client = client(WIDE);
    client.get("/park");
    client.get("/park", "unresolved", "t").reset();
    client.sync();
    assertThat(streams.usedBytes()).isPositive();

    resolved.complete(true);
    client.sync();
    assertThat(streams.usedBytes()).isZero();
  }

  @Test
  void limitsTheStreamsOfEachTokenByMemory() throws Exception {
    RawHttp2Client client = client(WIDE);
    for (int i = 0; i < 100; i++) {
      client.get("/park", "token", "t");
    }
    assertThat(client.get("/a", "token", "t").status()).isEqualTo(429);
    assertThat(echo.parked).hasSizeBetween(4 * CONNECTIONS, 50);
    assertThat(client.get("/a", "token", "other").status()).isEqualTo(200);
  }

  @Test
  void limitsTheStreamsOfAConnectionThatNeverAcknowledgesTheSettings() throws Exception {
    listener.connectionsPerClient(10_000);
    RawHttp2Client client = client(WIDE);
    for (int i = 0; i < HttpLimits.STREAMS_PER_CONNECTION; i++) {
      client.get("/park");
    }
    assertThat(client.get("/a").awaitReset()).isEqualTo(Http2Error.REFUSED_STREAM.code());
    assertThat(echo.parked).hasSize(HttpLimits.STREAMS_PER_CONNECTION);
  }

  @Test
  void keepsNoRefusedStreamForAClientWithoutWindow() throws Exception {
    RawHttp2Client client = client(0);
    for (int i = 0; i < CONNECTIONS; i++) {
      client.get("/a");
    }
    assertThat(client.get("/a").awaitReset()).isEqualTo(Http2Error.REFUSED_STREAM.code());
  }

  @Test
  void startsNoUnlimitedWorkForStreamsThatAreResetAtOnce() throws Exception {
    RawHttp2Client client = client(WIDE);
    long start = System.nanoTime();
    for (int i = 0; i < 200; i++) {
      client.get("/hold").reset();
    }
    client.sync();
    long periods = 1 + (System.nanoTime() - start) / HttpLimits.ABANDONED_STREAM.toNanos();
    assertThat((long) handled.get()).isBetween(1L, periods * CONNECTIONS);
  }

  @Test
  void closesAConnectionWithTooManyResets() throws Exception {
    RawHttp2Client client = client(WIDE);
    for (int i = 0; i <= HttpLimits.RESETS; i++) {
      client.request("PUT", "/a", false, "token", "t").reset();
    }
    assertThat(client.awaitGoAway()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM.code());
  }

  @ParameterizedTest
  @ValueSource(bytes = {Http2FrameTypes.PING, Http2FrameTypes.SETTINGS})
  void answersAFloodOfControlFramesAndServesOthers(byte type) throws Exception {
    RawHttp2Client flooding = client(WIDE);
    var flood = new ByteArrayOutputStream();
    for (int i = 0; i < 3000; i++) {
      byte[] payload = new byte[type == Http2FrameTypes.PING ? 8 : 0];
      flood.writeBytes(RawHttp2Client.encode(type, 0, 0, payload));
    }
    flooding.write(flood.toByteArray());

    assertThat(client(WIDE).get("/a").status()).isEqualTo(200);
    assertThat(flooding.get("/a").status()).isEqualTo(200);
  }

  @Test
  void countsIncompleteHeadsInTheMemoryBudget() throws Exception {
    RawHttp2Client client = client(WIDE);
    client.frame(Http2FrameTypes.HEADERS, 0, 1, new byte[16_000]);
    client.frame(Http2FrameTypes.CONTINUATION, 0, 1, new byte[16_000]);
    Await.until(() -> input.heldBytes() > 32_000);

    MemoryBudget.Transfer other = input.begin(() -> {});
    other.reserve(200_000);
    other.end();
    client.assertClosed();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 16_000})
  void closesAConnectionWhoseHeadNeverEnds(int frameBytes) throws Exception {
    RawHttp2Client client = client(WIDE);
    client.frame(Http2FrameTypes.HEADERS, Http2Flags.END_STREAM, 1, new byte[1]);
    assertThatThrownBy(
            () -> {
              while (true) {
                client.frame(Http2FrameTypes.CONTINUATION, 0, 1, new byte[frameBytes]);
              }
            })
        .isInstanceOf(IOException.class);
  }

  @Test
  void closesAConnectionWhoseHeadIsSlow() throws Exception {
    listener = start(Duration.ofMillis(50));
    assertThatThrownBy(
            () -> {
              RawHttp2Client client = client(WIDE);
              client.frame(Http2FrameTypes.HEADERS, 0, 1, new byte[1]);
              client.readUntil(() -> false);
            })
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void refusesHeadsThatAreTooLarge() throws Exception {
    RawHttp2Client client = client(WIDE);
    String[] fields = "a ".repeat(2 * HttpLimits.HEADER_FIELDS + 2).split(" ", 0);
    assertThat(client.get("/a", fields).status()).isEqualTo(431);
    assertThat(client.get("/a", "a", "b".repeat(110_000)).status()).isEqualTo(431);
    assertThat(client.get("/a", "a", "b".repeat(90_000)).status()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ":scheme|http|:authority|a|:path|/a",
        ":method|GET|:authority|a|:path|/a",
        ":method|CONNECT|:authority|a",
        ":method|G T|:scheme|http|:authority|a|:path|/a",
        ":method| GET|:scheme|http|:authority|a|:path|/a",
        ":method|GET|:scheme|http|:authority|a|:path|/a b",
        ":method|GET|:scheme|http|:authority|a|:path|/a\r\nb",
        ":method|GET|:scheme|http|:authority|a|:path|http://b/a",
        ":method|GET|:scheme|http|:authority|a|:path|/a|:path|/b",
        ":method|GET|:scheme|http|:authority|a|:path|/a|:other|b",
        ":method|GET|:scheme|http|:authority|a|b|c|:path|/a",
        ":method|GET|:scheme|http|:authority|u@a|:path|/a",
        ":method|GET|:scheme|http|:authority|a|:path|/a|host|b",
        ":method|GET|:scheme|http|:authority|a|:path|/a|B|c",
        ":method|GET|:scheme|http|:authority|a|:path|/a|b|c\r\nd: e",
        ":method|GET|:scheme|http|:authority|a|:path|/a|transfer-encoding|chunked",
        ":method|PUT|:scheme|http|:authority|a|:path|/a|content-length|5",
        ":method|PUT|:scheme|http|:authority|a|:path|/a|content-length|-1"
      })
  void callsNoHandlerForAMalformedHead(String fields) throws Exception {
    RawHttp2Client client = client(WIDE);
    Stream stream = client.open(true, List.of(fields.split("[|]", -1)));
    client.readUntil(() -> stream.statuses.contains("400") || stream.resetCode > 0);
    assertThat(handled).hasValue(0);
    assertThat(client.get("/a").status()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 6})
  void callsNoHandlerIfTheBodyHasAnotherLengthThanDeclared(int length) throws Exception {
    Stream put = client(WIDE).request("PUT", "/a", false, "content-length", "5");
    assertThat(put.send(new byte[length], true).awaitReset())
        .isEqualTo(Http2Error.PROTOCOL_ERROR.code());
    assertThat(handled).hasValue(0);
  }
}
