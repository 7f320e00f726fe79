package org.consulkv.mesh.routes;

import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TIME;

import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.mesh.identity.Leaf;
import org.consulkv.mesh.identity.LeafCache;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.TokenWatch;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.security.spiffe.SpiffeIds;

/// `/v1/agent/connect/ca/leaf/:service`.
public final class LeafRoutes {
  /// How long a request waits if there is no certificate yet, whatever its parameter `wait` is.
  private static final Duration ISSUE_TIMEOUT = Duration.ofSeconds(45);

  /// A certificate with the name that it was requested for.
  public record Issued(String service, Leaf leaf) {}

  public static final JsonMapping<Issued> LEAF =
      JsonMapping.of(Issued.class)
          .computed("SerialNumber", TEXT, it -> it.leaf().serialNumber())
          .computed("CertPEM", TEXT, it -> String.join("", it.leaf().signed().chain()))
          .field("PrivateKeyPEM", "leaf.privateKey")
          .field("Service")
          .field("ServiceURI", "leaf.signed.uri")
          .computed("ValidAfter", TIME, it -> it.leaf().validAfter())
          .computed("ValidBefore", TIME, it -> it.leaf().validBefore())
          .field("CreateIndex", "leaf.index")
          .field("ModifyIndex", "leaf.index");

  private final ReadHandler reading;
  private final LeafCache leaves;

  public LeafRoutes(ReadHandler reading, LeafCache leaves) {
    this.reading = reading;
    this.leaves = leaves;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/agent/connect/ca/leaf/{service}")
        .onBlockingGet(RouteGuard.on(Resource.SERVICE, Access.WRITE), this::get)
        .describe("readLeaf", "Get a certificate and its key for a service", ApiType.LEAF)
        .takes(Parameter.DC)
        .with(Route.Trait.REFUSES_NAMESPACES);
  }

  private void get(ApiRequest request) {
    ConnectRequests.requireEnabled(request);
    ReadOptions options = ReadOptions.of(request);
    SpiffeIds.requireServiceName(request.restText());
    String datacenter = request.query().first(Parameter.DC);
    if (!datacenter.isEmpty() && !datacenter.equals(request.api().config().datacenter())) {
      throw ApiRequest.badRequest(
          "Invalid dc: an agent issues certificates only for its own datacenter");
    }
    Optional<Leaf> cached = leaves.cached(request.restText(), request.effectiveToken());
    new LeafRead(
            request,
            cached,
            leaves.get(request.restText(), request.effectiveToken(), options.index()))
        .await(cached.isPresent() ? reading.waitNanos(options.maxWait()) : ISSUE_TIMEOUT.toNanos());
  }

  /// Threading: its connection's event loop.
  private final class LeafRead implements PendingResponse {
    private final ApiRequest request;
    private final Optional<Leaf> cached;
    private final CompletableFuture<Leaf> next;

    LeafRead(ApiRequest request, Optional<Leaf> cached, CompletableFuture<Leaf> next) {
      this.request = request;
      this.cached = cached;
      this.next = next;
    }

    void await(long waitNanos) {
      if (next.isDone()) {
        request.follow(next, this::send);
        return;
      }
      request.exchange().setPending(this);
      Future<?> timer =
          request.exchange().loop().schedule(this::answerNow, waitNanos, TimeUnit.NANOSECONDS);
      Optional<TokenWatch> token =
          cached.map(_ -> TokenWatch.start(request.passes().admitted(), this::answerNow));
      var _ =
          next.whenCompleteAsync(
              (leaf, failure) -> {
                timer.cancel(false);
                token.ifPresent(TokenWatch::cancel);
                if (failure == null) {
                  request.passes().authorizeAgain(() -> send(leaf), request::fail);
                } else if (!next.isCancelled()) {
                  request.passes().authorizeAgain(() -> request.sendError(failure), request::fail);
                }
              },
              request.exchange().loop());
    }

    @Override
    public boolean isForChange() {
      return cached.isPresent();
    }

    @Override
    public void onClientDisconnected() {
      next.cancel(false);
    }

    @Override
    public void answerNow() {
      leaves
          .cached(request.restText(), request.effectiveToken())
          .ifPresentOrElse(
              next::complete,
              () ->
                  next.completeExceptionally(
                      new ApiException(
                          ErrorKind.OVERLOADED,
                          "no certificate yet: the servers are unavailable or limit the rate of"
                              + " signing")));
    }

    private void send(Leaf leaf) {
      Response reply = request.reply(200).index(leaf.index()).headerLines(Headers.LEADER_IS_HERE);
      request
          .responder()
          .json(
              cached.equals(Optional.of(leaf)) ? reply.cacheHit(0) : reply.cacheMiss(),
              json -> LEAF.write(json, new Issued(request.restText(), leaf)));
    }
  }
}
