package org.consulkv.protocol.agents;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.protocol.socket.Route;
import org.consulkv.protocol.socket.TlsLayer;
import org.jspecify.annotations.Nullable;

/// The settings of [Agents].
///
/// @param routes by the URL of each agent, in the order in which they are tried
/// @param token returns the current secret; empty for none
/// @param basicAuth `user:password`; empty for none
/// @param scope the parameters for the datacenter, namespace and partition; none is empty
/// @param tls returns the same layer until the files for TLS change
/// @param ownHttp the application's client, which then carries all requests; null for none
/// @param onWarning must drop repetitions
public record AgentSettings(
    Map<String, Route> routes,
    Supplier<String> token,
    String basicAuth,
    Map<String, String> scope,
    Duration timeout,
    Supplier<TlsLayer> tls,
    @Nullable HttpClient ownHttp,
    Consumer<String> onWarning) {
  /// Only a timeout of connecting proves that a write has not reached a machine that is down. It is
  /// null with a single agent.
  @Nullable Duration connectTimeout() {
    return routes.size() > 1 ? timeout.dividedBy(routes.size()) : null;
  }
}
