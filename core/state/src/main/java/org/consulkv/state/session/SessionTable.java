package org.consulkv.state.session;

import org.consulkv.state.Index;
import org.consulkv.state.Table;

public final class SessionTable {
  /// What a command remembers of each session that it ends, beside a copy of its name.
  private static final int END_BYTES = 192;

  private SessionTable() {}

  public static final Index<Session, SessionId> ID =
      Index.unique("id", Session::id, SessionId::encoded);

  /// Sessions by the name of their node.
  public static final Index<Session, String> NODE =
      Index.shared("node", Session::node, Index::nameKey);

  public static final Table<Session> TABLE =
      Table.of(3, SessionCodec.SESSION, Session::modifyIndex, ID, NODE)
          .withOrderedChanges()
          .withCascadeBytes((row, _) -> END_BYTES + 2 * row.name().length());
}
