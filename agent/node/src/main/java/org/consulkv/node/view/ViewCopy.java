package org.consulkv.node.view;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.node.view.ViewCalls.SavedView;
import org.consulkv.node.view.ViewCalls.ViewUpdate;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.view.Changes;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.HeapSize;
import org.jspecify.annotations.Nullable;

/// An agent's copy of a view, with what the last answer of a server has said about it.
///
/// @param rowBytes the approximate memory of the rows
/// @param contact of the server with the leader, when it answered
/// @param currentNanos when the leader last confirmed it, as far as that is known
/// @param expiryNanos when the token expires
record ViewCopy<E>(
    View<E> view,
    long rowBytes,
    long stateIndex,
    ReplicaStatus.Contact contact,
    long currentNanos,
    OptionalLong expiryNanos) {

  /// Keeps differences of times far from an overflow.
  private static final long MAX_NANOS = Long.MAX_VALUE / 4;

  /// Applies the answer to a call.
  ///
  /// @param base the copy whose position the call had; null for none
  /// @throws RpcException if the answer is malformed
  static <E> ViewCopy<E> of(
      Subject<E> subject, @Nullable ViewCopy<E> base, ViewUpdate update, long nowNanos) {
    View<E> view =
        base != null && update.changes().isEmpty()
            ? base.view
            : ViewEncoding.decode(subject, base == null ? null : base.view, update.changes());
    boolean continues = base != null && base.hasTimelineOf(view);
    var copy =
        new ViewCopy<>(
            view,
            continues ? Objects.requireNonNull(base).rowBytesOf(view) : bytesOf(view.rows()),
            update.stateIndex(),
            new ReplicaStatus.Contact(
                update.knownLeader(), Duration.ofNanos(nanos(update.lastContactMillis()))),
            nowNanos - nanos(update.lastContactMillis()),
            expiry(update.expiresInMillis(), nowNanos));
    var _ = memoryOf(view, copy::rowBytes); // known here without a visit of all rows
    // A server that has had no leader since its start reports a far greater age than the view has.
    return continues ? copy.currentAt(Objects.requireNonNull(base).currentNanos) : copy;
  }

  /// @param savedNanos when it was saved
  /// @throws RpcException if it is malformed
  static <E> ViewCopy<E> restored(Subject<E> subject, SavedView saved, long savedNanos) {
    View<E> view = ViewEncoding.decode(subject, null, saved.rows());
    return new ViewCopy<>(
        view,
        bytesOf(view.rows()),
        saved.stateIndex(),
        ReplicaStatus.Contact.NONE,
        savedNanos - nanos(saved.ageMillis()),
        expiry(saved.expiresInMillis(), savedNanos));
  }

  /// Returns empty if the view is too long.
  Optional<SavedView> saved(Bytes tokenHash, long nowNanos) {
    long leftMillis =
        expiryNanos.isEmpty()
            ? 0
            : Math.max(1, TimeUnit.NANOSECONDS.toMillis(expiryNanos.getAsLong() - nowNanos));
    return Optional.of(ViewEncoding.allRows(view))
        .filter(rows -> !rows.isEmpty())
        .map(rows ->
            new SavedView(
                ViewEncoding.name(view.subject()),
                tokenHash,
                rows,
                stateIndex,
                age(nowNanos).toMillis(),
                leftMillis));
  }

  private static long nanos(long millis) {
    return Math.clamp(TimeUnit.MILLISECONDS.toNanos(millis), 0, MAX_NANOS);
  }

  private static OptionalLong expiry(long millis, long fromNanos) {
    return millis == 0 ? OptionalLong.empty() : OptionalLong.of(fromNanos + nanos(millis));
  }

  boolean hasTimelineOf(View<E> other) {
    return view.position().timeline() == other.position().timeline();
  }

  private long rowBytesOf(View<E> next) {
    Changes<E> changes = next.changesSince(view);
    List<E> replaced =
        Stream.concat(
                changes.changed().stream().map(view.subject()::id), changes.removed().stream())
            .flatMap(id -> view.row(id).stream())
            .toList();
    return rowBytes + bytesOf(changes.changed()) - bytesOf(replaced);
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

  Duration age(long nowNanos) {
    return Duration.ofNanos(nowNanos - currentNanos);
  }

  boolean hasExpired(long nowNanos) {
    return expiryNanos.isPresent() && nowNanos - expiryNanos.getAsLong() >= 0;
  }

  /// The same copy, which a subscription has kept current until at least this time.
  ViewCopy<E> currentAt(long nanos) {
    long latest = nanos - currentNanos > 0 ? nanos : currentNanos;
    return new ViewCopy<>(view, rowBytes, stateIndex, contact, latest, expiryNanos);
  }

  /// The same copy, which is known to be part of the state at this index.
  ViewCopy<E> from(long index) {
    return new ViewCopy<>(view, rowBytes, index, contact, currentNanos, expiryNanos);
  }
}
