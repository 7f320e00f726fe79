package org.consulkv.routing.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.api.LimitConfig;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.MetricsDump;
import org.consulkv.telemetry.metrics.MetricsHistory;
import org.consulkv.telemetry.metrics.SampleMetric;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// `limits.rpc_rate`, `limits.rpc_max_burst` and the metrics.
class RpcRateLimiterTest {
  private final FakeCluster cluster = new FakeCluster();
  private final VirtualTime time = cluster.time;
  private final Counts counts = new Counts();
  private LimitConfig limits = limits(2, 3);
  private final RpcRateLimiter rateLimiter = RpcRateLimiter.of(() -> limits, time, counts);

  private static LimitConfig limits(double rate, int burst) {
    LimitConfig all = LimitConfig.DEFAULT;
    return new LimitConfig(
        all.httpMaxConnsPerClient(),
        all.httpsHandshakeTimeout(),
        all.rpcHandshakeTimeout(),
        all.rpcMaxConnsPerClient(),
        all.rpcClientTimeout(),
        rate,
        burst,
        all.kvMaxValueSize(),
        all.txnMaxReqLen(),
        all.requests());
  }

  @BeforeEach
  void twoServers() {
    cluster.rateLimiter = rateLimiter;
    cluster.server("s1", "dc1");
    cluster.server("s2", "dc1");
  }

  private CompletableFuture<Bytes> call() {
    return FakeRequest.write().toServer(cluster.router(1, 10, Router.Leadership.NONE));
  }

  private boolean passes() {
    return !call().isCompletedExceptionally();
  }

  private int passed(int tries) {
    int passed = 0;
    for (int i = 0; i < tries; i++) {
      passed += passes() ? 1 : 0;
    }
    return passed;
  }

  @Test
  void refusesCallsBeyondTheRate() {
    assertThat(passed(10)).isEqualTo(3);
    assertThatThrownBy(() -> call().join())
        .cause()
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.TOO_MANY_REQUESTS))
        .hasMessage("rpc rate limit exceeded");
    time.advance(Duration.ofSeconds(1));
    assertThat(passed(10)).isEqualTo(2);
  }

  @Test
  void usesReloadedLimits() {
    assertThat(passed(10)).isEqualTo(3);
    limits = limits(2, 3);
    assertThat(passed(10)).as("equal limits fill no bucket").isZero();
    limits = limits(2, 5);
    assertThat(passed(10)).isEqualTo(5);
    limits = limits(-1, 1);
    assertThat(passed(1000)).isEqualTo(1000);
  }

  @Test
  void countsEachRequestOnceWithRefusedAndFailedOnes() {
    cluster.fails("s1", Reason.UNREACHABLE);
    assertThat(passed(2)).isEqualTo(2);
    cluster.fails("s2", Reason.UNREACHABLE);
    var _ = call();
    assertThat(passes()).isFalse();
    time.advance(FakeCluster.HOLD);

    assertThat(counts.counted)
        .containsEntry("client.rpc", 4L)
        .containsEntry("client.rpc.failed", 1L)
        .containsEntry("client.rpc.exceeded", 1L);
  }

  @Test
  void doesNotCountCancelledCallsAsFailed() {
    CompletableFuture<Bytes> open = new CompletableFuture<>();
    cluster.answers.replaceAll((_, _) -> () -> open);
    call().cancel(false);

    assertThat(open).isCancelled();
    assertThat(counts.counted).doesNotContainKey("client.rpc.failed");
  }

  /// Counters only.
  private static final class Counts implements Metrics {
    final Map<String, Long> counted = new TreeMap<>();

    @Override
    public Counter counter(CounterMetric metric, String... labels) {
      return amount -> counted.merge(metric.definition().name(), amount, Long::sum);
    }

    @Override
    public Sample sample(SampleMetric metric, String... labels) {
      return _ -> {};
    }

    @Override
    public void gauge(GaugeMetric metric, DoubleSupplier value, String... labels) {}

    @Override
    public <T> void gauges(Supplier<T> input, BiConsumer<T, GaugeValues> report) {}

    @Override
    public MetricsHistory history() {
      return MetricsHistory.EMPTY;
    }

    @Override
    public MetricsDump dump() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<String> prometheus() {
      return Optional.empty();
    }
  }
}
