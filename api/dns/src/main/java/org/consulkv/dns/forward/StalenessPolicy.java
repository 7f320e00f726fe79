package org.consulkv.dns.forward;

import java.util.concurrent.CompletableFuture;
import org.consulkv.config.DnsConfig;
import org.consulkv.server.log.Consistency;
import org.consulkv.server.log.ReadBarrier;

/// Decides by `allow_stale` and `max_stale` whether a server may answer without a barrier.
public final class StalenessPolicy {
  private StalenessPolicy() {}

  /// Completes when the present state may be used.
  public static CompletableFuture<Void> barrier(ReadBarrier reads, DnsConfig config) {
    boolean stale =
        config.allowStale()
            && (config.maxStale().compareTo(DnsConfig.DEFAULT.maxStale()) >= 0
                || reads.contact().last().compareTo(config.maxStale()) <= 0);
    return reads.barrier(stale ? Consistency.STALE : Consistency.DEFAULT);
  }
}
