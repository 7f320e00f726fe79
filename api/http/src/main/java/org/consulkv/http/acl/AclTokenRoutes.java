package org.consulkv.http.acl;

import static org.consulkv.http.acl.AclRequests.ACL_READ;
import static org.consulkv.http.acl.AclRequests.parameterId;
import static org.consulkv.http.acl.AclRequests.pathId;
import static org.consulkv.http.route.Route.Trait.ERRORS_CARRY_META;

import java.util.List;
import org.consulkv.http.acl.AclRequests.Entry;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiCall;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.NewToken;
import org.consulkv.server.security.acl.TokenReads;
import org.consulkv.server.security.acl.TokenReads.AgentPolicy;
import org.consulkv.server.security.acl.TokenView;
import org.consulkv.server.security.acl.TokenWrites;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries.TokenFilter;

/// `/v1/acl/token` and `/v1/acl/tokens`.
record AclTokenRoutes(ReadHandler reading, AgentPolicy agent) {
  private static final String LOOKUP =
      "Failed acl token lookup by accessor: failed acl token lookup";
  private static final String CLONE = "/clone";
  private static final Entry<TokenView> TOKEN = new Entry<>(AclJson.TOKEN, AclResolver.NOT_FOUND);
  private static final Entry<TokenView> OWN_TOKEN =
      new Entry<>(AclJson.TOKEN, 403, AclResolver.NOT_FOUND);
  private static final ResponseFormat<List<TokenView>> TOKENS =
      ResponseFormat.list(AclJson.TOKEN::write);

  void addTo(Routes routes, PrimaryRouting primary) {
    Route.Endpoint create =
        primary.unless(
            call -> token(call).local(),
            call -> call.respond(new TokenWrites.Create(token(call)), AclJson.TOKEN));
    Route.Endpoint update = primary.unlessLocal(AclTokenRoutes::isLocal, AclTokenRoutes::update);
    Route.Endpoint delete =
        call -> AclRequests.delete(call, new TokenWrites.Delete(pathId(call, "token")));
    Route.Endpoint readOwn =
        call -> reading.answerOwnToken(call, new TokenReads.Own(call.effectiveToken()), OWN_TOKEN);
    routes.at("/v1/acl/token").on("PUT", Guard.ACL_WRITE, create);
    routes
        .at("/v1/acl/token/")
        .onBlockingGet(ACL_READ, primary.unlessReplicated(this::read))
        .on(
            "PUT",
            Guard.ACL_WRITE,
            call -> (AclRequests.creates(call) ? create : update).answer(call))
        .on("DELETE", Guard.ACL_WRITE, primary.unlessLocal(AclTokenRoutes::isLocal, delete))
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/token/self")
        .onBlockingGet(Guard.NONE, primary.unlessReplicated(readOwn))
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/tokens")
        .onBlockingGet(ACL_READ, primary.unlessReplicated(this::list))
        .with(ERRORS_CARRY_META);
  }

  private static TokenReads.Condition isLocal(ApiCall call) {
    return new TokenReads.IsLocal(call.restText().split("/", 2)[0]);
  }

  private static NewToken token(ApiCall call) {
    return AclRequests.body(call, AclJson.NEW_TOKEN, "Token decoding failed");
  }

  private static void update(ApiCall call) {
    String path = call.restText();
    NewToken token = token(call);
    if (path.endsWith(CLONE)) {
      AclId accessor = AclRequests.id(path.substring(0, path.length() - CLONE.length()), LOOKUP);
      call.respond(new TokenWrites.Clone(accessor, token.description()), AclJson.TOKEN);
    } else {
      call.respond(new TokenWrites.Update(AclRequests.id(path, LOOKUP), token), AclJson.TOKEN);
    }
  }

  private void read(ApiCall call) {
    AclId accessor = pathId(call, "token");
    if (call.query().has("expanded")) {
      reading.answer(
          call,
          new TokenReads.Expand(accessor, agent),
          new Entry<>(AclJson.EXPANDED_TOKEN, AclResolver.NOT_FOUND));
    } else {
      reading.answer(call, new TokenReads.Get(accessor), TOKEN);
    }
  }

  private void list(ApiCall call) {
    var links =
        new TokenFilter(
            parameterId(call, "token", "policy"),
            parameterId(call, "token", "role"),
            call.query().first("authmethod"));
    reading.answer(call, new TokenReads.All(links, call.query().first("servicename")), TOKENS);
  }
}
