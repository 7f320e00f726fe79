package org.consulkv.dns.forward;

import java.util.concurrent.CompletableFuture;
import org.consulkv.config.DnsConfig;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.operation.OperationExecutor;

/// Decides by `allow_stale` and `max_stale` whether a server may answer without a barrier.
public final class StalenessPolicy {
  private StalenessPolicy() {}

  /// Whether stale answers are allowed, and `max_stale` does not restrict them.
  static boolean allowsAnyAge(DnsConfig config) {
    return config.allowStale() && config.maxStale().compareTo(DnsConfig.DEFAULT.maxStale()) >= 0;
  }

  /// Completes when the present state may be used.
  public static CompletableFuture<Void> barrier(OperationExecutor operations, DnsConfig config) {
    boolean stale =
        allowsAnyAge(config)
            || (config.allowStale()
                && operations.contact().last().compareTo(config.maxStale()) <= 0);
    return operations.barrierOrRefusal(stale ? Consistency.STALE : Consistency.DEFAULT);
  }
}
