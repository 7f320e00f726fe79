package org.consulkv.http.security.acl;

import static org.consulkv.http.route.Route.Trait.ERRORS_CARRY_META;
import static org.consulkv.http.security.acl.AclRequests.ACL_READ;
import static org.consulkv.http.security.acl.AclRequests.parameterId;
import static org.consulkv.http.security.acl.AclRequests.pathId;
import static org.consulkv.http.security.acl.AclRequests.withBody;

import java.util.List;
import java.util.function.BiConsumer;
import org.consulkv.http.read.NotFoundFormat;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.NewToken;
import org.consulkv.server.security.acl.TokenReads;
import org.consulkv.server.security.acl.TokenReads.AgentPolicy;
import org.consulkv.server.security.acl.TokenReads.ExpandedToken;
import org.consulkv.server.security.acl.TokenView;
import org.consulkv.server.security.acl.TokenWrites;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries.TokenFilter;

/// `/v1/acl/token` and `/v1/acl/tokens`.
record AclTokenRoutes(ReadHandler reading, AgentPolicy agent) {
  private static final String CLONE = "/clone";
  private static final NotFoundFormat<TokenView> TOKEN =
      new NotFoundFormat<>(AclJson.TOKEN::write, AclResolver.NOT_FOUND);
  private static final NotFoundFormat<ExpandedToken> EXPANDED_TOKEN =
      new NotFoundFormat<>(AclJson.EXPANDED_TOKEN::write, AclResolver.NOT_FOUND);
  private static final NotFoundFormat<TokenView> OWN_TOKEN =
      new NotFoundFormat<>(
          AclJson.TOKEN::write, 403, AclRequests.UNKNOWN_TOKEN, AclResolver.NOT_FOUND);
  private static final ResponseFormat<List<TokenView>> TOKENS =
      ResponseFormat.list(AclJson.TOKEN::write);

  void addTo(Routes routes) {
    Route.Endpoint create =
        withToken((request, it) -> request.respond(new TokenWrites.Create(it), AclJson.TOKEN));
    Route.Endpoint update = withToken(AclTokenRoutes::update);
    Route.Endpoint delete =
        request -> AclRequests.delete(request, new TokenWrites.Delete(pathId(request, "token")));
    Route.Endpoint readOwn =
        request ->
            reading.answerOwnToken(
                request, new TokenReads.Own(request.effectiveToken()), OWN_TOKEN);
    routes
        .at("/v1/acl/token")
        .on("PUT", RouteGuard.ACL_WRITE, create)
        .describe("createToken", "Create a token", ApiType.TOKEN)
        .documentsBody(ApiType.TOKEN);
    routes
        .at("/v1/acl/token/{id}")
        .withPriorityForWrites()
        .onBlockingGet(ACL_READ, this::read)
        .describe("readToken", "Read a token by its accessor", ApiType.TOKEN)
        .takes(Parameter.EXPANDED)
        .on(
            "PUT",
            RouteGuard.ACL_WRITE,
            request -> (AclRequests.creates(request) ? create : update).answer(request))
        .describe("updateToken", "Replace a token", ApiType.TOKEN)
        .documentsBody(ApiType.TOKEN)
        .describeBelow(
            "/clone", "cloneToken", "Create a token with the same permissions", ApiType.TOKEN)
        .documentsBody(ApiType.TOKEN)
        .on("DELETE", RouteGuard.ACL_WRITE, delete)
        .describe("deleteToken", "Delete a token", ApiType.BOOL)
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/token/self")
        .onBlockingGet(RouteGuard.NONE, readOwn)
        .describe("readOwnToken", "Read the caller's own token", ApiType.TOKEN)
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/tokens")
        .onBlockingGet(ACL_READ, this::list)
        .describe("listTokens", "List the tokens", ApiType.TOKEN.list())
        .takes(Parameter.POLICY, Parameter.ROLE, Parameter.AUTHMETHOD, Parameter.SERVICENAME)
        .with(ERRORS_CARRY_META);
  }

  private static Route.Endpoint withToken(BiConsumer<ApiRequest, NewToken> endpoint) {
    return withBody(AclJson.NEW_TOKEN, "Token decoding failed", endpoint);
  }

  private static void update(ApiRequest request, NewToken token) {
    String path = request.restText();
    if (path.endsWith(CLONE)) {
      AclId accessor = TokenWrites.accessor(path.substring(0, path.length() - CLONE.length()));
      request.respond(new TokenWrites.Clone(accessor, token.description()), AclJson.TOKEN);
    } else {
      request.respond(new TokenWrites.Update(TokenWrites.accessor(path), token), AclJson.TOKEN);
    }
  }

  private void read(ApiRequest request) {
    AclId accessor = pathId(request, "token");
    if (request.query().has(Parameter.EXPANDED)) {
      reading.answer(request, new TokenReads.Expand(accessor, agent), EXPANDED_TOKEN);
    } else {
      reading.answer(request, new TokenReads.Get(accessor), TOKEN);
    }
  }

  private void list(ApiRequest request) {
    var links =
        new TokenFilter(
            parameterId(request, "token", Parameter.POLICY),
            parameterId(request, "token", Parameter.ROLE),
            request.query().first(Parameter.AUTHMETHOD));
    reading.answer(
        request, new TokenReads.All(links, request.query().first(Parameter.SERVICENAME)), TOKENS);
  }
}
