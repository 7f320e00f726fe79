package org.consulkv.agent.local;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.consulkv.agent.local.LocalChangeNotifier.Subscription;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.AliasSource;
import org.consulkv.checks.CheckDefinition;
import org.consulkv.checks.CheckStatus;
import org.consulkv.checks.Probe;
import org.consulkv.state.catalog.Check;

/// Watches the checks that alias checks mirror: this agent's own in its local state, those of other
/// nodes in the catalog.
///
/// Threading: thread-safe.
public final class LocalAliasSource implements AliasSource {
  private final LocalState state;
  private final CatalogCheckSource catalog;

  public LocalAliasSource(LocalState state, CatalogCheckSource catalog) {
    this.state = state;
    this.catalog = catalog;
  }

  @Override
  public AliasWatch watch(
      CheckDefinition check, Probe.Alias target, Consumer<Optional<List<Aliased>>> changed) {
    boolean isLocal =
        target.node().isEmpty() || FoldedName.same(target.node(), state.node().name());
    if (!isLocal) {
      return catalog.watch(target, changed);
    }
    SerializedTask notification =
        new SerializedTask(() -> changed.accept(localChecks(check, target.serviceId())));
    Subscription ofChecks =
        state
            .changes()
            .ofChecks(serviceId -> {
              if (FoldedName.same(serviceId, target.serviceId())) {
                notification.run();
              }
            });
    notification.run();
    return ofChecks::close;
  }

  private Optional<List<Aliased>> localChecks(CheckDefinition alias, String serviceId) {
    if (!serviceId.isEmpty() && state.service(serviceId).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        state.checksOf(serviceId).stream()
            .filter(check -> !FoldedName.same(check.id(), alias.id()))
            .map(check -> aliased(check.check()))
            .toList());
  }

  static Aliased aliased(Check check) {
    return new Aliased(
        check.id(),
        check.name(),
        CheckStatus.of(check.status()).orElse(CheckStatus.CRITICAL),
        check.output());
  }

  /// Runs a task on one thread at a time. Calls during a run cause one more run.
  private static final class SerializedTask implements Runnable {
    private final Runnable task;
    private final AtomicInteger requests = new AtomicInteger();

    SerializedTask(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (requests.getAndIncrement() > 0) {
        return;
      }
      int remaining = 1;
      while (remaining > 0) {
        int handled = requests.get();
        task.run();
        remaining = requests.addAndGet(-handled);
      }
    }
  }
}
