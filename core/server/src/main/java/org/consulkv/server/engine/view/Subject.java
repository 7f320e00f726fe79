package org.consulkv.server.engine.view;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;

/// A part of the state that can be followed row by row. Implement it as a record.
///
/// @param <E> the rows
public interface Subject<E> {
  /// Checks what [Operation#validate] would.
  default void validate() {}

  /// The permission without which a caller gets no view at all.
  Permission permission(Context context);

  /// Returns the index that blocking queries on these rows report, and whether there are any. It
  /// visits no rows. Equal indexes in one timeline mean equal rows.
  Indexed<Boolean> head(Snapshot snapshot, WatchSet watches);

  /// All rows, in the order of their ids.
  List<E> rows(Snapshot snapshot);

  Bytes id(E row);

  /// A number that differs between two versions of a row.
  long revision(E row);

  /// Whether the caller may read all rows, whichever exist.
  boolean mayReadAll(Authorizer caller);

  boolean mayRead(Authorizer caller, E row);

  /// The health threshold that [#isBelowThreshold] applies; 0 for none.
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
