package org.consulkv.state.kv;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.consulkv.state.StateView;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionTable;

/// Decides whether a change of a key takes a lock or a semaphore from its holder. A write keeps a
/// lock, but a deletion ends it, and so does the expiry of a TTL. The holders of a semaphore are
/// also listed in the value of its key `.lock`, which no session locks.
public final class HeldLocks {
  private static final Pattern SESSION_ID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private HeldLocks() {}

  public static boolean endsByDeletion(StateView view, KvEntry entry) {
    return entry.holder() != null || listsHolder(view, entry);
  }

  /// For a write that changes the value or the flags.
  ///
  /// @param ttl the one that the write sets; zero for none
  public static boolean endsByWrite(StateView view, KvEntry entry, Duration ttl) {
    boolean startsToExpire = !ttl.isZero() && ExpiryTables.ttl(view, entry.key()).isZero();
    return (entry.holder() != null && startsToExpire) || listsHolder(view, entry);
  }

  /// Whether a current entry is deleted when its session ends.
  public static boolean isEphemeral(StateView view, KvEntry entry) {
    return entry
        .session()
        .flatMap(id -> view.first(SessionTable.ID, id, WatchSet.NONE))
        .filter(session -> session.behavior() == Session.Behavior.DELETE)
        .isPresent();
  }

  /// Returns a locked key with this prefix, without visiting the others.
  public static Optional<Key> firstBelow(StateView view, Key prefix) {
    return view.least(FenceTable.ID, prefix.encoded()).map(FenceTable.Fence::key);
  }

  /// Clients differ in the flags and the JSON of the list, but all write the IDs of sessions.
  private static boolean listsHolder(StateView view, KvEntry entry) {
    return ("/" + entry.key().text()).endsWith("/.lock")
        && SESSION_ID
            .matcher(entry.value().toUtf8())
            .results()
            .flatMap(id -> SessionId.parse(id.group()).stream())
            .anyMatch(id -> view.first(SessionTable.ID, id, WatchSet.NONE).isPresent());
  }
}
