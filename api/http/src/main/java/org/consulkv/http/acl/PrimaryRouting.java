package org.consulkv.http.acl;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.server.Server;
import org.consulkv.server.acl.AclResolver;
import org.consulkv.server.settings.AclSettings;
import org.consulkv.state.acl.Token;

/// Forwards requests about data of the primary datacenter from a secondary one. In the primary
/// datacenter, all methods return the endpoint unchanged.
///
/// Threading: immutable.
final class PrimaryRouting {
  private final AclRequests requests;
  private final RequestRouting routing;
  private final AclSettings settings;
  private final AclResolver resolver;

  PrimaryRouting(AclRequests requests, RequestRouting routing, Server server) {
    this.requests = requests;
    this.routing = routing;
    settings = server.config().acl();
    resolver = server.aclResolver();
  }

  /// For the bootstrap, and for writes of policies and roles.
  Route.Endpoint always(Route.Endpoint endpoint) {
    return when(_ -> true, endpoint);
  }

  /// For reads of tokens.
  Route.Endpoint unlessReplicated(Route.Endpoint endpoint) {
    return when(_ -> resolver.usesPrimary(requests.state()), endpoint);
  }

  /// For writes of an existing token. An unknown token may be a global one that is not replicated.
  ///
  /// @param subject finds the token in this datacenter; called after the read barrier
  Route.Endpoint unlessLocal(Function<ApiCall, Optional<Token>> subject, Route.Endpoint endpoint) {
    if (settings.secondary().isEmpty()) {
      return endpoint;
    }
    Route.Endpoint routed =
        when(call -> subject.apply(call).filter(Token::local).isEmpty(), endpoint);
    return call -> requests.afterBarrier(call, () -> routed.answer(call));
  }

  Route.Endpoint when(Predicate<ApiCall> isGlobal, Route.Endpoint endpoint) {
    if (settings.secondary().isEmpty()) {
      return endpoint;
    }
    String primary = settings.secondary().get().primary();
    return call -> {
      if (isGlobal.test(call)) {
        routing.forwardToPrimary(call, primary);
      } else {
        endpoint.answer(call);
      }
    };
  }
}
