package org.consulkv.state.store;

import java.util.List;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionId;

/// A command that was authorized for these owners of stored entries. If one has changed, the
/// outcome is [Outcome.OwnerChanged].
public record AuthorizedCommand(Command command, List<Ownership> owners) implements Command {
  public AuthorizedCommand {
    owners = List.copyOf(owners);
  }

  /// The present locks of a session.
  public static Ownership locksOf(StateView state, SessionId session) {
    return new Ownership(Ownership.Kind.LOCKS, "", session.text(), hashOfLocks(state, session));
  }

  private static String hashOfLocks(StateView state, SessionId session) {
    UUID hash = new UUID(0, 0);
    TreeScan<KvEntry> locks = state.all(KvTable.SESSION, session, WatchSet.NONE);
    for (KvEntry entry = locks.next(); entry != null; entry = locks.next()) {
      hash =
          UUID.nameUUIDFromBytes(
              Bytes.utf8(hash.toString()).concat(entry.key().encoded()).shared());
    }
    return hash.toString();
  }

  boolean ownersHoldIn(StateView state) {
    return owners.stream()
        .allMatch(owner ->
            owner.kind() == Ownership.Kind.LOCKS
                ? SessionId.parse(owner.id())
                    .filter(id -> owner.equals(locksOf(state, id)))
                    .isPresent()
                : owner.holdsIn(state));
  }

  @Override
  public int requiredVersion() {
    return command.requiredVersion();
  }
}
