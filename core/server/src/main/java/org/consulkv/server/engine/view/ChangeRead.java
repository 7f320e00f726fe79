package org.consulkv.server.engine.view;

import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.state.Indexed;

/// Reads how the rows of a view differ from those that a stream has. The stream keeps no state on
/// any agent: its position is part of the read, and streams with equal positions share the result.
///
/// @param <E> the rows
public interface ChangeRead<E> extends RowRead<E, ChangeRead.Difference<E>> {
  /// The result.
  ///
  /// @param scope with the index, the position of the stream after the changes
  /// @param isReset whether the stream must forget its rows, and `changes` has all
  /// @param threshold whether the rows now include failing ones because of a health threshold;
  ///   empty if the client knows that. After a reset, it assumes that they do not
  /// @param previous the revisions that the stream has of changed and removed rows, by id; empty if
  ///   its events do not have them
  /// @param isCostly whether each change takes so much work that the stream must pause after it
  record Difference<E>(
      long index,
      String scope,
      boolean isReset,
      Optional<Boolean> threshold,
      Changes<E> changes,
      Map<Bytes, Long> previous,
      boolean isCostly) {
    public int size() {
      return changes.removed().size() + changes.changed().size();
    }
  }

  /// The most rows that a server follows for this read.
  default int maxRows() {
    return View.MAX_ROWS;
  }

  @Override
  default Indexed<Difference<E>> evaluate(ReadContext context) {
    ViewHistory history = context.capability(ViewHistory.class);
    View<E> view = history.view(rows(), context, maxRows());
    return new Indexed<>(blockingIndex(view), select(view, context.snapshot(), history));
  }

  @Override
  default boolean acceptsLastKnown() {
    return false;
  }
}
