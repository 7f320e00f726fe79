package org.consulkv.registry.local;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.collection.HashTables;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.HeapSize;
import org.consulkv.state.catalog.Service;

/// Limits the memory of the services and checks that are registered through the API. They are saved
/// and loaded at every start, so an agent could not recover from too many by itself.
///
/// Threading: guarded by the lock of [Registrations].
final class RegistrationBudget {
  /// Each check of a registration is saved in a file of its own, while other registrations wait.
  private static final int MAX_CHECKS = 256;

  /// The usual memory of a running probe with its connection. Its target decides how long it runs,
  /// so all probes can be running at once.
  private static final int PROBE_BYTES = 8 << 10;

  private final LocalState state;

  private final int outputBytes;

  /// An upper bound of the memory in use: replaced and removed entries count until the limit is
  /// reached.
  private final Account admitted;

  /// @param outputBytes the longest output of a check
  RegistrationBudget(LocalState state, Account admitted, int outputBytes) {
    this.state = state;
    this.admitted = admitted;
    this.outputBytes = outputBytes;
    // The first registration then measures what was restored.
    admitted.add(CallerId.SYSTEM, Long.MAX_VALUE / 2);
  }

  /// Admits services with their checks, which replace those with the same ids.
  ///
  /// @throws ApiException if they do not fit
  void admit(List<ServiceDefinition> definitions) {
    List<LocalService> services = new ArrayList<>();
    List<LocalCheck> checks = new ArrayList<>();
    for (ServiceDefinition definition : definitions) {
      Service service = definition.service().toBuilder().node(state.node().name()).build();
      services.add(new LocalService(service, definition.token(), Origin.REMOTE, false));
      for (CheckDefinition check : definition.checks()) {
        LocalCheck defined = LocalCheck.of(service.node(), check, service, true, Origin.REMOTE);
        checks.add(check.token().isEmpty() ? defined.withToken(definition.token()) : defined);
      }
    }
    admit(services, checks);
  }

  /// The same for one check.
  void admit(LocalCheck check) {
    admit(List.of(), List.of(check));
  }

  private void admit(List<LocalService> services, List<LocalCheck> checks) {
    if (checks.size() > MAX_CHECKS) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Invalid Checks: a registration may have at most " + MAX_CHECKS + " checks");
    }
    long bytes = bytes(services, checks);
    long limitBytes = admitted.limitBytes();
    if (admitted.usedBytes() + bytes > limitBytes) {
      admitted.add(CallerId.SYSTEM, bytes(state.services(), state.checks()) - admitted.usedBytes());
      long replaced =
          bytes(
              services.stream()
                  .flatMap(it -> state.service(it.id()).stream())
                  .filter(HashTables.distinctBy(LocalService::id))
                  .toList(),
              checks.stream()
                  .flatMap(it -> state.check(it.id()).stream())
                  .filter(HashTables.distinctBy(LocalCheck::id))
                  .toList());
      if (bytes > replaced && admitted.usedBytes() - replaced + bytes > limitBytes) {
        throw new ApiException(
            ErrorKind.STORAGE,
            "the services and checks of this agent would use more than "
                + (limitBytes >> 20)
                + " MB: deregister some, or give the agent a larger heap (-Xmx)");
      }
    }
    admitted.add(CallerId.SYSTEM, bytes);
  }

  private long bytes(List<LocalService> services, List<LocalCheck> checks) {
    long bytes = HeapSize.of(services);
    for (LocalCheck check : checks) {
      bytes += HeapSize.of(check.with("", "")) + outputBytes;
      if (check.definition() != null && check.definition().isPeriodic()) {
        bytes += PROBE_BYTES;
      }
    }
    return bytes;
  }
}
