package org.consulkv.registry.local;

import java.time.Duration;
import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.health.KeyFailure;
import org.jspecify.annotations.Nullable;

/// A check of this agent, with its current status and output.
///
/// @param check as it should be in the catalog
/// @param definition how the check runs; null for a maintenance check, and one that may not run
public record LocalCheck(
    Check check, @Nullable CheckDefinition definition, String token, Origin origin) {

  /// Stands for the token of a maintenance check that the leader has authorized. The agent never
  /// gets the secret of that caller.
  static final String FROM_LEADER = "(leader)";

  /// Creates a check that has not run yet. If a configuration file defines it outside of a service,
  /// the catalog does not show its type.
  ///
  /// @param service the service that it belongs to; null for a check of the node
  /// @param ofItsService whether it was defined with its service; the catalog does not show the
  ///   interval and timeout of such a check
  static LocalCheck of(
      String node,
      CheckDefinition definition,
      @Nullable Service service,
      boolean ofItsService,
      Origin origin) {
    Check check =
        new Check(
            node,
            definition.id(),
            definition.name(),
            definition.initialStatus().text(),
            definition.notes(),
            "",
            definition.serviceId(),
            service == null ? "" : service.name(),
            service == null ? null : service.tags(),
            ofItsService || origin == Origin.REMOTE ? definition.type().text() : "",
            ofItsService ? "" : GoDuration.format(definition.interval()),
            ofItsService ? "" : GoDuration.format(definition.timeout()),
            0,
            Check.Definition.NONE,
            0,
            0);
    return new LocalCheck(check, definition, definition.token(), origin);
  }

  /// Creates the check that puts a node or a service in maintenance mode.
  ///
  /// @param service null for the node
  static LocalCheck maintenance(
      String node, @Nullable Service service, String reason, String token) {
    return new LocalCheck(Maintenance.check(node, service, reason), null, token, Origin.REMOTE);
  }

  /// Creates the critical check that stands for one whose saved file cannot be read.
  ///
  /// @param owner null for the node
  static LocalCheck unreadable(String node, String id, @Nullable LocalService owner) {
    Check check =
        new Check(
            node,
            id,
            id,
            Check.CRITICAL,
            "",
            "",
            owner == null ? "" : owner.id(),
            owner == null ? "" : owner.service().name(),
            owner == null ? List.of() : owner.service().tags(),
            "",
            "",
            "",
            0,
            Check.Definition.NONE,
            0,
            0);
    return new LocalCheck(check, null, owner == null ? "" : owner.token(), Origin.REMOTE)
        .unableToRun("its saved file is corrupt; register the check again, or deregister it");
  }

  public String id() {
    return check.id();
  }

  public String serviceId() {
    return check.serviceId();
  }

  /// How long the check may be critical before its service is deregistered; zero for no limit.
  Duration deregisterAfter() {
    return definition == null ? Duration.ZERO : definition.deregisterAfter();
  }

  LocalCheck with(String status, String output) {
    return new LocalCheck(check.withResult(status, output), definition, token, origin);
  }

  /// The same check, critical for this reason and without a definition that could be run.
  LocalCheck unableToRun(String reason) {
    return new LocalCheck(
        check.withResult(Check.CRITICAL, KeyFailure.CANNOT_RUN + reason), null, token, origin);
  }

  /// The same check after its service was renamed.
  LocalCheck named(String serviceName) {
    return new LocalCheck(
        check.completed(serviceName, check.serviceTags()), definition, token, origin);
  }

  LocalCheck withToken(String other) {
    return new LocalCheck(check, definition, other, origin);
  }
}
