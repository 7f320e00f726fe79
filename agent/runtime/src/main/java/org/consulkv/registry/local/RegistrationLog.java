package org.consulkv.registry.local;

import org.consulkv.limits.rate.LogThrottle;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the services and checks that are added to this agent and removed from it, with a rate
/// limit. Definitions are left out, because they may contain secrets.
///
/// Threading: thread-safe.
final class RegistrationLog {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final LogThrottle throttle;

  RegistrationLog(Clock clock, Timers timers) {
    throttle =
        LogThrottle.ofChanges(
            clock::nanos,
            timers,
            count ->
                LOG.atWarn()
                    .addKeyValue("suppressed", count)
                    .log("too many registrations to log each; see consul activity"));
  }

  void registered(Service service) {
    if (throttle.tryAcquire()) {
      LOG.atInfo()
          .addKeyValue("service", service.id())
          .addKeyValue("name", service.name())
          .addKeyValue("address", service.address())
          .addKeyValue("port", service.port())
          .log("registered service");
    }
  }

  void deregisteredService(String id) {
    if (throttle.tryAcquire()) {
      LOG.atInfo().addKeyValue("service", id).log("deregistered service");
    }
  }

  /// For a check that is registered by itself, or that stands for maintenance mode.
  void registeredCheck(String id) {
    if (throttle.tryAcquire()) {
      LOG.atInfo()
          .addKeyValue("check", id)
          .log(Check.isMaintenance(id) ? "entered maintenance mode" : "registered check");
    }
  }

  void deregisteredCheck(String id) {
    if (throttle.tryAcquire()) {
      LOG.atInfo()
          .addKeyValue("check", id)
          .log(Check.isMaintenance(id) ? "left maintenance mode" : "deregistered check");
    }
  }
}
