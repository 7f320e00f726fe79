package org.consulkv.state.ca;

import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.StateView;
import org.consulkv.state.Table;
import org.consulkv.state.radix.WatchSet;

/// The table with the root of the built-in certificate authority, which has at most one row.
public final class CaTable {
  private static final String ACTIVE = "active";
  private static final Index<CaRoot, String> ID = Index.unique("id", _ -> ACTIVE, Bytes::utf8);

  public static final Table<CaRoot> TABLE = Table.of(19, CaCodec.CA_ROOT, CaRoot::modifyIndex, ID);

  private CaTable() {}

  /// The root; empty until it is first needed.
  public static Optional<CaRoot> root(StateView view) {
    return view.first(ID, ACTIVE, WatchSet.NONE);
  }
}
