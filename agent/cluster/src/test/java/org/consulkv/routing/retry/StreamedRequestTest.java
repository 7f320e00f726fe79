package org.consulkv.routing.retry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.routing.router.FakeCluster;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.gateway.Destination;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class StreamedRequestTest {
  private final FakeCluster cluster = new FakeCluster();

  @BeforeEach
  void two() {
    cluster.server("one", "dc1");
    cluster.server("two", "dc1");
  }

  /// The first server fails; the other one returns the request as its answer.
  private void firstServerFails(Reason reason, boolean whenItHasReadAll) {
    cluster.streams =
        (_, request) -> {
          byte[] got = whenItHasReadAll || cluster.asked.size() > 1 ? request.readAllBytes() : null;
          if (cluster.asked.size() == 1) {
            throw new RpcException(reason, "not yet");
          }
          return new ByteArrayInputStream(got);
        };
  }

  private String send(InputStream request) throws IOException {
    return new String(exchange(request).join().readAllBytes(), UTF_8);
  }

  private CompletableFuture<InputStream> exchange(InputStream request) {
    return RawRequest.stream(
        cluster.router(1, 10),
        Routable.Role.FIRST,
        Destination.ANY_SERVER,
        new StreamedRequest("long", request),
        Runnable::run);
  }

  private static InputStream oneTimeStream(String text) {
    return new SequenceInputStream(InputStream.nullInputStream(), rewindableStream(text));
  }

  private static InputStream rewindableStream(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  @Test
  void retriesIfTheFirstServerReadNothing() throws IOException {
    firstServerFails(Reason.UNREACHABLE, false);
    assertThat(send(oneTimeStream("all of it"))).isEqualTo("all of it");
  }

  @ParameterizedTest
  @EnumSource(names = {"UNREACHABLE", "NO_LEADER"})
  void rewindsTheRequestForTheNextServer(Reason reason) throws IOException {
    firstServerFails(reason, true);
    assertThat(send(rewindableStream("all of it"))).isEqualTo("all of it");
  }

  @ParameterizedTest
  @CsvSource({
    "NO_LEADER, No cluster leader",
    "UNREACHABLE, rpc error: no server answered: not yet"
  })
  void saysWhyTheServersThatItKnowsDidNotAnswer(Reason reason, String expected) {
    cluster.streams =
        (_, _) -> {
          cluster.time.advance(FakeCluster.HOLD);
          throw new RpcException(reason, "not yet");
        };
    assertThat(exchange(rewindableStream("")).exceptionNow()).hasMessage(expected);
  }

  @Test
  void doesNotRetryAPartlyReadRequest() {
    firstServerFails(Reason.UNREACHABLE, true);
    assertThatThrownBy(() -> send(oneTimeStream("all of it")))
        .hasCauseInstanceOf(ApiException.class);
    assertThat(cluster.asked).hasSize(1);
  }
}
