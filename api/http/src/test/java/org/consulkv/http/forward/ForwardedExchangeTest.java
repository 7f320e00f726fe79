package org.consulkv.http.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.DefaultEventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.TestNetwork;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.ResponseSettings;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.server.engine.error.ApiException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwardedExchangeTest {
  private final DefaultEventLoop loop = new DefaultEventLoop();

  @AfterEach
  void stop() {
    var _ = loop.shutdownGracefully();
  }

  /// Happens if another agent forwards a snapshot as an ordinary message, which is an error of that
  /// agent.
  @Test
  void refusesRequestsThatNeedAStream() {
    ForwardedExchange exchange = exchange("PUT", "/v1/snapshot");

    assertThatThrownBy(exchange::bodyStream).isInstanceOf(ApiException.class);
    assertThatThrownBy(() -> exchange.stream(Response.text(200, "")))
        .isInstanceOf(ApiException.class);
  }

  @Test
  void refusesAPaddedAddressOfTheClient() {
    var settings = new ResponseSettings(false, "", Duration.ZERO, false);
    var origin =
        new RequestOrigin(
            "n1", "::1%" + "0".repeat(100_000), settings, false, 1, "dc1", Optional.empty());

    assertThatThrownBy(() -> ReceivedExchange.address(origin))
        .hasMessageContaining("malformed address");
  }

  @ParameterizedTest
  @CsvSource(
      useHeadersInDisplayName = true,
      textBlock =
          """
          congested, method, length, streamed
          true,      GET,    100000, true
          false,     GET,    100000, false
          true,      PUT,    100000, false
          true,      GET,    1000,   false
          """)
  void keepsLongReadsOffACongestedConnection(
      boolean congested, String method, int length, boolean streamed) {
    ForwardedExchange exchange =
        ScopedValue.where(CallAllowance.CURRENT, new Connection(congested))
            .call(() -> exchange(method, "/v1/kv/a"));

    exchange.send(Response.of(200).reportsWrite(method.equals("PUT")).body(new byte[length]));

    assertThat(ForwardedResponse.decode(exchange.answer().join()).isLong()).isEqualTo(streamed);
  }

  private record Connection(boolean isCongested) implements CallAllowance {
    @Override
    public void reserve(long bytes) {}
  }

  private ForwardedExchange exchange(String method, String target) {
    var settings = new ResponseSettings(false, "", Duration.ZERO, false);
    var origin = new RequestOrigin("n1", "", settings, false, 1, "dc1", Optional.empty());
    return new ForwardedExchange(
        new ForwardedRequest(method, target, List.of(), Bytes.EMPTY, 0, origin),
        loop,
        TestNetwork.positionsOfAClientAgent(),
        RequestGate.opened(),
        MemoryBudget.INPUT);
  }
}
