package org.consulkv.http.forward;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.DefaultEventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.ResponseSettings;
import org.consulkv.node.router.ReadYourWrites;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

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
    var settings = new ResponseSettings(false, "", Duration.ZERO);
    var request =
        new ForwardedRequest(
            "PUT",
            "/v1/snapshot",
            List.of(),
            Bytes.EMPTY,
            0,
            new RequestOrigin("n1", "", settings, false, 1, "dc1"),
            false);
    var exchange =
        new ForwardedExchange(
            request,
            loop,
            new ReadYourWrites(Optional.empty(), new VirtualTime()),
            RequestGate.opened());
    assertThatThrownBy(exchange::bodyStream).isInstanceOf(ApiException.class);
    assertThatThrownBy(() -> exchange.stream(Response.text(200, "")))
        .isInstanceOf(ApiException.class);
  }

  @Test
  void refusesAPaddedAddressOfTheClient() {
    var settings = new ResponseSettings(false, "", Duration.ZERO);
    var origin = new RequestOrigin("n1", "::1%" + "0".repeat(100_000), settings, false, 1, "dc1");

    assertThatThrownBy(() -> ForwardedExchange.address(origin))
        .hasMessageContaining("malformed address");
  }
}
