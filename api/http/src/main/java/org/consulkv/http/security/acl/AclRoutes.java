package org.consulkv.http.security.acl;

import static org.consulkv.http.security.acl.AclRequests.ACL_READ;
import static org.consulkv.http.security.acl.AclRequests.MALFORMED_BODY;
import static org.consulkv.http.security.acl.AclRequests.text;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.RequestBudget;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.BootstrapReset;
import org.consulkv.server.security.acl.PermissionCheck;
import org.consulkv.server.security.acl.RuleParser;
import org.consulkv.server.security.acl.TokenReads;
import org.consulkv.server.security.acl.TokenReads.AgentPolicy;
import org.consulkv.server.security.replication.ReplicationStatus;
import tools.jackson.databind.JsonNode;

/// `/v1/acl`: tokens, policies and roles.
///
/// @param dataDir of the agent, if it has one
public record AclRoutes(ReadHandler reading, AgentPolicy agent, Optional<Path> dataDir) {
  /// Endpoints of tokens with rules of their own, which Consul 1.11 removed.
  private static final String[][] REMOVED = {
    {"/v1/acl/clone/", "PUT"},
    {"/v1/acl/create", "PUT"},
    {"/v1/acl/destroy/", "PUT"},
    {"/v1/acl/info/", "GET"},
    {"/v1/acl/list", "GET"},
    {"/v1/acl/update", "PUT"},
  };

  public void addTo(Routes routes) {

    new AclTokenRoutes(reading, agent).addTo(routes);
    new PolicyRoutes(reading).addTo(routes);

    TemplatedPolicyRoutes.addTo(routes);
    routes
        .at("/v1/acl/bootstrap")
        .on("PUT", RouteGuard.NONE, this::bootstrap)
        .describe("bootstrapAcl", "Create the first management token", ApiType.TOKEN)
        .documentsBody(ApiType.BOOTSTRAP);
    routes
        .at("/v1/acl/replication")
        .on(
            "GET",
            RouteGuard.NONE,
            request -> request.respond(new ReplicationStatus.Get(), ReplicationStatus.JSON))
        .describe("readAclReplication", "Read the ACL replication status", ApiType.REPLICATION);
    routes
        .at("/v1/internal/acl/authorize")
        .on("POST", RouteGuard.FILTERED, AclRoutes::authorize)
        .describe(
            "checkPermissions", "Check permissions of the token", ApiType.PERMISSION_CHECK.list())
        .documentsBody(ApiType.PERMISSION_CHECK.list())
        .answeredBy(Placement.HEALTHY_SERVER);
    routes
        .at("/v1/acl/rules/translate")
        .on("POST", ACL_READ, AclRoutes::translate)
        .describe("translateRules", "Translate rules from the legacy syntax", ApiType.TEXT)
        .documentsBody(ApiType.TEXT)
        .answeredBy(Placement.AGENT);
    routes
        .at("/v1/acl/rules/translate/{id}")
        .on("GET", ACL_READ, AclRoutes::translateToken)
        .describe("translateTokenRules", "Translate the rules of a legacy token", ApiType.TEXT);
    for (String[] removed : REMOVED) {
      String message =
          removed[0] + " was removed in Consul 1.11: use /v1/acl/token and /v1/acl/policy";
      routes
          .at(removed[0])
          .on(removed[1], RouteGuard.NONE, request -> text(request, 410, message))
          .answeredBy(Placement.AGENT);
    }
  }

  private void bootstrap(ApiRequest request) {
    Consumer<String> run =
        secret -> request.respond(new BootstrapReset(dataDir, secret), AclJson.BOOTSTRAP_TOKEN);
    if (RequestBudget.rawBody(request).length == 0) {
      run.accept("");
    } else {
      AclRequests.body(request, AclJson.BOOTSTRAP, MALFORMED_BODY, it -> run.accept(it.secret()));
    }
  }

  private static void authorize(ApiRequest request) {
    request.decode(
        "Bad request: " + MALFORMED_BODY + ": ",
        AclRoutes::readChecks,
        checks -> {
          List<PermissionCheck> answers = PermissionCheck.answer(request.caller(), checks);
          request.json(json -> AclJson.PERMISSION_CHECK.list().write(json, answers));
        });
  }

  private static List<PermissionCheck> readChecks(byte[] body) throws JsonDecodeException {
    JsonNode list = JsonReader.read(body);
    if (!list.isArray() && !list.isNull()) {
      throw JsonObject.mismatch(list, "a list of objects");
    }
    List<PermissionCheck> checks = new ArrayList<>();
    for (JsonNode element : list) {
      checks.add(AclJson.PERMISSION_CHECK.read(JsonObject.of(element)));
    }
    return checks;
  }

  /// Rewrites rules of Consul before 1.4.
  private static void translate(ApiRequest request) {
    request.decode(AclRoutes::translated, rules -> text(request, 200, rules));
  }

  private static String translated(byte[] rules) throws JsonDecodeException {
    try {
      return RuleParser.translateLegacy(JsonReader.text(rules));
    } catch (ApiException e) {
      throw e.kind() == ErrorKind.REFUSED
          ? new ApiException(ErrorKind.BAD_REQUEST, "Bad request: " + e.getMessage(), e)
          : e;
    }
  }

  private static void translateToken(ApiRequest request) {
    request.run(
        new TokenReads.TranslateRules(AclRequests.pathId(request, "token")),
        rules -> text(request, 200, rules));
  }
}
