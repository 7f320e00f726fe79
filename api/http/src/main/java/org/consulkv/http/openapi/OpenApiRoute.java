package org.consulkv.http.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.http.listener.SharedBody;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.jspecify.annotations.Nullable;

/// `/v1/agent/openapi.json`. The document is built for the first request.
///
/// Threading: thread-safe; its lock guards the field `document`.
public final class OpenApiRoute {
  private final Executor mayBlock;
  private @Nullable CompletableFuture<SharedBody> document;

  public OpenApiRoute(Executor mayBlock) {
    this.mayBlock = mayBlock;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/agent/openapi.json")
        .on("GET", RouteGuard.NONE, request -> get(request, routes))
        .describe("readOpenApi", "Read this description", ApiType.OBJECT);
  }

  private void get(ApiRequest request, Routes routes) {
    request.follow(
        document(routes),
        body -> request.send(request.reply(200).headerLines(Headers.JSON).body(body)));
  }

  private synchronized CompletableFuture<SharedBody> document(Routes routes) {
    if (document == null) {
      document = CompletableFuture.supplyAsync(() -> encode(routes), mayBlock);
    }
    return document;
  }

  private static SharedBody encode(Routes routes) {
    return new SharedBody(new OpenApiDocument(routes).build().toPrettyString().getBytes(UTF_8));
  }
}
