package org.consulkv.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.ports.Clock;

/// Runs a real probe once.
public final class SingleProbe implements AutoCloseable {
  private volatile Instant now = Instant.EPOCH;
  private final Clock clock =
      new Clock() {
        @Override
        public Instant now() {
          return now;
        }

        @Override
        public long nanos() {
          return 0;
        }
      };
  private final SystemProberFactory probers =
      new SystemProberFactory(() -> CheckTls.SYSTEM, clock, false);

  /// Sets the time with which certificates are compared.
  public void setNow(Instant instant) {
    now = instant;
  }

  /// Returns the result of a check's probe.
  public CheckResult result(CheckDefinition check) {
    return result(prober(check));
  }

  public static CheckResult result(Prober prober) {
    CompletableFuture<CheckResult> result = new CompletableFuture<>();
    prober.start(result::complete);
    return result.orTimeout(20, TimeUnit.SECONDS).join();
  }

  public Prober prober(CheckDefinition check) {
    CheckDefinition timed =
        new CheckDefinitionBuilder(check).interval(Duration.ofSeconds(10)).build();
    return probers.prober(timed, 4096);
  }

  @Override
  public void close() {
    probers.close();
  }
}
