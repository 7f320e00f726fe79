package org.consulkv.cache.view;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.routing.operation.Reply;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.HeapSize;
import org.jspecify.annotations.Nullable;

/// An agent's copy of a view, with what the last reply of a server has said about it.
///
/// @param rowBytes the approximate memory of the rows
/// @param repliedNanos when that reply arrived
/// @param currentNanos when the leader last confirmed the view, as far as that is known
record ViewCopy<E>(
    View<E> view, long rowBytes, Provenance provenance, long repliedNanos, long currentNanos) {

  /// Keeps differences of times far from an overflow.
  private static final Duration MAX_TIME = Duration.ofNanos(Long.MAX_VALUE / 4);

  /// @param base the copy from which the view was derived; null for none
  static <E> ViewCopy<E> of(
      View<E> view, @Nullable ViewCopy<E> base, Provenance provenance, long nowNanos) {
    ViewCopy<E> earlier = base != null && base.provenance.hasTimelineOf(provenance) ? base : null;
    var copy =
        new ViewCopy<>(
            view,
            earlier == null ? bytesOf(view.rows()) : earlier.rowBytesOf(view),
            provenance,
            nowNanos,
            nowNanos - nanos(provenance.contact().last()));
    var _ = memoryOf(view, copy::rowBytes); // known here without a visit of all rows
    // A server that has had no leader since its start reports a far greater age than the view has.
    return earlier == null ? copy : copy.currentAt(earlier.currentNanos);
  }

  /// The view as a server would send it that last heard from the leader when this agent did.
  Reply<View<?>> asReply(long nowNanos) {
    Provenance sent = provenance;
    long passedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - repliedNanos);
    var now =
        new Provenance(
            sent.cluster(),
            sent.restoreIndex(),
            sent.stateIndex(),
            sent.repairIndex(),
            sent.purgeIndex(),
            sent.permissions(),
            sent.expiresInMillis() == 0 ? 0 : Math.max(1, sent.expiresInMillis() - passedMillis),
            new ReplicaStatus.Contact(false, age(nowNanos)),
            0);
    return new Reply<>(view, view.index(), view.head().hidesRows(), now, 0);
  }

  private static long nanos(Duration time) {
    return time.isNegative() ? 0 : (time.compareTo(MAX_TIME) > 0 ? MAX_TIME : time).toNanos();
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged view is the same object
  private long rowBytesOf(View<E> next) {
    if (next == view) {
      return rowBytes;
    }
    Optional<Changes<E>> known =
        next.index() > view.index() ? next.changesSince(view.position()) : Optional.empty();
    if (known.isEmpty()) {
      return bytesOf(next.rows());
    }
    List<E> changed = known.get().changed();
    List<E> replaced =
        Stream.concat(changed.stream().map(view.subject()::id), known.get().removed().stream())
            .flatMap(id -> view.row(id).stream())
            .toList();
    return rowBytes + bytesOf(changed) - bytesOf(replaced);
  }

  /// The memory of a view's rows. A response that is streamed from them keeps them after the view
  /// was replaced.
  static OutputBudget.Shared memoryOf(View<?> view) {
    return memoryOf(view, () -> bytesOf(view.rows()));
  }

  private static OutputBudget.Shared memoryOf(View<?> view, LongSupplier rowBytes) {
    return view.shared(
        OutputBudget.Shared.class,
        OutputBudget.Shared.class,
        () -> new OutputBudget.Shared(view.version(), rowBytes.getAsLong()));
  }

  private static long bytesOf(List<?> rows) {
    return rows.stream().mapToLong(HeapSize::of).sum();
  }

  /// Whether the view differs from an earlier copy's although its index is not greater. Then the
  /// two are from different histories.
  boolean contradicts(ViewCopy<E> earlier) {
    return view.index() <= earlier.view.index()
        && view.head().digest() != earlier.view.head().digest();
  }

  Duration age(long nowNanos) {
    return Duration.ofNanos(nowNanos - currentNanos);
  }

  /// Whether the token has expired.
  boolean hasExpired(long nowNanos) {
    long lifeMillis = provenance.expiresInMillis();
    return lifeMillis != 0 && TimeUnit.NANOSECONDS.toMillis(nowNanos - repliedNanos) >= lifeMillis;
  }

  /// The same copy, which a subscription has kept current until at least this time.
  ViewCopy<E> currentAt(long nanos) {
    return nanos - currentNanos > 0
        ? new ViewCopy<>(view, rowBytes, provenance, repliedNanos, nanos)
        : this;
  }
}
