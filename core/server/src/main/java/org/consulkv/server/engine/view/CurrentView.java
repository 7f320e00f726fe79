package org.consulkv.server.engine.view;

import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;

/// Reads the view of a subject. It is the source of all changes that subscribers get.
///
/// @param awaitsRows whether a blocking query keeps waiting while the view is empty. The index of
///   an empty view grows with unrelated writes
public record CurrentView<E>(RowSubject<E> rows, boolean awaitsRows)
    implements RowRead<E, View<E>> {
  public CurrentView(RowSubject<E> rows) {
    this(rows, false);
  }

  @Override
  public Indexed<View<E>> evaluate(ReadContext context) {
    View<E> view = context.capability(ViewHistory.class).view(rows, context, View.MAX_ROWS);
    if (view.head().hidesRows()) {
      context.reportHidden();
    }
    boolean waits = awaitsRows && view.rows().isEmpty();
    return new Indexed<>(
        waits ? Math.min(view.index(), view.head().restoreIndex()) : view.index(), view);
  }

  @Override
  public View<E> select(View<E> view, Snapshot meter, ViewHistory history) {
    return view;
  }
}
