package org.consulkv.state.outage;

import java.util.List;
import org.consulkv.ports.RandomSource;
import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.consulkv.state.StateView;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.Dismissal;

/// A stored fact about an outage: a [Dismissal], or its [earlier form][Version4].
///
/// @param isDismissal false for a copy of a removal's row, which leaders stored at state version 3
///   because a flood could evict the row
/// @param delete the command that deletes it
public record OutageNote(boolean isDismissal, Outage outage, Command delete) {
  /// Returns the stored notes.
  public static List<OutageNote> all(StateView state) {
    return state.version() < StateVersion.DISMISSALS
        ? Version4.notes(state)
        : state.rows(Dismissal.TABLE).stream().map(OutageNote::of).toList();
  }

  /// Returns the command that dismisses an outage.
  public static Command dismiss(StateView state, Outage outage, RandomSource random) {
    return state.version() < StateVersion.DISMISSALS
        ? Version4.dismiss(outage, random)
        : new ActivityCommand.Dismiss(outage.removal());
  }

  private static OutageNote of(Dismissal row) {
    var delete = new ActivityCommand.DeleteDismissal(row.removal().id());
    return new OutageNote(true, new Outage(row.removal()), delete);
  }
}
