package org.consulkv.http.acl;

import static org.consulkv.http.call.Route.Trait.ERRORS_CARRY_META;

import java.util.Optional;
import org.consulkv.base.text.Ascii;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.server.acl.AclWrites;
import org.consulkv.server.acl.NewToken;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclQueries.TokenFilter;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// `/v1/acl/token` and `/v1/acl/tokens`. Who may only read sees no secrets.
final class AclTokenRoutes {
  private static final String LOOKUP = "failed acl token lookup";
  private static final String CLONE = "/clone";

  private final AclRequests requests;
  private final AclWrites writes;
  private final AgentPolicy agent;

  AclTokenRoutes(AclRequests requests, AclWrites writes, AgentPolicy agent) {
    this.requests = requests;
    this.writes = writes;
    this.agent = agent;
  }

  void addTo(Routes routes, PrimaryRouting primary) {
    Route.Endpoint create = primary.when(call -> !token(call).local(), this::create);
    Route.Endpoint update = primary.unlessLocal(this::named, this::update);
    routes.at("/v1/acl/token").on("PUT", Guard.ACL_WRITE, create);
    routes
        .at("/v1/acl/token/")
        .onBlockingGet(AclRequests.READ, primary.unlessReplicated(this::read))
        .on("PUT", Guard.ACL_WRITE, AclRequests.createOrUpdate(create, update))
        .on("DELETE", Guard.ACL_WRITE, primary.unlessLocal(this::named, this::delete))
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/token/self")
        .onBlockingGet(Guard.NONE, primary.unlessReplicated(requests::readOwnToken))
        .with(ERRORS_CARRY_META);
    routes
        .at("/v1/acl/tokens")
        .onBlockingGet(AclRequests.READ, primary.unlessReplicated(this::list))
        .with(ERRORS_CARRY_META);
  }

  /// The token that the path names, if this datacenter stores it.
  private Optional<Token> named(ApiCall call) {
    return AclId.parse(call.restText().split("/", 2)[0])
        .flatMap(id -> AclQueries.token(requests.state(), WatchSet.NONE, id).value());
  }

  private void create(ApiCall call) {
    NewToken asked = token(call);
    requests.write(call, () -> writes.createToken(asked), token -> answer(call, token));
  }

  private static NewToken token(ApiCall call) {
    return AclRequests.body(call, AclBody::token, "Token decoding failed");
  }

  /// The caller may write, so it may see the secret.
  private void answer(ApiCall call, Token token) {
    call.json(json -> AclJson.token(json, TokenView.of(requests.state(), token, true)));
  }

  private void update(ApiCall call) {
    String path = call.restText();
    NewToken asked = token(call);
    String failure = "Failed acl token lookup by accessor: " + LOOKUP;
    if (path.endsWith(CLONE)) {
      AclId accessor = AclRequests.id(path.substring(0, path.length() - CLONE.length()), failure);
      requests.write(
          call,
          () -> writes.cloneToken(accessor, asked.description()),
          token -> answer(call, token));
      return;
    }
    AclId accessor = AclRequests.id(path, failure);
    if (!asked.accessor().isEmpty() && !Ascii.same(asked.accessor(), path)) {
      throw AclRequests.badRequest("Token Accessor ID in URL and payload do not match");
    }
    requests.write(call, () -> writes.updateToken(accessor, asked), token -> answer(call, token));
  }

  private void read(ApiCall call) {
    AclId accessor = AclRequests.id(AclRequests.required(call, "token ID"), LOOKUP);
    if (call.query().has("expanded")) {
      requests.read(
          call, new TokenReads.Expanded(accessor, agent, call.pretty()), TokenReads.HIDES_EXPANDED);
    } else {
      requests.read(
          call, new TokenReads.ByAccessor(accessor, call.pretty()), TokenReads.HIDES_SECRETS);
    }
  }

  private void delete(ApiCall call) {
    AclId accessor = AclRequests.id(AclRequests.required(call, "token ID"), LOOKUP);
    requests.delete(call, () -> writes.deleteToken(accessor));
  }

  private void list(ApiCall call) {
    TokenFilter filter =
        new TokenFilter(id(call, "policy"), id(call, "role"), call.query().first("authmethod"));
    String service = call.query().first("servicename");
    requests.read(
        call, new TokenReads.All(filter, service, call.pretty()), TokenReads.HIDES_SECRETS);
  }

  private static Optional<AclId> id(ApiCall call, String parameter) {
    String given = call.query().first(parameter);
    return given.isEmpty()
        ? Optional.empty()
        : Optional.of(AclRequests.id(given, "failed acl token lookup by " + parameter));
  }
}
