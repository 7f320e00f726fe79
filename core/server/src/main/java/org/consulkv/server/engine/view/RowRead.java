package org.consulkv.server.engine.view;

import java.util.Optional;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;

/// A read of a [RowSubject] that has the subject's permissions, on a server and on other agents.
public interface RowRead<E, T> extends ViewRead<E, T> {
  RowSubject<E> rows();

  @Override
  default Optional<Subject<E>> subject() {
    return Optional.of(rows());
  }

  @Override
  default void validate() {
    rows().validate();
  }

  @Override
  default Permission permission(Context context) {
    return rows().permission(context);
  }

  @Override
  default ResultFilter<T> filter() {
    return rows().filter();
  }
}
