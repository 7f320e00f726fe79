package org.consulkv.state.kv;

import org.consulkv.state.Outcome;

/// The result of a key-value command. Errors are [Outcome.Failed].
public sealed interface KvOutcome extends Outcome {

  /// The command was applied, or there was nothing to change. The API answers `true`.
  record Done() implements KvOutcome {}

  /// Like [Done], with the fencing number of the lock.
  record Acquired(long fence) implements KvOutcome {}

  /// A sync was applied at this index, and changed so many keys.
  record Synced(long index, int written, int deleted) implements KvOutcome {}

  /// Nothing changed, because a sync or a rollback would have ended the lock of this key.
  record Locked(Key key) implements KvOutcome {}

  /// Nothing changed. The API answers `false`.
  record Refused(Reason reason) implements KvOutcome {}

  /// Why a valid command was refused.
  enum Reason {
    STALE_INDEX,
    LOCK_HELD,
    LOCK_NOT_HELD,
    KEY_MISSING,
    NO_TTL
  }

  Done DONE = new Done();
}
