package org.consulkv.server.keyvalue.kv;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvEntry;

/// The events that lead a stream of changes from its position to one state.
public interface ChangeSequence {
  /// The changes; empty if they are not known, so that the client needs all [#entries].
  Optional<List<KvChange>> changes();

  /// The entries of the state.
  Iterable<KvEntry> entries();

  /// Whether the keys now include failing ones because of a health threshold; empty if the client
  /// knows that. After a reset, a client assumes that they do not.
  default Optional<Boolean> threshold() {
    return Optional.empty();
  }

  /// The position after the changes.
  ChangeId end();

  /// The position after one of the changes.
  ChangeId after(KvChange change);
}
