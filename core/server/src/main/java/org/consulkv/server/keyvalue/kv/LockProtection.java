package org.consulkv.server.keyvalue.kv;

import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.kv.Key;

/// The refusal of a sync or a rollback that would take a lock from its holder.
final class LockProtection {
  private LockProtection() {}

  static ApiException refusal(Key key) {
    return new ApiException(
        ErrorKind.CONFLICT,
        ErrorKind.LOCKED,
        "nothing was changed: a session would lose its lock on " + Quoting.go(key.text()));
  }
}
