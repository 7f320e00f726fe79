package org.consulkv.state.catalog;

import java.util.Optional;
import org.consulkv.base.text.FoldedName;

/// The process that holds the ID of a service instance, on an agent or on the virtual node.
///
/// An old and a new process can have one ID, as in a restart that overlaps. The later registration
/// wins, and the requests of the other process must not change the instance.
///
/// The order of arrival does not show which is later, because both processes repeat their
/// registration after an outage, and when an agent has lost it. So each names the time of its first
/// attempt. Clocks can differ or go back, so a first attempt always wins, and gets a rank above
/// that of its predecessor.
///
/// Requests that name no [Registrant] are not refused here. Such a registration changes the holder
/// only if it gives the instance another name, address or port. Otherwise an operator who edits the
/// tags would end the heartbeats of the process.
///
/// @param registrant its [Registrant#id]; 0 if it has named none
/// @param rank no earlier registrant has a higher ID; 0 if no registration has named one
public record InstanceHolder(long registrant, long rank) {
  public static final InstanceHolder NONE = new InstanceHolder(0, 0);

  /// Whether this process may send heartbeats for the instance, and deregister it.
  public boolean admits(long id) {
    return id == 0 || rank == 0 || id == registrant;
  }

  /// Whether a request names the process that holds the instance.
  public boolean is(long id) {
    return id != 0 && id == registrant;
  }

  /// Whether the holder has replaced this process.
  public boolean supersedes(long id) {
    return !admits(id) && id <= rank;
  }

  /// Returns the holder after a registration; empty if that must be refused.
  ///
  /// @param moves whether it changes the name, address or port of the instance
  public Optional<InstanceHolder> after(Registrant next, boolean moves) {
    if (next.id() == 0) {
      return Optional.of(moves && rank != 0 ? new InstanceHolder(0, rank + 1) : this);
    }
    if (next.id() == registrant) {
      return Optional.of(this);
    }
    return next.takesOver() || next.id() > rank
        ? Optional.of(new InstanceHolder(next.id(), Math.max(next.id(), rank + 1)))
        : Optional.empty();
  }

  /// Whether another process has registered, for which the results of the checks do not count.
  public boolean succeeds(InstanceHolder former) {
    return registrant != 0 && registrant != former.registrant;
  }

  /// Whether the checks that this holder does not define belong to a former process.
  public boolean dropsChecksOf(InstanceHolder former) {
    return succeeds(former) && former.registrant != 0;
  }

  /// Whether the instance gets another name, address or port.
  public static boolean moves(Service old, Service next) {
    return !FoldedName.same(old.name(), next.name())
        || !old.address().equals(next.address())
        || old.port() != next.port();
  }
}
