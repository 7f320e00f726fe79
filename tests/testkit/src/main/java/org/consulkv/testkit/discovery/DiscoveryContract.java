package org.consulkv.testkit.discovery;

import java.util.ArrayList;
import java.util.List;

/// Points 1 and 2 of `docs/guides/guarantees.md`: which instances a lookup must list once the bound
/// has passed. Every backend has a port of its own, which identifies it in a listing.
public final class DiscoveryContract {
  private DiscoveryContract() {}

  /// The answers that the contract allows for an instance.
  public enum Expectation {
    LISTED,
    OMITTED,
    EITHER;

    /// @param serves whether its present backend is registered, responds and is not being drained
    public static Expectation of(boolean serves, Reporter reporter) {
      return switch (reporter) {
        case CONNECTED -> serves ? LISTED : OMITTED;
        case TOKEN_REFUSED -> serves ? EITHER : OMITTED;
        case CUT_OFF -> EITHER;
        case FAILED -> OMITTED;
      };
    }
  }

  /// The situation of the agent that has to report the health of an instance.
  public enum Reporter {
    /// It reaches a leader, or is the leader.
    CONNECTED,
    /// It can report failures, but no recovery, because the registration's token is gone.
    TOKEN_REFUSED,
    /// It cannot report, and nothing else does.
    CUT_OFF,
    /// Gossip reports it as failed, which hides the services of its node.
    FAILED
  }

  /// A service ID or a key.
  ///
  /// @param ports of the backends that were registered under it, the present one last
  public record Expected(List<Integer> ports, Expectation expectation) {
    public Expected {
      ports = List.copyOf(ports);
    }
  }

  /// Returns the ports that a lookup lists or omits against the contract; none if it is right.
  ///
  /// @param instances all that the lookup asks for
  public static List<Integer> wrongPorts(List<Integer> listed, List<Expected> instances) {
    List<Integer> wrong = new ArrayList<>(listed);
    for (Expected instance : instances) {
      switch (instance.expectation()) {
        case LISTED -> {
          Integer present = instance.ports().getLast();
          if (!wrong.remove(/* element */ present)) {
            wrong.add(present);
          }
        }
        case EITHER ->
            wrong.stream().filter(instance.ports()::contains).findFirst().ifPresent(wrong::remove);
        case OMITTED -> {}
      }
    }
    return wrong;
  }
}
