package org.consulkv.server.engine.view;

import java.util.Optional;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;

/// Reads the view of a subject. It is the source of all changes that subscribers get.
public record CurrentView<E>(Subject<E> of) implements ViewRead<E, View<E>> {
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
    Latest.Found latest = new Latest(of).evaluate(context).value();
    View<E> view = context.capability(ViewHistory.class).view(of, latest, context);
    if (view.head().hidesRows()) {
      context.reportHidden();
    }
    return new Indexed<>(view.index(), view);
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

  /// Reads the position that the view has now, without visiting its rows.
  public record Latest(Subject<?> of) implements Read<Latest.Found> {
    /// @param hasRows whether the subject has any, readable or not
    public record Found(Position position, boolean hasRows) {}

    @Override
    public void validate() {
      of.validate();
    }

    @Override
    public Permission permission(Context context) {
      return of.permission(context);
    }

    @Override
    public Indexed<Found> evaluate(ReadContext context) {
      Indexed<Boolean> head = of.head(context.snapshot(), context.watches());
      long permissions = context.isRestricted() ? context.authorizer().rulesDigest() : 0;
      var position =
          new Position(
              context.timeline().id(),
              permissions,
              head.index(),
              of.thresholdPercent(context.thresholds()));
      return head.map(hasRows -> new Found(position, hasRows));
    }

    @Override
    public ResultFilter<Found> filter() {
      return ResultFilter.whileReading(of::mayReadAll);
    }
  }
}
