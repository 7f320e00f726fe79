package org.consulkv.http.forward;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.TestNetwork;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.ResponseSettings;
import org.consulkv.http.security.audit.AccessLog;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.telemetry.log.RequestLog;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ForwardedRequestHandlerTest {
  private static final String FLOODING = "10.0.0.1:1";
  private static final int FLOOD = 2_000;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final RpcMethods methods = new RpcMethods();
  private final List<String> handled = new ArrayList<>();

  @BeforeEach
  void start() {
    new ForwardedRequestHandler(
            (_, target, _, _) -> Optional.of(handler(target)),
            1 << 10,
            channel::eventLoop,
            TestNetwork.positionsOfAClientAgent(),
            ProcessResources.system(),
            new VirtualTime(),
            new AccessLog(RequestLog.NO_WARNINGS))
        .addTo(methods, 1 << 20);
  }

  private RequestHandler handler(String target) {
    return new RequestHandler() {
      @Override
      public long bodyLimit() {
        return 0;
      }

      @Override
      public CallerId callerId(CallerId address) {
        CallerId caller = target.endsWith("?token=known") ? CallerId.ofToken("known") : address;
        return target.startsWith("/v1/session/renew/") ? caller.reserve() : caller;
      }

      @Override
      public void handle(Exchange exchange) {
        handled.add(target);
        exchange.send(Response.of(200));
      }
    };
  }

  private CompletableFuture<ForwardedResponse> forward(
      String agent, String client, String target, Bytes body) {
    var origin =
        new RequestOrigin(
            "", client, new ResponseSettings(false, "", Duration.ZERO, false), false, 1, "dc1");
    var request = new ForwardedRequest("PUT", target, List.of(), body, body.length(), origin);
    Bytes encoded = ApiCalls.API.encodeRequest(request);
    return new RpcPeer(agent, "", "")
        .calls(() -> methods.handler(ApiCalls.API.name()).orElseThrow().answer(encoded))
        .thenApply(ForwardedResponse::decode);
  }

  private void runLoop() {
    do {
      channel.runPendingTasks();
    } while (channel.hasPendingTasks());
  }

  @Test
  void aFloodOfOneAgentDelaysNoOtherAgentTokenOrRenewalWhateverClientsItClaims() {
    for (int i = 0; i < FLOOD; i++) {
      var _ = forward(FLOODING, "10.1." + i / 256 + "." + i % 256, "/v1/kv/flood", Bytes.EMPTY);
    }
    var _ = forward("10.0.0.2:1", "127.0.0.1", "/v1/kv/other", Bytes.EMPTY);
    var _ = forward(FLOODING, "127.0.0.1", "/v1/session/renew/1", Bytes.EMPTY);
    var _ = forward(FLOODING, "127.0.0.1", "/v1/kv/a?token=known", Bytes.EMPTY);
    runLoop();
    assertThat(handled).hasSize(FLOOD + 3);
    assertThat(handled.subList(0, 25))
        .contains("/v1/kv/a?token=known", "/v1/kv/other", "/v1/session/renew/1");
  }

  @Test
  void refusesTheFloodingAgentWithATimeToRetry() {
    Bytes body = Bytes.owning(new byte[512 << 10]);
    CompletableFuture<ForwardedResponse> last = forward(FLOODING, "", "/v1/kv/flood", body);
    for (int i = 0; i < FLOOD && !last.isDone(); i++) {
      last = forward(FLOODING, "", "/v1/kv/flood", body);
    }
    assertThat(last.resultNow().status()).isEqualTo(429);
    assertThat(new String(last.resultNow().lines().shared(), ISO_8859_1))
        .contains("Retry-After: 1");
    CompletableFuture<ForwardedResponse> other = forward("10.0.0.2:1", "", "/v1/kv/other", body);
    runLoop();
    assertThat(other.resultNow().status()).isEqualTo(200);
  }
}
