package org.consulkv.http.security.audit;

import static org.consulkv.base.text.Redaction.HIDDEN;

import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.consulkv.base.text.Redaction;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.net.Ascii;
import org.consulkv.net.HostPort;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcPeer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The audit log's record of a request, in the JSON layout of Consul Enterprise. Bodies and other
/// places that can hold a secret are left out.
///
/// @param time when the request arrived
/// @param accessor of the caller's token; empty if it is unknown
record AuditEvent(UUID id, String type, Instant time, String accessor, ObjectNode request) {
  static final String HTTP = "HTTPEvent";
  static final String CALL = "RPCEvent";

  private static final int MAX_TEXT_LENGTH = 1_024;

  /// The parameters of a query up to this length are recorded completely.
  private static final int MAX_QUERY_LENGTH = 16_384;

  /// A token after the wrong separator, as in `/v1/kv/a&token=` or `?cas=0?token=`.
  private static final Pattern MISPLACED_TOKEN = Pattern.compile("((?:^|[?&;#])token=)[\\w-]+");

  /// The user and password in a URL, such as that of a key's check.
  private static final Pattern USER_INFO = Pattern.compile("(?<=://)[^/?#]*(?=@)");

  /// Parameters that hold a secret, also under a name that the API does not know.
  private static final Pattern SECRET_NAME = Pattern.compile("token|secret|password|authorization");

  /// Whether all parameters are recorded. Otherwise meaningless ones could displace the others.
  static boolean hasRoomFor(QueryString query) {
    return query.raw().length() <= MAX_QUERY_LENGTH;
  }

  static ObjectNode requestOf(CallAudit.Call call) {
    ObjectNode request =
        JsonNodeFactory.instance
            .objectNode()
            .put("operation", sanitized(call.operation()))
            .put("endpoint", call.method());
    putPeer(request, call.peer());
    return request;
  }

  private static void putPeer(ObjectNode request, RpcPeer peer) {
    request.put("remote_addr", peer.address());
    if (!peer.serial().isEmpty()) {
      request
          .putObject("certificate")
          .put("subject", sanitized(peer.certificate()))
          .put("serial", peer.serial());
    }
  }

  /// A parameter that is repeated has an array of values.
  private static void putParameter(ObjectNode parameters, String name, String value) {
    String key = Redaction.withoutIds(withoutToken(name));
    String shown =
        SECRET_NAME.matcher(Ascii.lower(name)).find() || value.contains("SecretID")
            ? HIDDEN
            : USER_INFO.matcher(withoutToken(value)).replaceFirst(HIDDEN);
    JsonNode before = parameters.get(key);
    if (before == null) {
      parameters.put(key, shown);
    } else if (before.isArray()) {
      parameters.withArrayProperty(key).add(shown);
    } else {
      parameters.putArray(key).add(before).add(shown);
    }
  }

  /// Describes the request of a call.
  static ObjectNode requestOf(ApiRequest call) {
    String prefix = call.route().path();
    ObjectNode request =
        JsonNodeFactory.instance
            .objectNode()
            .put("operation", sanitized(call.head().methodName()))
            .put("endpoint", sanitized(prefix + withoutSecrets(prefix, call.restText())))
            .put("request_id", call.exchange().trace().id());
    if (call.origin().isPresent()) {
      putPeer(request, call.exchange().peer());
      request
          .putObject("reported")
          .put("node", sanitized(call.head().nodeName()))
          .put("client_addr", sanitized(call.clientIp()));
    } else {
      String address =
          call.exchange().client() instanceof InetSocketAddress client
              ? new HostPort(call.clientIp(), client.getPort()).toString()
              : "";
      request
          .put("remote_addr", address)
          .put("user_agent", sanitized(call.header("User-Agent")))
          .put("host", sanitized(call.header("Host")));
    }
    if (!call.query().isEmpty() && hasRoomFor(call.query())) {
      ObjectNode parameters = request.putObject("query_params");
      call.query().forEach((name, value) -> putParameter(parameters, name, value));
    }
    return request;
  }

  /// The path after that of the route. Legacy endpoints have a secret there. Where an accessor
  /// belongs, users send secrets by mistake, so only the first group of the UUID is kept.
  static String withoutSecrets(String prefix, String rest) {
    return switch (prefix) {
      case "/v1/acl/info/", "/v1/acl/clone/", "/v1/acl/destroy/" -> HIDDEN;
      case "/v1/acl/token/", "/v1/acl/rules/translate/" ->
          (rest.matches("\\p{XDigit}{8}-.{27,}") ? rest.substring(0, 9) : "")
              + HIDDEN
              + (rest.endsWith("/clone") ? "/clone" : "");
      case "/v1/agent/token/" -> rest.matches("[a-z_]*") ? rest : HIDDEN;
      default -> rest;
    };
  }

  private static String sanitized(String text) {
    return withoutToken(
        text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...");
  }

  private static String withoutToken(String text) {
    return text.contains("token=") ? MISPLACED_TOKEN.matcher(text).replaceAll("$1" + HIDDEN) : text;
  }

  String start(List<String> resources) {
    return line(time, payload("OperationStart", resources));
  }

  /// @param status 0 if no HTTP response was sent
  String complete(Instant now, int status, String outcome, List<String> resources) {
    ObjectNode payload = payload("OperationComplete", resources);
    payload.putObject("response").put("status", Integer.toString(status)).put("outcome", outcome);
    return line(now, payload);
  }

  private ObjectNode payload(String stage, List<String> resources) {
    ObjectNode payload =
        JsonNodeFactory.instance
            .objectNode()
            .put("id", id.toString())
            .put("version", "1")
            .put("type", type)
            .put("timestamp", time.toString())
            .put("stage", stage);
    payload.putObject("auth").put("accessor_id", accessor);
    payload.set("request", request);
    resources.forEach(resource -> payload.withArrayProperty("resources").add(sanitized(resource)));
    return payload;
  }

  private static String line(Instant created, ObjectNode payload) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("created_at", created.toString())
        .put("event_type", "audit")
        .set("payload", payload)
        .toString();
  }
}
