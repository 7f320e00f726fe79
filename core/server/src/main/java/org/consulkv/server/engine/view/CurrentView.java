package org.consulkv.server.engine.view;

import java.util.Optional;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;

/// Reads the view of a subject. It is the source of all changes that subscribers get.
///
/// @param awaitsRows whether a blocking query keeps waiting while the view is empty. The index of
///   an empty view grows with unrelated writes
public record CurrentView<E>(RowSubject<E> of, boolean awaitsRows) implements ViewRead<E, View<E>> {
  public CurrentView(RowSubject<E> of) {
    this(of, false);
  }

  @Override
  public void validate() {
    of.validate();
  }

  @Override
  public Permission permission(Context context) {
    return of.permission(context);
  }

  @Override
  public Indexed<View<E>> evaluate(ReadContext context) {

    View<E> view = context.capability(ViewHistory.class).view(of, context);
    if (view.head().hidesRows()) {
      context.reportHidden();
    }
    boolean waits = awaitsRows && view.rows().isEmpty();
    return new Indexed<>(
        waits ? Math.min(view.index(), view.head().restoreIndex()) : view.index(), view);
  }

  @Override
  public ResultFilter<View<E>> filter() {
    return ResultFilter.whileReading(of::mayReadAll);
  }

  @Override
  public Optional<Subject<E>> subject() {
    return Optional.of(of);
  }

  @Override
  public View<E> select(View<E> view, Snapshot meter) {
    return view;
  }
}
