package org.consulkv.node.sync;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.checks.AliasSource.AliasWatch;
import org.consulkv.checks.AliasSource.Aliased;
import org.consulkv.checks.Probe;
import org.consulkv.node.local.AliasTarget;
import org.consulkv.node.local.CatalogCheckSource;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.sync.CatalogCalls.AliasedChecks;
import org.consulkv.node.sync.CatalogCalls.NodeQuery;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Watches the checks of other nodes for a client agent, with blocking queries on a server.
///
/// Threading: thread-safe.
public final class RemoteCheckSource implements CatalogCheckSource {
  /// Pause after a failed request.
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

  private final Router router;
  private final Timers timers;

  public RemoteCheckSource(Router router, Timers timers) {
    this.router = router;
    this.timers = timers;
  }

  @Override
  public AliasWatch watch(
      Probe.Alias target, Supplier<String> token, Consumer<Optional<List<Aliased>>> changed) {
    ChecksWatch following =
        new ChecksWatch(new AliasTarget(target.node(), target.serviceId()), token, changed);
    following.query(0);
    return following;
  }

  /// Repeats one blocking query. Threading: guarded by its own lock.
  private final class ChecksWatch implements AliasWatch {
    private final AliasTarget target;
    private final Supplier<String> token;
    private final Consumer<Optional<List<Aliased>>> changed;
    private @Nullable CompletableFuture<Bytes> pending;
    private boolean closed;

    ChecksWatch(
        AliasTarget target, Supplier<String> token, Consumer<Optional<List<Aliased>>> changed) {
      this.target = target;
      this.token = token;
      this.changed = changed;
    }

    void query(long index) {
      CompletableFuture<Bytes> answer;
      synchronized (this) {
        if (closed) {
          return;
        }
        answer =
            router.toServer(
                new RoutedCall(
                    CatalogCalls.ALIAS.name(),
                    CatalogCalls.ALIAS.encodeRequest(
                        new NodeQuery(target.node(), target.serviceId(), index, token.get())),
                    true,
                    NodeChecksResponder.MAX_WAIT.plus(RemoteCatalogClient.TIMEOUT),
                    router.nanos()));
        pending = answer;
      }
      var _ =
          answer.whenComplete((found, failure) -> {
            var _ = Thread.startVirtualThread(() -> received(found, failure));
          });
    }

    private void received(@Nullable Bytes found, @Nullable Throwable failure) {
      synchronized (this) {
        if (closed) {
          return;
        }
      }
      if (found == null || failure != null) {
        changed.accept(Optional.empty());
        timers.after(RETRY_PAUSE, () -> query(0));
        return;
      }
      AliasedChecks latest = CatalogCalls.ALIAS.decodeResponse(found);
      changed.accept(latest.exists() ? Optional.of(latest.checks()) : Optional.empty());
      query(latest.index());
    }

    @Override
    public void close() {
      CompletableFuture<Bytes> open;
      synchronized (this) {
        closed = true;
        open = pending;
      }
      if (open != null) {
        open.cancel(false);
      }
    }
  }
}
