package org.consulkv.http.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.Rule;
import org.consulkv.server.acl.AclResolver;
import org.consulkv.server.acl.RuleParser;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// The endpoints with which the built-in web interface explains ACL rules. Consul does not have
/// them.
public final class RuleRoutes {
  private final ReadHandler reading;
  private final RequestRouting routing;
  private final AclResolver resolver;

  public RuleRoutes(ReadHandler reading, RequestRouting routing, AclResolver resolver) {
    this.reading = reading;
    this.routing = routing;
    this.resolver = resolver;
  }

  public void addTo(Routes routes) {
    Guard aclRead = Guard.on(Resource.ACL, Access.READ);
    routes
        .at("/v1/internal/ui/check-rules")
        .on("POST", aclRead, RuleRoutes::check)
        .answeredBy(Route.Scope.SERVER);
    routes.at("/v1/internal/ui/token-rules/").on("GET", aclRead, this::tokenRules);
  }

  /// Parses the body as the rules of a policy. Invalid rules are a result and not a failure.
  private static void check(ApiCall call) {
    String text = new String(call.body(), UTF_8);
    List<Rule> rules;
    try {
      rules = RuleParser.parse(text);
    } catch (ApiException e) {
      call.json(json -> {
        json.writeStartObject();
        json.writeStringField("Error", e.getMessage());
        json.writeEndObject();
      });
      return;
    }
    call.json(json -> {
      json.writeStartObject();
      writeRules(json, Authorizer.of(rules, false));
      json.writeArrayFieldStart("Warnings");
      for (String warning : RuleParser.warnings(text)) {
        json.writeString(warning);
      }
      json.writeEndArray();
      json.writeEndObject();
    });
  }

  /// The merged rules of a token, and its access to each kind of resource with the name `?name`.
  private void tokenRules(ApiCall call) {
    ReadOptions options = reading.options(call);
    routing.require(call);
    reading.afterBarrier(
        call,
        options,
        () -> {
          Authorizer authorizer = authorizerOf(call.restText());
          call.json(json -> {
            json.writeStartObject();
            json.writeStringField("DefaultPolicy", authorizer.allowsByDefault() ? "allow" : "deny");
            writeRules(json, authorizer);
            json.writeObjectFieldStart("Access");
            for (Resource resource : Resource.values()) {
              json.writeStringField(
                  resource.word(),
                  highest(authorizer, resource, call.query().first("name")).word());
            }
            json.writeEndObject();
            json.writeEndObject();
          });
        });
  }

  private Authorizer authorizerOf(String accessor) {
    Snapshot snapshot = reading.snapshot();
    Token token =
        AclId.parse(accessor)
            .flatMap(id -> AclQueries.token(snapshot, WatchSet.NONE, id).value())
            .orElseThrow(
                () -> new ApiException(ErrorKind.NOT_FOUND, "No token has this accessor ID"));
    return resolver.resolve(snapshot, token.secret()).authorizer();
  }

  private static Access highest(Authorizer authorizer, Resource resource, String name) {
    return Stream.of(Access.WRITE, Access.LIST, Access.READ)
        .filter(access -> authorizer.allows(resource, access, name))
        .findFirst()
        .orElse(Access.DENY);
  }

  private static void writeRules(JsonGenerator json, Authorizer authorizer) throws IOException {
    json.writeArrayFieldStart("Rules");
    for (Rule rule : authorizer.rules().stream().sorted().toList()) {
      json.writeStartObject();
      json.writeStringField("Resource", rule.resource().word());
      json.writeStringField("Name", rule.name());
      json.writeBooleanField("Prefix", rule.prefix());
      json.writeStringField("Access", rule.access().word());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
