package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.List;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.SimulationRandom;

/// A way in which a backend is registered and checked.
record Registration(Kind kind, Evidence evidence) {
  static final String SERVICE = "backend";
  static final String KEY_PREFIX = "backends/";
  static final Duration HEARTBEAT_TTL = Duration.ofSeconds(5);

  /// Where the instance is kept.
  enum Kind {
    /// In the local state of one agent.
    LOCAL,
    AGENTLESS,
    KEY
  }

  /// Shows that a backend is alive.
  enum Evidence {
    /// It accepts connections. The agent of a local instance or a key probes it.
    PROBE,
    /// The same, but the leader probes a key.
    SERVER_PROBE,
    HEARTBEATS,
    /// It runs [OurClient], with heartbeats and presence. The others stand for foreign programs.
    OUR_CLIENT,
    /// It holds a request open, and sends no heartbeats. Its TTL is longer than a simulation, so
    /// nothing corrects a wrong status.
    PRESENCE
  }

  /// Presence has the most races, and is the most likely.
  static Registration choose(SimulationRandom random) {
    Kind kind = random.pick(List.of(Kind.values()));
    Evidence evidence =
        random.chance(0.55)
            ? random.pick(List.of(Evidence.PRESENCE, Evidence.PRESENCE, Evidence.OUR_CLIENT))
            : random.pick(List.of(Evidence.values()));
    return new Registration(
        kind, evidence == Evidence.SERVER_PROBE && kind != Kind.KEY ? Evidence.PROBE : evidence);
  }

  /// Whether one agent runs the check, and gets all requests.
  boolean hasOwner() {
    return kind == Kind.LOCAL || (kind == Kind.KEY && evidence == Evidence.PROBE);
  }

  boolean isKey() {
    return kind == Kind.KEY;
  }

  private boolean isProbed() {
    return evidence == Evidence.PROBE || evidence == Evidence.SERVER_PROBE;
  }

  Request register(String id, String address, int port) {
    String target = address + ":" + port;
    String ttl = evidence == Evidence.PRESENCE ? "1h" : HEARTBEAT_TTL.toSeconds() + "s";
    if (isKey()) {
      String check = isProbed() ? "interval=1s&timeout=900ms&tcp=" + target : "check-ttl=" + ttl;
      String prober = evidence == Evidence.SERVER_PROBE ? "&probe-from=servers" : "";
      return Request.put("/v1/kv/" + KEY_PREFIX + id + "?" + check + prober, "" + port);
    }
    String check =
        isProbed()
            ? "\"TCP\":\"%s\",\"Interval\":\"1s\",\"Timeout\":\"900ms\"".formatted(target)
            : "\"TTL\":\"%s\"".formatted(ttl);
    return Request.put(
        agentPath("service/register"),
        "{\"ID\":\"%s\",\"Name\":\"%s\",\"Address\":\"%s\",\"Port\":%s,\"Check\":{%s}}"
            .formatted(id, SERVICE, address, port, check));
  }

  Request deregister(String id) {
    return isKey()
        ? Request.delete("/v1/kv/" + KEY_PREFIX + id)
        : Request.put(agentPath("service/deregister/" + id), "");
  }

  Request maintain(String id, boolean enable) {
    return Request.put(agentPath("service/maintenance/" + id) + "&enable=" + enable, "");
  }

  /// @param parameters further ones, each with its `&`
  Request heartbeat(String id, String parameters) {
    String path =
        isKey()
            ? "/v1/kv-heartbeat/" + KEY_PREFIX + id + "?status=passing"
            : agentPath("check/pass/service:" + id);
    return Request.put(path + parameters, "");
  }

  private String agentPath(String rest) {
    return "/v1/agent/" + rest + "?agentless=" + (kind == Kind.AGENTLESS);
  }

  @Override
  public String toString() {
    return kind + " " + evidence;
  }
}
