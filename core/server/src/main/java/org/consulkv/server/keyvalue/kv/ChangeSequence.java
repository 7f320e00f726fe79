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

  /// The position after the changes.
  ChangeId end();

  /// The position after one of the changes.
  ChangeId after(KvChange change);
}
