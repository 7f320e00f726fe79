package org.consulkv.dns;

import java.time.Duration;
import java.util.function.Supplier;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.dns.listener.QueryRecorder;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.consulkv.telemetry.metrics.Metrics.Counter;
import org.consulkv.telemetry.metrics.Metrics.Sample;
import org.consulkv.telemetry.metrics.SampleMetric;

/// Records answered queries under Consul's names.
///
/// Threading: thread-safe; several threads may check the staleness at the same time.
final class DnsMetrics implements QueryRecorder {
  private static final Duration STALE_AFTER = Duration.ofSeconds(5);

  /// Checking the staleness for each query would slow down followers.
  private static final long CHECK_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

  private final Sample forwardTime;
  private final Sample reverseTime;
  private final Counter staleAnswers;
  private final Supplier<DnsConfig> config;
  private final Supplier<Duration> lastContact;
  private volatile long nextCheckNanos;
  private volatile boolean stale;

  /// @param lastContact the time since this agent heard from the leader
  DnsMetrics(
      Metrics metrics,
      String node,
      Supplier<DnsConfig> config,
      Supplier<Duration> lastContact,
      long nowNanos) {
    forwardTime = metrics.sample(SampleMetric.DNS_DOMAIN_QUERY, node);
    reverseTime = metrics.sample(SampleMetric.DNS_PTR_QUERY, node);
    staleAnswers = metrics.counter(CounterMetric.DNS_STALE_QUERIES);
    this.config = config;
    this.lastContact = lastContact;
    nextCheckNanos = nowNanos;
  }

  @Override
  public void answered(boolean reverse, long startNanos, long endNanos) {
    (reverse ? reverseTime : forwardTime).record(endNanos - startNanos);
    if (endNanos - nextCheckNanos >= 0) {
      nextCheckNanos = endNanos + CHECK_INTERVAL_NANOS;
      DnsConfig dns = config.get();
      Duration age = lastContact.get();
      stale =
          dns.allowStale() && age.compareTo(STALE_AFTER) > 0 && age.compareTo(dns.maxStale()) <= 0;
    }
    if (stale) {
      staleAnswers.add(1);
    }
  }
}
