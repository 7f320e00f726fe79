package org.consulkv.server.engine.view;

import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.kv.Key;

/// The content of a [View]: a set of rows whose changes travel ([RowSubject]), or the result of an
/// operation, which travels whole ([ResultSubject]). Implement it as a record. It is a key of an
/// agent's cache and is saved in its file, so it must contain no secret.
///
/// @param <E> the rows
public sealed interface Subject<E> permits RowSubject, ResultSubject {
  /// Identifies a row within its view.
  default Bytes id(E row) {
    return Bytes.EMPTY;
  }

  /// A number that differs between two versions of a row.
  default long revision(E row) {
    return 0;
  }

  /// Whether the view only says that nothing was found. Any caller can ask for names that do not
  /// exist, so such views displace no others.
  default boolean isEmpty(List<E> rows) {
    return rows.isEmpty();
  }

  /// Whether the index also rises with changes of other data, which wake no blocking query on a
  /// server. An agent sees such an index whenever it confirms the view.
  default boolean sharesIndex() {
    return false;
  }

  /// The key or the prefix, if the view contains keys of the key-value store.
  default Optional<Key> keys() {
    return Optional.empty();
  }
}
