package org.consulkv.http.acl;

import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestRouting;
import org.consulkv.http.route.Route;
import org.consulkv.server.security.acl.TokenReads;

/// Forwards requests about tokens of the primary datacenter from a secondary one. In the primary
/// datacenter, all methods return the endpoint unchanged.
record PrimaryRouting(ReadHandler reading, RequestRouting routing) {
  /// For reads of tokens.
  Route.Endpoint unlessReplicated(Route.Endpoint endpoint) {
    return unless(
        request ->
            holds(request, new TokenReads.AreStoredHere(request.capabilities().aclResolver())),
        endpoint);
  }

  /// For writes of an existing token. An unknown token may be a global one that is not replicated.
  Route.Endpoint unlessLocal(
      Function<ApiRequest, TokenReads.Condition> isLocal, Route.Endpoint endpoint) {
    if (routing.isPrimary()) {
      return endpoint;
    }
    Route.Endpoint routed = unless(request -> holds(request, isLocal.apply(request)), endpoint);
    return request -> {
      routing.require(request);
      reading.afterBarrier(request, ReadOptions.PLAIN, () -> routed.answer(request));
    };
  }

  Route.Endpoint unless(Predicate<ApiRequest> isLocal, Route.Endpoint endpoint) {
    Route.Endpoint forwarded = routing.inPrimary(endpoint);
    return routing.isPrimary()
        ? endpoint
        : request -> (isLocal.test(request) ? endpoint : forwarded).answer(request);
  }

  private static boolean holds(ApiRequest request, TokenReads.Condition condition) {
    return request.api().operations().read(request.caller(), condition).value();
  }
}
