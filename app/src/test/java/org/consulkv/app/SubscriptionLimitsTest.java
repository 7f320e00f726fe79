package org.consulkv.app;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.SubscriptionMessages.request;
import static org.consulkv.app.SubscriptionMessages.summary;

import io.grpc.ConnectivityState;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.consulkv.app.GrpcSubscriber.Call;
import org.consulkv.interop.rpc.method.ConsulMethods;
import org.consulkv.interop.rpc.subscribe.Subscriptions;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.state.codec.MessageWriter;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Subscribes on a port of the test's own, to count the reads of the API and to control time and
/// the server's contact with a leader.
@ProcessTier
class SubscriptionLimitsTest {
  /// The share of one host.
  private static final int MAX_STREAMS = 1000;

  /// One host gets seven eighths of what is not reserved for the server.
  private static final long MEMORY_BYTES = MAX_STREAMS * 2048L * 8 / 7 * 16 / 15 + 1024;

  private static final Duration MAX_LEADERLESS = Duration.ofSeconds(1);
  private static final RpcPeer PEER = new RpcPeer("127.0.0.1:1", "", "", false, "");
  private static final byte[] WEB = request("web", "").toByteArray();

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger openReads = new AtomicInteger();
  private final AtomicInteger readBytes = new AtomicInteger();

  /// The API begins no read before this is complete.
  private volatile CompletableFuture<Boolean> held = CompletableFuture.completedFuture(true);

  private volatile long memoryBytes = MEMORY_BYTES;
  private volatile Duration lastContact = Duration.ZERO;
  private TestAgent server;
  private Subscriptions subscriptions;
  private Channel listener;
  private GrpcSubscriber client;

  private final class State implements Subscriptions.ServerState {
    @Override
    public boolean isServing() {
      return true;
    }

    @Override
    public Duration lastContact() {
      return lastContact;
    }

    @Override
    public CallerId identify(String secret, CallerId address) {
      return secret.isEmpty() ? address : CallerId.ofToken(secret);
    }
  }

