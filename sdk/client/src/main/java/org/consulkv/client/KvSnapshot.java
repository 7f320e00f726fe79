package org.consulkv.client;

import java.util.List;

/// The keys below the prefixes of a [KvPrefixes] in one state of the store.
///
/// @param entries ordered by key
/// @param index the entries include all changes of the prefixes up to this index. After a deletion,
///   a later snapshot may have the same entries and a higher index
/// @param isSaved whether it comes from the client's state directory
public record KvSnapshot(List<KvEntry> entries, long index, boolean isSaved) {
  /// Copies the entries.
  public KvSnapshot {
    entries = List.copyOf(entries);
  }
}
