package org.consulkv.registry.local;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.config.definition.Definitions;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.config.definition.Sidecar;
import org.consulkv.config.definition.Sidecar.SidecarPorts;
import org.consulkv.registry.local.SavedJson.Owner;
import org.consulkv.server.engine.error.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers what the configuration defines and what an earlier process saved.
///
/// Threading: confined to one call under the lock of the registrations.
final class DefinitionReload {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final LocalState state;
  private final Registrations registrations;

  DefinitionReload(LocalState state, Registrations registrations) {
    this.state = state;
    this.registrations = registrations;
  }

  /// @throws org.consulkv.server.engine.error.ApiException if a definition cannot be registered
  void requireAllowed(Definitions definitions) {
    requireSidecarPorts(definitions);
    Set<String> services = new TreeSet<>(FoldedName.ORDER);
    for (ServiceDefinition service : withSidecars(definitions)) {
      services.add(service.service().id());
      service.checks().forEach(check -> registrations.requireAllowed(check, Origin.LOCAL));
    }
    for (CheckDefinition check : definitions.checks()) {
      registrations.requireAllowed(check, Origin.LOCAL);
      String service = check.serviceId();
      if (!service.isEmpty() && !services.contains(service) && state.service(service).isEmpty()) {
        throw ApiException.refused("ServiceID \"" + service + "\" does not exist");
      }
    }
  }

  /// All defined services with their sidecars, whose ports are not assigned yet.
  private static List<ServiceDefinition> withSidecars(Definitions definitions) {
    List<ServiceDefinition> all = new ArrayList<>();
    for (ServiceDefinition service : definitions.services()) {
      all.add(service);
      service.sidecar().ifPresent(it -> all.add(it.toDefinition(service, it.service().port())));
    }
    return all;
  }

  private void requireSidecarPorts(Definitions definitions) {
    SidecarPorts ports = definitions.sidecarPorts();
    Set<Integer> used = new HashSet<>();
    state.services().stream()
        .filter(service -> service.origin() == Origin.REMOTE)
        .forEach(service -> used.add(service.service().port()));
    List<ServiceDefinition> all = withSidecars(definitions);
    all.forEach(service -> used.add(service.service().port()));
    for (ServiceDefinition service : definitions.services()) {
      if (service.sidecar().filter(Sidecar::needsPort).isPresent()) {
        used.add(ports.free(used).orElseThrow(() -> Registrations.noPort(ports)));
      }
    }
  }

  void define(Definitions definitions) {
    definitions.services().forEach(service -> registrations.register(service, Origin.LOCAL, false));
    definitions.checks().forEach(check -> registrations.register(check, Origin.LOCAL));
  }

  /// Deregisters what a configuration no longer defines.
  ///
  /// @param all whether to deregister what was registered through the API, too
  void removeOthers(Definitions definitions, boolean all) {
    Set<String> services = new TreeSet<>(FoldedName.ORDER);
    Set<String> checks = new TreeSet<>(FoldedName.ORDER);
    for (ServiceDefinition service : withSidecars(definitions)) {
      services.add(service.service().id());
      service.checks().forEach(check -> checks.add(check.id()));
    }
    definitions.checks().forEach(check -> checks.add(check.id()));
    for (LocalService service : state.services()) {
      if (!services.contains(service.id())
          && (all || service.origin() == Origin.LOCAL)
          && state
              .service(service.id())
              .isPresent()) { // a sidecar may have been removed with its service
        registrations.deregisterService(service.id());
      }
    }
    for (LocalCheck check : state.checks()) {
      if (!checks.contains(check.id()) && (all || check.origin() == Origin.LOCAL)) {
        registrations.deregisterCheck(check.id());
      }
    }
  }

  /// Registers what was saved. Deletes the files of services that the configuration defines.
  void restore(SavedState saved, Definitions definitions, RegistrationFiles files) {
    Set<String> defined = new TreeSet<>(FoldedName.ORDER);
    withSidecars(definitions).forEach(service -> defined.add(service.service().id()));
    for (LocalService service : saved.services()) {
      if (defined.contains(service.id())) {
        files.removeService(service.id());
      } else {
        state.put(service, List.of(), false);
      }
    }
    for (LocalCheck check : saved.checks()) {
      if (!registrations.restore(check)) {
        LOG.atWarn()
            .addKeyValue("check", check.id())
            .log("ignoring a saved check that cannot be registered");
        files.removeCheck(check.id());
      }
    }
    for (Owner owner : files.owners(state.services().stream().map(LocalService::id))) {
      LocalService service = state.service(owner.serviceId()).orElse(null);
      if (state.check(owner.checkId()).isEmpty()
          && (service != null || owner.serviceId().isEmpty())) {
        state.put(LocalCheck.unreadable(state.node().name(), owner.checkId(), service));
      }
    }
  }
}
