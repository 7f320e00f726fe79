package org.consulkv.state.session;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.Indexed;
import org.consulkv.state.StateView;
import org.consulkv.state.radix.WatchSet;

/// Queries on sessions. All report the table's index.
public final class SessionQueries {
  private SessionQueries() {}

  /// `GET /v1/session/info/:id`.
  public static Indexed<Optional<Session>> info(StateView view, WatchSet watches, SessionId id) {
    return view.indexed(index(view), view.first(SessionTable.ID, id, watches));
  }

  /// `GET /v1/session/list`, in the order of the ids.
  public static Indexed<List<Session>> list(StateView view, WatchSet watches) {
    return view.indexed(index(view), view.everything(SessionTable.ID, watches).toList());
  }

  /// `GET /v1/session/node/:node`, in the order of the ids. The node's name is compared without
  /// case.
  public static Indexed<List<Session>> node(StateView view, WatchSet watches, String node) {
    return view.indexed(index(view), view.all(SessionTable.NODE, node, watches).toList());
  }

  private static long index(StateView view) {
    return view.lastIndex(SessionTable.TABLE);
  }
}
