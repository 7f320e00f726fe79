package org.consulkv.http.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.listener.Response;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.ports.Clock;
import org.consulkv.server.Server;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.acl.AclWrites;
import org.consulkv.server.acl.RuleParser;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.server.login.AuthMethods;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// `/v1/acl`: all endpoints of access control.
public final class AclRoutes {
  /// Questions in one request to `/v1/internal/acl/authorize`.
  private static final int MOST_QUESTIONS = 64;

  private static final int GONE = 410;
  private static final String DECODING = "Failed to decode request body";

  /// Endpoints of tokens with rules of their own, which Consul 1.11 removed.
  private static final String[][] REMOVED = {
    {"/v1/acl/clone/", "PUT"},
    {"/v1/acl/create", "PUT"},
    {"/v1/acl/destroy/", "PUT"},
    {"/v1/acl/info/", "GET"},
    {"/v1/acl/list", "GET"},
    {"/v1/acl/update", "PUT"},
  };

  private final AclRequests requests;
  private final AclWrites writes;
  private final PrimaryRouting primary;
  private final ReplicationRoute replication;
  private final AgentPolicy agent;
  private final BootstrapReset reset;
  private final Executor mayBlock;
  private final Clock clock;
  private final String datacenter;

  /// @param dataDir of the agent, if it has one
  /// @param mayBlock runs what reads files or asks other systems
  public AclRoutes(
      ReadHandler reading,
      RequestRouting placement,
      Server server,
      AgentPolicy agent,
      Optional<Path> dataDir,
      Executor mayBlock,
      Clock clock) {
    requests = new AclRequests(reading, placement, clock);
    writes = server.acl();
    primary = new PrimaryRouting(requests, placement, server);
    replication = new ReplicationRoute(server, placement);
    this.agent = agent;
    reset = new BootstrapReset(dataDir);
    this.mayBlock = mayBlock;
    this.clock = clock;
    datacenter = server.config().datacenter();
  }

  public void addTo(Routes routes) {
    new AclTokenRoutes(requests, writes, agent).addTo(routes, primary);
    new PolicyRoutes(requests, writes).addTo(routes, primary);
    new AuthMethodRoutes(requests, writes).addTo(routes);
    new LoginRoutes(requests, writes, new AuthMethods(clock), datacenter, mayBlock)
        .addTo(routes, primary);
    routes.at("/v1/acl/bootstrap").on("PUT", Guard.NONE, primary.always(this::bootstrap));
    replication.addTo(routes);
    TemplatedPolicyRoutes.addTo(routes);
    routes
        .at("/v1/internal/acl/authorize")
        .on("POST", Guard.FILTERED, this::authorize)
        .answeredBy(Route.Scope.SERVER);
    routes
        .at("/v1/acl/rules/translate")
        .on("POST", AclRequests.READ, this::translate)
        .answeredBy(Route.Scope.AGENT);
    routes
        .at("/v1/acl/rules/translate/")
        .on("GET", AclRequests.READ, primary.unlessReplicated(this::translateToken));
    for (String[] removed : REMOVED) {
      routes
          .at(removed[0])
          .on(removed[1], Guard.NONE, AclRoutes::refuse)
          .answeredBy(Route.Scope.AGENT);
    }
  }

  /// Needs no permission: it works once, or for who can write to the leader's data directory.
  private void bootstrap(ApiCall call) {
    String secret =
        AclRequests.body(
            call,
            body ->
                body.length == 0
                    ? ""
                    : JsonObject.of(JsonReader.read(body))
                        .onlyKnows(List.of("BootstrapSecret"))
                        .text("BootstrapSecret"),
            DECODING);
    requests.afterBarrier(
        call,
        () ->
            call.follow(
                CompletableFuture.supplyAsync(reset::index, mayBlock)
                    .thenCompose(index -> writes.bootstrap(index, secret))
                    .thenApplyAsync(this::resetDone, mayBlock),
                token ->
                    call.json(json ->
                        AclJson.bootstrapToken(
                            json, TokenView.of(requests.state(), token, true)))));
  }

