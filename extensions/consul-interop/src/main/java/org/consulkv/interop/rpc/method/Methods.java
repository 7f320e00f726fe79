package org.consulkv.interop.rpc.method;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.config.AgentConfig;
import org.consulkv.interop.rpc.method.Method.Translation;
import org.consulkv.interop.takeover.ConsulCalls.ConsulCall;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcMethods.RpcHandler;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.runtime.Agent;
import org.consulkv.server.Server;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.format.json.JsonType.Writer;
import org.consulkv.telemetry.metrics.CounterMetric;
import org.consulkv.telemetry.metrics.Metrics;

/// The table of methods, and the parts of a server that their calls share.
///
/// Threading: the table is built by one thread, and then only read.
final class Methods {
  final Agent agent;
  final Server server;
  final String datacenter;
  final WaitTimes waits;
  final Metrics.Counter queries;

  /// Consul's agents report an error if all servers end a stale blocking query. So it stays while
  /// too few servers are alive for a leader.
  final Predicate<Duration> endsStaleWait;

  private final Function<RpcPeer, ConsulRelease> releases;
  private final Map<String, Method> table = new HashMap<>();
  private final Map<String, String> refusals = new HashMap<>();

  Methods(Agent agent, Function<RpcPeer, ConsulRelease> releases) {
    this.releases = releases;
    this.agent = agent;
    server = agent.server().orElseThrow();
    AgentConfig config = agent.config();
    datacenter = config.node().datacenter();
    waits =
        new WaitTimes(
            new SystemRandomSource(), config.queries().defaultTime(), config.queries().maxTime());
    endsStaleWait =
        waited ->
            waited.compareTo(Envelope.MIN_STALE_WAIT) >= 0 && agent.router().othersHaveMajority();
    queries = agent.metrics().counter(CounterMetric.RPC_QUERY);
  }

  /// Adds a method that changes nothing.
  Method query(String name, Translation translation) {
    return add(new Method(name, false, translation));
  }

  /// Adds a read whose reply has the result in one field, or in [WireEncoder#INLINE].
  <T> Method read(String name, String field, Writer<T> writer, Function<Call, Read<T>> read) {
    return query(
        name, call -> call.read(read.apply(call), writer).thenApply(answer -> answer.as(field)));
  }

  Method write(String name, Translation translation) {
    return add(new Method(name, true, translation));
  }

  private Method add(Method method) {
    table.put(method.name, method);
    return method;
  }

  /// Adds a method that only fails.
  void refuse(String name, String text) {
    table.remove(name);
    refusals.put(name, text);
  }

  /// Makes the methods whose names have the prefix fail.
  void refuseAll(String prefix, String text) {
    List.copyOf(table.keySet()).stream()
        .filter(name -> name.startsWith(prefix))
        .forEach(name -> refuse(name, text));
  }

  /// Offers the selected methods to Consul's agents.
  void addTo(RpcMethods port, Predicate<String> selected) {
    for (Method method : table.values()) {
      if (selected.test(method.name)) {
        port.openTo(method.role).accepting(method.requestBytes).on(method.name, handler(method));
      }
    }
    refusals.forEach((name, text) -> {
      if (selected.test(name)) {
        port.openTo(CallerRole.AGENT).accepting(Method.REQUEST_BYTES).on(name, _ -> refusal(text));
      }
    });
  }

  private RpcHandler handler(Method method) {
    return request -> new Call(this, method, arrived(method.name, request)).start();
  }

  /// Describes a call that [RpcPeer#current] has sent to this server.
  ConsulCall arrived(String method, Bytes request) {
    RpcPeer peer = RpcPeer.current();
    return new ConsulCall(method, request, peer, datacenter, "", false, 0, releases.apply(peer));
  }

  /// Starts a call that another server has forwarded.
  CompletableFuture<Bytes> start(ConsulCall forwarded) {
    Method method = table.get(forwarded.method());
    if (method == null) {
      return refusal(
          refusals.getOrDefault(
              forwarded.method(), "the server that must answer does not have this method"));
    }
    return forwarded.request().length() > method.requestBytes
        ? refusal("the request is longer than " + method.requestBytes + " bytes")
        : new Call(this, method, forwarded).start();
  }

  private static CompletableFuture<Bytes> refusal(String text) {
    return CompletableFuture.failedFuture(new RpcException(Reason.REFUSED, text));
  }

  /// Makes an agent, or the server that forwards its call, try another server.
  void requireHealthy() {
    if (agent.rpc().gate().isDiverting()) {
      throw new RpcException(Reason.UNREACHABLE, "this server is not healthy");
    }
  }

  /// The values that the reply to a query reports.
  ReplicaStatus.Contact contact(Freshness freshness) {
    return switch (freshness) {
      case CURRENT -> Answer.CURRENT;
      case STALE -> server.replica().contact();
      case BEHIND, LEADERLESS -> server.replica().contact().withoutLeader();
    };
  }
}