  /// Consumes the first byte.
  private final class Transport extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      subscriptions.serve(context.pipeline(), PEER);
      context.fireChannelRead(((ByteBuf) bytes).skipBytes(1));
      context.pipeline().remove(this);
    }
  }

  @BeforeEach
  void start() throws IOException {
    server = new TestAgent("");
    server.awaitRegistered();
    var methods = new ConsulMethods(server.agent, server.takeover());
    var api = methods.subscriptionRead();
    RpcMethods.RpcHandler counted =
        request -> {
          reads.incrementAndGet();
          openReads.incrementAndGet();
          var answer =
              held.isDone() ? api.answer(request) : held.thenCompose(_ -> api.answer(request));
          var _ = answer.thenAccept(reply -> readBytes.addAndGet(reply.length()));
          var _ = answer.whenComplete((_, _) -> openReads.decrementAndGet());
          return answer;
        };
    subscriptions =
        new Subscriptions(
            counted,
            methods.peeringRead(),
            new State(),
            MAX_LEADERLESS,
            new Account(() -> memoryBytes));
    int port = FreePort.next();
    listener =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(new Transport());
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), port)
            .syncUninterruptibly()
            .channel();
    client = new GrpcSubscriber(port);
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    loop.shutdownGracefully(0, 1, SECONDS).syncUninterruptibly();
    server.close();
  }

  private void register(String id, String status, int noteBytes) {
    String body =
        """
        {"Node": "a", "Address": "10.0.0.1", "Service": {"ID": "%s", "Service": "web"},
         "Check": {"CheckID": "%1$s", "Name": "alive", "ServiceID": "%1$s", "Status": "%s",
           "Notes": "%s"}}
        """
            .formatted(id, status, "n".repeat(noteBytes));
    assertThat(server.put("/v1/catalog/register", body)).isEqualTo("200 true");
  }

  @Test
  void readsOnceForAllSubscribersAndFreesWhatTheyLeave() throws Exception {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < MAX_STREAMS; i++) {
      calls.add(client.subscribe(WEB));
    }
    for (Call call : calls) {
      assertThat(summary(call.event())).isEqualTo("end of snapshot");
    }
    assertThat(client.subscribe(WEB).status()).matches("RESOURCE_EXHAUSTED .* subscriptions");
    Await.until(() -> openReads.get() == 1);
    int before = reads.get();

    register("web1", "passing", 0);
    for (Call call : calls) {
      assertThat(summary(call.event())).isEqualTo("add web1 passing");
    }
    assertThat(reads.get() - before).isLessThanOrEqualTo(2);

    calls.forEach(Call::cancel);
    Await.until(() -> openReads.get() == 0);
    assertThat(summary(client.subscribe(WEB).event())).isEqualTo("add web1 passing");
  }

  @Test
  void readsOnlyTheChangedInstanceAlsoForASubscriberThatJoins() throws Exception {
    register("large", "passing", 100_000);
    Call first = client.subscribe(WEB);
    assertThat(summary(first.event())).isEqualTo("add large passing");
    assertThat(summary(first.event())).isEqualTo("end of snapshot");

    register("web1", "passing", 0);
    assertThat(summary(first.event())).isEqualTo("add web1 passing");
    Call second = client.subscribe(WEB);

    assertThat(List.of(summary(second.event()), summary(second.event()), summary(second.event())))
        .containsExactly("add large passing", "add web1 passing", "end of snapshot");
    assertThat(readBytes.get()).isBetween(100_000, 110_000);
  }

  @Test
  void startsFewReadsAtATimeAndCountsLongNames() throws Exception {
    // Calls that wait for the connection could be overtaken by the last one.
    Await.until(() -> client.channel.getState(true) == ConnectivityState.READY);
    held = new CompletableFuture<>();
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < MAX_STREAMS - 2; i++) {
      calls.add(client.subscribe(request("service-" + i, "").toByteArray()));
    }

    assertThat(client.subscribe(request("n".repeat(1_900), "").toByteArray()).status())
        .matches("RESOURCE_EXHAUSTED .* subscriptions");
    Await.until(() -> reads.get() >= 32);
    assertThat(reads).hasValue(32);

    held.complete(true);
    for (Call call : calls) {
      assertThat(summary(call.event())).isEqualTo("end of snapshot");
    }
  }

  @Test
  void servesASecondTokenOfAnAgentWhoseFirstHasTakenAllItCan() throws Exception {
    byte[] noisy = request("web", "noisy").toByteArray();
    List<Call> calls =
        IntStream.range(0, MAX_STREAMS - 1).mapToObj(_ -> client.subscribe(noisy)).toList();
    for (Call call : calls) {
      assertThat(summary(call.event())).isEqualTo("end of snapshot");
    }
    assertThat(summary(client.subscribe(noisy).event())).isEqualTo("end of snapshot");
    assertThat(client.subscribe(noisy).status()).startsWith("RESOURCE_EXHAUSTED");

    Call other = client.subscribe(request("web", "other").toByteArray());

    assertThat(summary(other.event())).isEqualTo("end of snapshot");
  }

  @Test
  void aSlowReaderSkipsToTheLatestStateAndDelaysNobody() throws Exception {
    register("large", "passing", 4 * GrpcSubscriber.WINDOW_BYTES);
    Call slow = client.subscribe(WEB);
    Await.until(slow::isAnswered);
    Call fast = client.subscribe(WEB);
    assertThat(summary(fast.event())).isEqualTo("add large passing");
    assertThat(summary(fast.event())).isEqualTo("end of snapshot");
    for (String status : List.of("passing", "critical", "warning")) {
      register("web1", status, 0);
      assertThat(summary(fast.event())).isEqualTo("add web1 " + status);
    }

    assertThat(List.of(summary(slow.event()), summary(slow.event()), summary(slow.event())))
        .containsExactly("add large passing", "end of snapshot", "add web1 warning");
  }

  @Test
  void resetsInsteadOfSendingAnEventThatClientsRefuseAsTooLong() throws Exception {
    memoryBytes = 100 << 20; // the instances count too
    int instances = 12;
    IntStream.range(0, instances).forEach(i -> register("web" + i, "passing", 400_000));
    Call call = client.subscribe(WEB);
    for (int i = 0; i < instances; i++) {
      assertThat(summary(call.event())).startsWith("add web");
    }
    assertThat(summary(call.event())).isEqualTo("end of snapshot");

    server.put("/v1/catalog/register", "{\"Node\": \"a\", \"Address\": \"10.0.0.2\"}");
    assertThat(call.status()).startsWith("ABORTED");
  }

  @Test
  void sendsASnapshotWithoutALeaderAndThenDismissesTheAgent() throws Exception {
    lastContact = MAX_LEADERLESS.plusMillis(1);
    Call call = client.subscribe(WEB);
    assertThat(summary(call.event())).isEqualTo("end of snapshot");
    assertThat(call.status()).isEqualTo("UNAVAILABLE No cluster leader");
    Await.until(() -> client.channel.getState(false) != ConnectivityState.READY);
  }

  @Test
  void refusesBadCallsAndKeepsTheConnection() throws Exception {
    Call open = client.subscribe(WEB);
    assertThat(summary(open.event())).isEqualTo("end of snapshot");
    MessageWriter otherTopic = request("web", "");
    otherTopic.number(1, 3);

    assertThat(client.call("peering.Service/List", WEB).status()).startsWith("UNIMPLEMENTED");
    assertThat(
            client
                .call(
                    "hashicorp.consul.internal.operator.OperatorService/TransferLeader",
                    new byte[0])
                .status())
        .matches("UNIMPL.* send the request to a server");
    assertThat(client.subscribe(otherTopic.toByteArray()).status()).matches("UNIMPL.* topic 3");
    assertThat(client.subscribe(new byte[] {0x12, 9}).status()).matches("INVALID_ARG.* malformed");
    assertThat(client.subscribe(request("", "").toByteArray()).status()).endsWith("no service");
    assertThat(client.subscribe(new byte[1 << 20]).status()).matches("RESOURCE_EX.* too long");

    register("web1", "passing", 0);
    assertThat(summary(open.event())).isEqualTo("add web1 passing");
  }

  private EmbeddedChannel rawConnection() {
    // Netty takes a connection for that of a server by its parent.
    var channel = new EmbeddedChannel(listener, DefaultChannelId.newInstance(), true, false);
    channel.freezeTime();
    subscriptions.serve(channel.pipeline(), PEER);
    return channel;
  }

  private EmbeddedChannel greetedConnection() {
    EmbeddedChannel channel = rawConnection();
    channel.writeInbound(Unpooled.copiedBuffer("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", US_ASCII));
    send(channel, "000000 04 00 00000000");
    return channel;
  }

  /// @param frames in hexadecimal: length, type, flags, stream and content of each
  private static void send(EmbeddedChannel channel, String frames) {
    channel.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(frames.replace(" ", ""))));
  }

  private static String output(EmbeddedChannel channel) {
    var hex = new StringBuilder();
    for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
      hex.append(ByteBufUtil.hexDump(bytes));
      bytes.release();
    }
    return hex.toString();
  }

  private static void pass(EmbeddedChannel channel, int seconds) {
    for (int i = 0; i < seconds; i++) {
      channel.advanceTimeBy(1, SECONDS);
      channel.runPendingTasks();
    }
  }

  @Test
  void keepsAnAgentThatPingsAndDisconnectsASilentOne() {
    EmbeddedChannel channel = greetedConnection();
    for (int i = 0; i < 10; i++) {
      pass(channel, 30);
      send(channel, "000008 06 00 00000000 0102030405060708");
      assertThat(output(channel)).endsWith("000008060100000000" + "0102030405060708");
    }
    pass(channel, 61);
    assertThat(output(channel)).startsWith("000008060000000000");
    assertThat(channel.isOpen()).isTrue();
    pass(channel, 60);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void closesAConnectionWithoutAPreface() {
    EmbeddedChannel channel = rawConnection();
    pass(channel, 10);
    assertThat(channel.isOpen()).isFalse();
  }

  /// The head of a subscription, which announces a request.
  private static String headers(int stream) {
    return headers(stream, GrpcSubscriber.SUBSCRIBE, "");
  }

  /// @param more further header fields, in hexadecimal HPACK
  private static String headers(int stream, String method, String more) {
    String fields = "838604" + "%02x".formatted(method.length() + 1) + hex("/" + method) + more;
    return "%06x 01 04 %08x %s".formatted(fields.length() / 2, stream, fields);
  }

  private static String hex(String text) {
    return HexFormat.of().formatHex(text.getBytes(US_ASCII));
  }

  @Test
  void countsTheHeadersOfACallWhoseRequestHasNotArrived() {
    String method = "hashicorp.consul.internal.peering.PeeringService/PeeringList";
    String token = "000e" + hex("x-consul-token") + "7fb916" + hex("t".repeat(3_000));
    int fitting = MAX_STREAMS / 3;
    EmbeddedChannel channel = greetedConnection();

    IntStream.range(0, fitting).forEach(i -> send(channel, headers(2 * i + 1, method, token)));
    assertThat(output(channel)).doesNotContain(hex("too many subscriptions"));

    send(channel, headers(2 * fitting + 1, method, token));
    assertThat(output(channel)).contains(hex("too many subscriptions"));
  }

  @Test
  void endsACallWhoseRequestDoesNotArrive() {
    EmbeddedChannel channel = greetedConnection();
    send(channel, headers(1));
    String timedOut = hex("the request did not arrive");
    pass(channel, 9);
    assertThat(output(channel)).doesNotContain(timedOut);
    pass(channel, 1);
    assertThat(output(channel)).contains(timedOut);
  }

  @Test
  void closesAConnectionThatResetsStreamsRapidly() {
    EmbeddedChannel channel = greetedConnection();
    send(
        channel,
        IntStream.range(0, 5000)
            .map(i -> 2 * i + 1)
            .mapToObj(stream -> headers(stream) + "000004 03 00 %08x 00000008".formatted(stream))
            .collect(joining()));
    assertThat(output(channel))
        .as("GOAWAY with ENHANCE_YOUR_CALM")
        .containsPattern("070000000000.{8}0000000b");
    assertThat(channel.isOpen()).isFalse();
  }
}
