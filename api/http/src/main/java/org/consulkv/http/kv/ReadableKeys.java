package org.consulkv.http.kv;

import java.util.function.Predicate;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.state.kv.Key;

/// Selects the keys that a caller may read, and records whether there were others.
///
/// Threading: confined to one evaluation of a query.
final class ReadableKeys implements Predicate<Key> {
  private final Authorizer caller;
  private boolean hidden;

  ReadableKeys(Authorizer caller) {
    this.caller = caller;
  }

  @Override
  public boolean test(Key key) {
    boolean readable = caller.allows(Resource.KEY, Access.READ, key.encoded());
    hidden |= !readable;
    return readable;
  }

  boolean hasHidden() {
    return hidden;
  }
}
