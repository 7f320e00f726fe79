package org.consulkv.checks;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Forwards the first result and ignores all others.
///
/// Threading: thread-safe.
final class FirstResult implements Consumer<CheckResult> {
  private final AtomicReference<@Nullable Consumer<CheckResult>> next;

  FirstResult(Consumer<CheckResult> next) {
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
