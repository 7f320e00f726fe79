package org.consulkv.http.acl;

import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiCall;
import org.consulkv.http.route.RequestRouting;
import org.consulkv.http.route.Route;
import org.consulkv.server.security.acl.TokenReads;

/// Forwards requests about tokens of the primary datacenter from a secondary one. In the primary
/// datacenter, all methods return the endpoint unchanged.
record PrimaryRouting(ReadHandler reading, RequestRouting routing) {
  /// For reads of tokens.
  Route.Endpoint unlessReplicated(Route.Endpoint endpoint) {
    return unless(call -> holds(call, new TokenReads.AreStoredHere()), endpoint);
  }

  /// For writes of an existing token. An unknown token may be a global one that is not replicated.
  Route.Endpoint unlessLocal(
      Function<ApiCall, TokenReads.Condition> isLocal, Route.Endpoint endpoint) {
    if (routing.isPrimary()) {
      return endpoint;
    }
    Route.Endpoint routed = unless(call -> holds(call, isLocal.apply(call)), endpoint);
    return call -> {
      routing.require(call);
      reading.afterBarrier(call, ReadOptions.PLAIN, () -> routed.answer(call));
    };
  }

  Route.Endpoint unless(Predicate<ApiCall> isLocal, Route.Endpoint endpoint) {
    Route.Endpoint forwarded = routing.inPrimary(endpoint);
    return routing.isPrimary()
        ? endpoint
        : call -> (isLocal.test(call) ? endpoint : forwarded).answer(call);
  }

  private static boolean holds(ApiCall call, TokenReads.Condition condition) {
    return call.api().operations().read(call.caller(), condition).value();
  }
}
