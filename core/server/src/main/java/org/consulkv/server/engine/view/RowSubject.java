package org.consulkv.server.engine.view;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;

/// A part of the state that can be followed row by row.
///
/// @param <E> the rows
public non-sealed interface RowSubject<E> extends Subject<E> {
  /// Checks what [Operation#validate] would.
  default void validate() {}

  /// The permission without which a caller gets no view at all.
  Permission permission(Context context);

  /// Returns the index that blocking queries on these rows report, and whether there are any. Equal
  /// indexes in one timeline mean equal rows. Each call of each agent runs this, so it must visit
  /// rows only to collect watches.
  Indexed<Boolean> head(ReadContext context);

  /// All rows, in the order of their ids. It may omit those that the caller may not read.
  List<E> rows(ReadContext context);

  @Override
  Bytes id(E row);

  @Override
  long revision(E row);

  /// A hash of the whole content of a row, which is the same on all servers.
  ///
  /// @param meter counts the work for a long row
  default int hash(E row, Snapshot meter) {
    return row.hashCode();
  }

  /// Returns the position that the view has now, without visiting its rows.
  ///
  /// @return with the index 0 if the subject has no rows, readable or not
  default Indexed<Position> position(ReadContext context) {
    Indexed<Boolean> head = head(context);
    long permissions = context.isRestricted() ? context.authorizer().rulesDigest() : 0;
    return new Indexed<>(
        head.value() ? head.index() : 0,
        new Position(
            context.timeline().id(),
            permissions,
            head.index(),
            thresholdPercent(context.thresholds())));
  }

  /// Whether the caller may read all rows, whichever exist.
  boolean mayReadAll(Authorizer caller);

  boolean mayRead(Authorizer caller, E row);

  /// The filter of every read of these rows.
  default <T> ResultFilter<T> filter() {
    return ResultFilter.whileReading(this::mayReadAll);
  }

  /// The health threshold that [#isBelowThreshold] applies, or a hash of several; 0 for none.
  default int thresholdPercent(HealthThresholds thresholds) {
    return 0;
  }

  /// Whether too few rows pass their checks. False for a caller that may not know.
  ///
  /// @param all the [#rows]
  default boolean isBelowThreshold(ReadContext context, List<E> all) {
    return false;
  }

  /// The subject as `kind:name`, for the audit log.
  String resource();
}
