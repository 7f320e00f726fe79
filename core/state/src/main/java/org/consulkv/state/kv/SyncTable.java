package org.consulkv.state.kv;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.kv.SyncCommand.Edit;
import org.consulkv.state.radix.WatchSet;

/// The staged parts of at most one sync.
public final class SyncTable {
  /// The commit holds the change and the new entry of each edit while it still has the edit.
  private static final int COMMIT_BYTES = 96;

  private SyncTable() {}

  record Part(long upload, long sequence, List<Edit> edits, long index) {
    Part {
      edits = List.copyOf(edits);
    }
  }

  static final Index<Part, Long> ID = Index.unique("id", Part::sequence, Index::numberKey);

  public static final Table<Part> TABLE =
      Table.of(32, KvCodec.PART, Part::index, ID)
          .withRowBytes(part -> Edit.bytes(part.edits()))
          .withCascadeBytes((part, _) -> COMMIT_BYTES * part.edits().size());

  /// The number of the sync that has staged parts; empty if there is none.
  public static Optional<Long> upload(StateView view, WatchSet watches) {
    return Optional.ofNullable(view.everything(ID, watches).next()).map(Part::upload);
  }
}
