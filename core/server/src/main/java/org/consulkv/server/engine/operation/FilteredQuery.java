package org.consulkv.server.engine.operation;

import org.consulkv.server.engine.blocking.BlockingQuery;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.PastAccess;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Reservation;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// An authorized read, with the permissions that filter its result and the encoder of what remains.
/// Equal instances have equal results.
///
/// @param restriction null for all callers that get the whole result, so that they share it
/// @param past null unless the read [needs it][Read#readsPast]
/// @param reservedIndex the result must include the command of a [Reservation] with this index; 0
///   if the state before any reservation is recent enough
record FilteredQuery<T, R>(
    Read<T> read,
    @Nullable Authorizer restriction,
    @Nullable PastAccess past,
    ResultEncoder<T, R> encoder,
    long reservedIndex,
    Engine engine)
    implements BlockingQuery<R> {
  @Override
  public Indexed<R> evaluate(Snapshot snapshot, WatchSet watches) {
    try {
      return filtered(snapshot.guarded(), watches);
    } catch (Reservation.Conflict conflict) {
      if (conflict.reservation().index() <= reservedIndex) {
        throw new ApiException(ErrorKind.OVERLOADED, "the keys are being changed", conflict);
      }
      conflict.reservation().watchEnd(watches);
      return filtered(snapshot.lastExact(), WatchSet.NONE);
    }
  }

  @SuppressWarnings("ReferenceEquality") // a filter returns the same object if it removes nothing
  private Indexed<R> filtered(Snapshot snapshot, WatchSet watches) {
    ResultFilter<T> filter = read.filter();
    Authorizer rules = restriction == null ? Authorizer.UNRESTRICTED : restriction;
    var context = new ReadContext(snapshot, watches, filter.isNone() ? null : rules, past, engine);
    Indexed<T> found = read.evaluate(context);
    T kept = restriction == null ? found.value() : filter.keep().apply(rules, found.value());
    boolean filtered = context.hasHidden() || (kept != found.value() && encoder.reportsRemoval());
    R response = encoder.encode(kept, filtered);
    return new Indexed<>(
        found.index(), context.isBelowThreshold() ? encoder.belowThreshold(response) : response);
  }

  @Override
  public @Nullable Object version(Snapshot snapshot) {
    return snapshot.reservation() == null ? read.version(snapshot) : null;
  }
}
