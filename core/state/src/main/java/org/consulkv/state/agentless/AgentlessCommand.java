package org.consulkv.state.agentless;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.Command;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;

/// A change to the instances of the virtual node. `CatalogCommand.Deregister` can remove one too.
public sealed interface AgentlessCommand extends Command {

  /// Creates the virtual node if it is missing, and adds or updates an instance and checks on it.
  /// If one of them is refused, nothing changes.
  ///
  /// A check keeps its status if its definition, and the address and port of its instance, stay the
  /// same, and no other process has taken the instance over.
  ///
  /// @param replacesChecks whether to remove the other checks of the instance, except that of its
  ///   maintenance mode
  /// @param probeLimitBytes the outcome is [AgentlessOutcome.TooManyProbes] if the command would
  ///   raise [AgentlessNode#probeBytes] above this
  /// @param registrant the outcome is [AgentlessOutcome.Replaced] if a later one holds the instance
  /// @param host the sender. If [Claim#obstacle] finds one, the outcome is
  ///   [AgentlessOutcome.Taken], and only the claim changes
  record Register(
      String datacenter,
      Optional<Service> service,
      List<AgentlessCheck.Definition> checks,
      boolean replacesChecks,
      long probeLimitBytes,
      Registrant registrant,
      Claim.Host host)
      implements AgentlessCommand {
    /// The most checks of one instance.
    public static final int MAX_CHECKS = 64;

    public Register {
      checks = List.copyOf(checks);
    }

    /// Without a known sender.
    public Register(
        String datacenter,
        Optional<Service> service,
        List<AgentlessCheck.Definition> checks,
        boolean replacesChecks,
        long probeLimitBytes,
        Registrant registrant) {
      this(
          datacenter,
          service,
          checks,
          replacesChecks,
          probeLimitBytes,
          registrant,
          Claim.Host.UNKNOWN);
    }

    /// The rows of its checks in the catalog.
    public List<Check> initialRows() {
      return checks.stream().map(AgentlessCheck.Definition::initialRow).toList();
    }
  }

  /// Removes an instance, unless another service, process or host has its ID by now.
  record Deregister(String serviceId, String serviceName, long registrant, Claim.Host host)
      implements AgentlessCommand {}

  /// Stores results, each for an [AgentlessCheck#registration] that still exists.
  ///
  /// @param presence the id of the presence request that the only result opens; empty for none
  record Report(List<CheckResult> results, String presence) implements AgentlessCommand {
    public Report {
      results = List.copyOf(results);
    }
  }

  /// Removes the instances whose failures continue.
  record RemoveFailed(List<CheckFailure> failures) implements AgentlessCommand {
    public RemoveFailed {
      failures = List.copyOf(failures);
    }
  }
}
