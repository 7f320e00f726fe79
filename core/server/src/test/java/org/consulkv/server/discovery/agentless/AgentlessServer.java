package org.consulkv.server.discovery.agentless;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.TestServer;
import org.consulkv.server.discovery.checks.Beat;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.WatchSet;

/// A server in virtual time, on which a test registers instances of the service `web`. Each has one
/// check with the id of the instance.
final class AgentlessServer {
  static final Duration TTL = Duration.ofSeconds(10);

  final TestServer node = new TestServer();

  static AgentlessCheck.Definition ttl(String id, Duration deregisterAfter) {
    return check(id, "ttl", TTL, deregisterAfter);
  }

  static AgentlessCheck.Definition probe(String id) {
    return probe(id, Duration.ZERO);
  }

  static AgentlessCheck.Definition probe(String id, Duration deregisterAfter) {
    return check(id, "tcp", Duration.ZERO, deregisterAfter);
  }

  private static AgentlessCheck.Definition check(
      String id, String type, Duration ttl, Duration deregisterAfter) {
    var own = new OwnCheck(OwnCheck.SERVERS, type, "", Bytes.utf8("{}"), ttl, Check.CRITICAL);
    return new AgentlessCheck.Definition(id, id, "", id, "", "", own, deregisterAfter, 0);
  }

  static Service instance(String id, String address) {
    return Service.of("", id, "web", 80).toBuilder().address(address).build();
  }

  void register(AgentlessCheck.Definition check, String address) {
    register(check, address, Registrant.UNKNOWN);
  }

  void register(AgentlessCheck.Definition check, String address, Registrant registrant) {
    node.run(
            new AgentlessRegistration(
                Optional.of(instance(check.serviceId(), address)),
                List.of(check),
                false,
                registrant,
                Duration.ZERO))
        .join();
  }

  /// Registers an instance with a TTL check, and sends its first heartbeat.
  void start(String id, Duration deregisterAfter) {
    register(ttl(id, deregisterAfter), "10.0.0.1");
    send(id, Beat.of(Check.PASSING, ""));
  }

  void send(String id, Beat beat) {
    node.run(new AgentlessOperations.Heartbeat(id, "", beat, 0, "")).join();
  }

  /// Logs a result directly, as the leader does for a probe.
  void report(String id, String status) {
    var result = new CheckResult(registration(id), status, "");
    node.server.writes().propose(new AgentlessCommand.Report(List.of(result), "")).join();
  }

  Optional<String> status(String id) {
    return state()
        .first(CatalogTables.CHECK_ID, AgentlessNode.scoped(id), WatchSet.NONE)
        .map(Check::status);
  }

  String registration(String id) {
    return state().first(AgentlessCheck.ID, id, WatchSet.NONE).orElseThrow().registration();
  }

  Snapshot state() {
    return node.store.snapshot();
  }
}
