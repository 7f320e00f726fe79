package org.consulkv.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.protocol.http.Durations;

/// The checks that decide the health of a key: existing checks that it names, and at most one of
/// its own. By default, the agent at the client's first address probes, or the servers if it has
/// `agentless.enabled`. It is immutable.
///
/// No method blocks or contacts an agent.
///
/// ```java
/// KvBinding ready =
///     KvBinding.http("http://{value}/ready", Duration.ofSeconds(5))
///         .deleteAfter(Duration.ofHours(1));
/// consul.kv().put("pool/a", "10.0.0.5:8080", ready);
/// ```
public final class KvBinding {
  /// No checks. Such a key counts as passing.
  public static final KvBinding NONE = new KvBinding(List.of(), Map.of(), "", "");

  /// Stands for the key's value in place of `host:port`: `tcp(VALUE, interval)`. The check then
  /// follows the value, which must be exactly `host:port`.
  public static final String VALUE = "{value}";

  static final String FEATURE = "health-checked keys";

  private final List<Map<String, String>> named;
  private final Map<String, Object> own;
  private final String deleteAfter;
  private final String probeFrom;

  private KvBinding(
      List<Map<String, String>> named,
      Map<String, Object> own,
      String deleteAfter,
      String probeFrom) {
    this.named = named;
    this.own = own;
    this.deleteAfter = deleteAfter;
    this.probeFrom = probeFrom;
  }

  /// Names a check of the agent's node.
  ///
  /// @throws IllegalArgumentException if the id is empty
  public static KvBinding check(String id) {
    return NONE.andCheck(id);
  }

  /// Names a check of any node.
  ///
  /// @throws IllegalArgumentException if the id is empty
  public static KvBinding check(String node, String id) {
    return NONE.andCheck(node, id);
  }

  /// An HTTP check that belongs to the key.
  ///
  /// @throws IllegalArgumentException unless the interval is positive
  public static KvBinding http(URI url, Duration interval) {
    return http(url.toString(), interval);
  }

  /// As [#http(URI, Duration)], for a URL that may have [#VALUE]: `http://{value}/ready`.
  ///
  /// @throws IllegalArgumentException unless the interval is positive
  public static KvBinding http(String url, Duration interval) {
    return own(Map.of("HTTP", url, "Interval", format("interval", interval)));
  }

  /// A TCP check of `host:port` that belongs to the key.
  ///
  /// @throws IllegalArgumentException unless the interval is positive
  public static KvBinding tcp(String address, Duration interval) {
    return own(Map.of("TCP", address, "Interval", format("interval", interval)));
  }

  /// A gRPC health check of `host:port` that belongs to the key.
  ///
  /// @throws IllegalArgumentException unless the interval is positive
  public static KvBinding grpc(String address, Duration interval) {
    return own(Map.of("GRPC", address, "Interval", format("interval", interval)));
  }

  /// A TTL check that belongs to the key, and fails unless it gets a [Kv#heartbeat(String)] this
  /// often.
  ///
  /// @throws IllegalArgumentException unless the time is positive
  public static KvBinding ttl(Duration ttl) {
    return own(Map.of("TTL", format("ttl", ttl)));
  }

  /// Returns this binding with an additional check of the agent's node.
  ///
  /// @throws IllegalArgumentException if the id is empty
  public KvBinding andCheck(String id) {
    return andCheck("", id);
  }

  /// Returns this binding with an additional check of any node.
  ///
  /// @throws IllegalArgumentException if the id is empty
  public KvBinding andCheck(String node, String id) {
    List<Map<String, String>> more = new ArrayList<>(named);
    more.add(Map.of("Node", node, "CheckID", Arguments.requireText("the id", id)));
    return new KvBinding(more, own, deleteAfter, probeFrom);
  }

  /// Returns this binding with a field of the own check's definition, named as in
  /// `/v1/agent/check/register`: `withField("ExpectStatus", List.of(200, 204))`.
  ///
  /// @param value a string, number, boolean or duration, or an immutable list or map
  /// @throws IllegalStateException if this binding has no check of its own
  /// @throws IllegalArgumentException if the value is a duration that is not positive
  public KvBinding withField(String field, Object value) {
    if (own.isEmpty()) {
      throw new IllegalStateException("only a check of the key's own has fields");
    }
    Map<String, Object> changed = new HashMap<>(own);
    changed.put(field, value instanceof Duration duration ? format(field, duration) : value);
    return new KvBinding(named, changed, deleteAfter, probeFrom);
  }

  /// Returns a copy whose key is deleted once it has been critical for this long.
  ///
  /// @throws IllegalArgumentException unless the time is positive
  public KvBinding deleteAfter(Duration time) {
    return new KvBinding(named, own, format("time", time), probeFrom);
  }

  /// Returns a copy whose own check runs on the servers, and so survives the loss of any agent. It
  /// needs `node:write` on `_agentless`, and a target that is neither loopback nor link-local.
  public KvBinding probeFromServers() {
    return new KvBinding(named, own, deleteAfter, "servers");
  }

  /// Returns a copy whose own check runs on the agent at the client's first address, even if that
  /// has `agentless.enabled`. It needs `node:write` on that agent's node.
  public KvBinding probeFromAgent() {
    return new KvBinding(named, own, deleteAfter, "agent");
  }

  /// True if another agent would probe from, or name a check of, another machine.
  boolean dependsOnAgent() {
    boolean probes = !own.isEmpty() && !own.containsKey("TTL") && !probeFrom.equals("servers");
    return probes || named.stream().anyMatch(check -> "".equals(check.get("Node")));
  }

  Map<String, Object> json() {
    Map<String, Object> json = new HashMap<>();
    if (!named.isEmpty()) {
      json.put("Checks", named);
    }
    if (!own.isEmpty()) {
      json.put("Check", own);
    }
    if (!deleteAfter.isEmpty()) {
      json.put("DeleteAfter", deleteAfter);
    }
    if (!probeFrom.isEmpty()) {
      json.put("ProbeFrom", probeFrom);
    }
    return json;
  }

  private static KvBinding own(Map<String, Object> definition) {
    return new KvBinding(List.of(), definition, "", "");
  }

  private static String format(String name, Duration duration) {
    return Durations.format(Arguments.requirePositive(name, duration));
  }
}
