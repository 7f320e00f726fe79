package org.consulkv.server.engine.view;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.operation.ConditionalRead;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;

/// Reads what leads from an agent's view to the present one. The same read is the first fetch, the
/// confirmation and, as a blocking query, the subscription.
///
/// @param base the position of the agent's view; [Position#NONE] if it has none
/// @param digest that of the agent's view. Positions alone do not prove equal rows, because the
///   agent may have read them from a server whose state had diverged
/// @param maxBytes the read is refused if the changed rows are longer when encoded
public record ViewChanges<E>(RowSubject<E> subject, Position base, long digest, long maxBytes)
    implements ConditionalRead<View<E>, ViewChanges.Result> {

  /// The changes, or the source from which they are encoded.
  public sealed interface Result {
    /// The result if the agent's view is current.
    Result UNCHANGED = new Encoded(Bytes.EMPTY);

    /// Refers to the view that all callers share. Each call pays for its own encoding.
    record Found<E>(View<E> view, ViewChanges<E> read) implements Result {}

    record Encoded(Bytes changes) implements Result {}
  }

  @Override
  public void validate() {
    subject.validate();
  }

  @Override
  public Permission permission(Context context) {
    return subject.permission(context);
  }

  @Override
  public List<String> resources() {
    return List.of(subject.resource());
  }

  @Override
  public ResultFilter<Result> filter() {
    return subject.filter();
  }

  /// A view that stays empty is current, although its index grows with unrelated writes.
  @Override
  public Indexed<Result> evaluate(ReadContext context) {
    Indexed<Position> latest = subject.position(context);
    if (digest == 0 && latest.index() == 0 && latest.value().continues(base)) {
      return new Indexed<>(
          base.index(), since(new CurrentView<>(subject).evaluate(context).value()));
    }
    boolean isCurrent =
        latest.value().equals(base)
            && context.capability(ViewHistory.class).digest(subject, context) == digest;
    return new Indexed<>(isCurrent ? base.index() : 0, Result.UNCHANGED);
  }

  @Override
  public Read<View<E>> source(boolean isCurrent) {
    return new CurrentView<>(subject, isCurrent && digest == 0);
  }

  @Override
  public Result since(View<E> view) {
    return view.position().equals(base) && view.head().digest() == digest
        ? Result.UNCHANGED
        : new Result.Found<>(view, this);
  }
}
