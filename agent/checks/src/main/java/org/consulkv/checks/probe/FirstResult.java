package org.consulkv.checks.probe;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.consulkv.checks.result.CheckResult;
import org.jspecify.annotations.Nullable;

/// Forwards the first result and ignores all others.
///
/// Threading: thread-safe.
public final class FirstResult implements Consumer<CheckResult> {
  private final AtomicReference<@Nullable Consumer<CheckResult>> next;

  public FirstResult(Consumer<CheckResult> next) {
    this.next = new AtomicReference<>(next);
  }

  @Override
  public void accept(CheckResult result) {
    Consumer<CheckResult> taken = next.getAndSet(null);
    if (taken != null) {
      taken.accept(result);
    }
  }
}