  private Token resetDone(Token token) {
    reset.clear();
    return token;
  }

  /// One question about what the caller may do.
  ///
  /// @param segment the name of the resource; empty for resources without names
  private record Question(Resource resource, String segment, Access access, String word) {
    boolean isAllowed(Authorizer authorizer) {
      return resource.isNamed()
          ? authorizer.allows(resource, access, segment)
          : authorizer.allows(resource, access);
    }
  }

  private void authorize(ApiCall call) {
    List<Question> questions = AclRequests.body(call, AclRoutes::questions, DECODING);
    if (questions.size() > MOST_QUESTIONS) {
      throw AclRequests.badRequest(
          "Refusing to process more than " + MOST_QUESTIONS + " authorizations at once");
    }
    Authorizer authorizer = call.authorizer();
    call.json(json -> {
      json.writeStartArray();
      for (Question question : questions) {
        json.writeStartObject();
        json.writeStringField("Resource", question.resource().word());
        if (!question.segment().isEmpty()) {
          json.writeStringField("Segment", question.segment());
        }
        json.writeStringField("Access", question.word());
        json.writeBooleanField("Allow", question.isAllowed(authorizer));
        json.writeEndObject();
      }
      json.writeEndArray();
    });
  }

  private static List<Question> questions(byte[] body) throws JsonDecodeException {
    JsonNode list = JsonReader.read(body);
    if (!list.isArray() && !list.isNull()) {
      throw JsonObject.mismatch(list, "a list of objects");
    }
    List<Question> questions = new ArrayList<>();
    for (JsonNode element : list) {
      questions.add(question(JsonObject.of(element)));
    }
    return questions;
  }

  private static Question question(JsonObject fields) throws JsonDecodeException {
    String word = fields.text("Resource");
    Resource resource = Resource.find(word);
    if (resource == null) {
      throw AclRequests.badRequest("Invalid ACL resource requested: \"" + word + '"');
    }
    String accessWord = fields.text("Access");
    Access access =
        Access.parse(accessWord)
            .filter(it -> it != Access.DENY && (it != Access.LIST || resource == Resource.KEY))
            .orElseThrow(() ->
                AclRequests.badRequest(
                    "Invalid access level for " + word + " resource: " + accessWord));
    return new Question(resource, fields.text("Segment"), access, accessWord);
  }

  /// Rewrites rules of Consul before 1.4.
  private void translate(ApiCall call) {
    answer(call, RuleParser.translateLegacy(new String(call.body(), UTF_8)));
  }

  /// The same for the rules of a token that has some of its own.
  private void translateToken(ApiCall call) {
    AclId accessor =
        AclRequests.id(AclRequests.required(call, "token ID"), "failed acl token lookup");
    requests.afterBarrier(
        call,
        () -> {
          call.authorize();
          Token token =
              AclQueries.token(requests.state(), WatchSet.NONE, accessor)
                  .value()
                  .orElseThrow(AclRequests::notFound);
          if (token.legacyRules().isEmpty()) {
            throw AclRequests.badRequest("the token has no rules of its own");
          }
          answer(call, RuleParser.translateLegacy(token.legacyRules()));
        });
  }

  private static void answer(ApiCall call, String text) {
    call.send(
        call.reply(200)
            .header(Response.CONTENT_TYPE, Response.PLAIN_TEXT)
            .body(text.getBytes(UTF_8)));
  }

  private static void refuse(ApiCall call) {
    String message =
        call.route().path() + " was removed in Consul 1.11: use /v1/acl/token and /v1/acl/policy";
    call.send(
        call.reply(GONE)
            .header(Response.CONTENT_TYPE, Response.PLAIN_TEXT)
            .body(message.getBytes(UTF_8)));
  }
}
