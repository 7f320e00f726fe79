package org.consulkv.node.local;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.consulkv.checks.AliasSource;
import org.consulkv.checks.AliasSource.Aliased;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.access.PermissionDeniedException;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the checks of another node in the catalog with repeated blocking queries.
///
/// Threading: answers arrive one at a time; the query in progress is guarded by its own lock.
public final class CatalogAliasWatch<T> implements AliasSource.AliasWatch {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// The mean pause after a failed query, and after one that the token did not permit.
  static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

  private final LongFunction<CompletableFuture<T>> query;
  private final Function<T, Indexed<Optional<List<Aliased>>>> decode;
  private final String node;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Consumer<Optional<List<Aliased>>> changed;
  private @Nullable CompletableFuture<T> pending;
  private boolean closed;

  private CatalogAliasWatch(
      LongFunction<CompletableFuture<T>> query,
      Function<T, Indexed<Optional<List<Aliased>>>> decode,
      String node,
      Timers timers,
      RandomSource randomSource,
      Consumer<Optional<List<Aliased>>> changed) {
    this.query = query;
    this.decode = decode;
    this.node = node;
    this.timers = timers;
    this.randomSource = randomSource;
    this.changed = changed;
  }

  /// @param query starts a blocking query after an index; cancelling its future ends it
  public static <T> AliasSource.AliasWatch start(
      LongFunction<CompletableFuture<T>> query,
      Function<T, Indexed<Optional<List<Aliased>>>> decode,
      String node,
      Timers timers,
      RandomSource randomSource,
      Consumer<Optional<List<Aliased>>> changed) {
    var watch = new CatalogAliasWatch<>(query, decode, node, timers, randomSource, changed);
    watch.query(0);
    return watch;
  }

  private void query(long index) {
    CompletableFuture<T> answer;
    synchronized (this) {
      if (closed) {
        return;
      }
      answer = query.apply(index);
      pending = answer;
    }
    if (answer.isDone()) {
      received(answer);
    } else {
      var _ = answer.whenCompleteAsync((_, _) -> received(answer), Thread::startVirtualThread);
    }
  }

  private void received(CompletableFuture<T> answer) {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    Indexed<Optional<List<Aliased>>> found;
    try {
      found = decode.apply(answer.join());
    } catch (RuntimeException e) {
      failed(AsyncErrors.cause(e));
      return;
    }
    changed.accept(found.value());
    var _ = Thread.startVirtualThread(() -> query(found.index()));
  }

  /// Only the check reports a denial, and servers that cannot be reached.
  private void failed(Throwable cause) {
    if (!(cause instanceof RpcException) && !PermissionDeniedException.isDenial(cause)) {
      LOG.atWarn()
          .addKeyValue("node", node)
          .addKeyValue("error", cause.getMessage())
          .log("failed to read the checks of an alias check's target, will retry");
    }
    changed.accept(Optional.empty());
    timers.after(randomSource.around(RETRY_PAUSE), () -> Thread.startVirtualThread(() -> query(0)));
  }

  @Override
  public void close() {
    CompletableFuture<T> open;
    synchronized (this) {
      closed = true;
      open = pending;
    }
    if (open != null) {
      open.cancel(false);
    }
  }
}
