package org.consulkv.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.Shapes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/// Replays the calls that were recorded between real agents of Consul 1.10.12. A reply must have
/// the recorded fields with the recorded types, and a value wherever the recorded one has one. It
/// may have the fields of later releases, which agents ignore.
@Timeout(120)
@ProcessTier
class RecordedConsulCallsTest {
  private static final String MANAGEMENT = "test-management-token";
  private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}-[\\p{XDigit}-]{27}");

  /// The writes that the other calls depend on, in their order.
  private static final List<String> FIRST =
      List.of(
          "ACL.PolicySet",
          "ACL.RoleSet",
          "ACL.TokenSet",
          "ACL.TokenClone",
          "ACL.AuthMethodSet",
          "ACL.BindingRuleSet",
          "ACL.Apply set",
          "Catalog.Register",
          "ConfigEntry.Apply proxy-defaults",
          "ConfigEntry.Apply service-defaults",
          "ConfigEntry.Apply service-resolver",
          "ConfigEntry.Apply",
          "Session.Apply create",
          "PreparedQuery.Apply create",
          "KVS.Apply set",
          "KVS.Apply lock",
          "Intention.Apply create",
          "Intention.Apply upsert",
          "Txn.Apply",
          "Coordinate.Update",
          "ACL.Login");

  private static final Pattern LAST =
      Pattern.compile(".*(Delete|Deregister|Logout| delete| unlock).*");

  /// The ends of the paths whose value may be missing, each with the reason.
  private static final Map<String, String> MAY_BE_EMPTY =
      Map.of(
          ".NotModified", "the result is always sent",
          ".LastContact", "0 on the leader",
          ".ClusterID", "agents do not show it",
          ".IntermediateCerts", "the recorded root was rotated",
          ".Intentions[].Hash", "only servers compare it",
          ".Policy.Keys", "agents do not decide on keys",
          ".Downstreams", "the recorded gateway had an instance",
          ".LockIndex", "another key comes first");

  private record Recorded(String method, String caller, String error, Bytes request, Bytes reply) {
    /// The method, with the operation or the kind of entry.
    String name() {
      Object body = WireDecoder.values(request, 1).getFirst();
      return switch (body) {
        case MsgMap map when map.entries().get("Op") instanceof Bytes op ->
            method + " " + op.toUtf8();
        case Bytes wrapped
            when method.startsWith("ConfigEntry.")
                && WireDecoder.values(wrapped, 2).getFirst() instanceof Bytes kind ->
            method + " " + kind.toUtf8();
        case null, default -> method;
      };
    }

    int position() {
      String name = name();
      int first = FIRST.contains(name) ? FIRST.indexOf(name) : FIRST.indexOf(method);
      int last =
          name.endsWith("destroy") || method.equals("ACL.AuthMethodDelete")
              ? 2
              : LAST.matcher(name).matches() ? 1 : 0;
      return first >= 0 ? first : FIRST.size() + last;
    }
  }

  /// Our ids for the recorded ones.
  private final Map<String, String> ids = new HashMap<>();

  private final List<String> problems = new ArrayList<>();

  @Test
  void answersEveryCallOfAClientAgentAsRecorded(@TempDir Path folder) throws Exception {
    new TestCertificateAuthority(folder).certify("server", "server.dc1.consul");
    try (var server =
        new TestAgent(
            """
            consul_clients { enabled = true }
            auto_encrypt { allow_tls = true }
            verify_outgoing = true verify_server_hostname = true
            ca_file = "%2$s/ca.pem" cert_file = "%2$s/server.pem" key_file = "%2$s/server-key.pem"
            encrypt = "QUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUE="
            acl { enabled = true, default_policy = "deny", tokens { initial_management = "%1$s", default = "%1$s" } }
            """
                .formatted(MANAGEMENT, folder))) {
      server.awaitRegistered();
      var caller = new ConsulCaller(server);
      prepare(server);
      List<Recorded> calls = recorded();
      for (Recorded call : calls) {
        if (call.method.equals("Session.Apply")) {
          register(server, "c110", "web1", "web");
        }
        Bytes request = call.method.equals("ACL.Login") ? login(server) : withOurIds(call.request);
        if (call.method.matches("Coordinate\\.(Node|ListNodes)")) {
          Await.until(() -> server.get("/v1/coordinate/node/ext").startsWith("200"));
        }
        if (caller.methods().contains(call.method)) {
          compare(call, caller.call(call.method, request));
        } else if (!call.error.startsWith("rpc: ")) {
          problems.add(call.method + " is missing");
        }
      }
      assertThat(calls).hasSizeGreaterThan(150);
      assertThat(problems.stream().distinct().collect(Collectors.joining("\n"))).isEmpty();
    }
  }

  /// Creates what the recording has without the call that made it.
  private void prepare(TestAgent server) {
    register(server, "c110", "web1", "web");
    register(server, "c110", "db1", "db");
    register(server, "ext", "ext1", "ext");
    put(
        server,
        "coordinate/update",
        "{'Node':'ext','Coord':{'Vec':[1,1,1,1,1,1,1,1],'Error':1,'Height':1}}");
    put(server, "kv/app/bin", "bin");
    server.answer(
        "POST",
        "/v1/query",
        "{'Name':'t-','Template':{'Type':'name_prefix_match','Regexp':'^t-(.*)$'},'Service':{'Service':'${match(1)}'}}"
            .replace('\'', '"'));
    ids.put(
        "2122d003-1795-16cc-7554-fe23bf912e6d",
        put(server, "acl/policy", "{'Name':'tmp'}").path("ID").asString());
    ids.put(
        "e193b81a-534b-f416-b8ee-9fd6ae6fbf8f",
        put(server, "acl/role", "{'Name':'tmp'}").path("ID").asString());
  }

  private static void register(TestAgent server, String node, String id, String service) {
    put(
        server,
        "catalog/register",
        """
        {'Node':'%s','Address':'127.0.0.3','NodeMeta':{'a':'b'},
         'Service':{'ID':'%s','Service':'%s','Tags':['v1'],'Meta':{'m':'1'},'Address':'127.0.0.50','Port':80},
         'Checks':[{'CheckID':'serfHealth','Name':'serf','Status':'passing'},
                   {'CheckID':'service:%2$s:1','Name':'c','ServiceID':'%2$s','Status':'passing'}]}
        """
            .formatted(node, id, service));
  }

  private static JsonNode put(TestAgent server, String path, String body) {
    String answer = server.put("/v1/" + path, body.replace('\'', '"'));
    assertThat(answer).startsWith("200");
    return answer.length() > 4 ? ConsulCaller.json(answer.substring(4)) : NullNode.getInstance();
  }

  /// The recorded JWT has expired, so the auth method gets a key that can sign another.
  private static Bytes login(TestAgent server) throws GeneralSecurityException {
    KeyPair key = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    put(
        server,
        "acl/auth-method/j",
        """
        {'Name':'j','Type':'jwt','MaxTokenTTL':'5m','Config':{'ClaimMappings':{'sub':'sub'},
         'JWTValidationPubKeys':['-----BEGIN PUBLIC KEY-----\\n%s\\n-----END PUBLIC KEY-----']}}
        """
            .formatted(Base64.getEncoder().encodeToString(key.getPublic().getEncoded())));
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String content =
        base64.encodeToString("{\"alg\":\"RS256\"}".getBytes(UTF_8))
            + "."
            + base64.encodeToString(
                "{\"sub\":\"x\",\"nbf\":1,\"exp\":99999999999}".getBytes(UTF_8));
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(key.getPrivate());
    signature.update(content.getBytes(UTF_8));
    String jwt = content + "." + base64.encodeToString(signature.sign());
    return ConsulCaller.encode(
        "ACL.Login", "{'Auth':{'AuthMethod':'j','BearerToken':'" + jwt + "','Meta':{'a':'b'}}}");
  }

  private static List<Recorded> recorded() throws IOException {
    try (InputStream in =
        RecordedConsulCallsTest.class.getResourceAsStream("consul-1.10.12-calls.tsv")) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split("\t", -1))
          .map(it -> new Recorded(it[0], it[1], it[2], bytes(it[3]), bytes(it[4])))
          // The server has a management token, so it can only answer as the second recording does.
          .filter(call -> !(call.method.equals("ACL.BootstrapTokens") && call.error.isEmpty()))
          .sorted(Comparator.comparingInt(Recorded::position))
          .toList();
    }
  }

  private static Bytes bytes(String base64) {
    return Bytes.owning(Base64.getDecoder().decode(base64));
  }

  /// Also shortens the recorded waits, whose indexes mean nothing here.
  private Bytes withOurIds(Bytes request) {
    String text =
        UUID_TEXT
            .matcher(new String(request.shared(), ISO_8859_1))
            .replaceAll(id -> ids.getOrDefault(id.group(), id.group()))
            .replaceAll("(?s)MinQueryIndex[\\x01-\\x7f]", "MinQueryIndex\0");
    return Bytes.owning(text.getBytes(ISO_8859_1));
  }

  private void compare(Recorded call, @Nullable Object reply) {
    boolean isExcluded =
        call.method.startsWith("AutoConfig.")
            || (call.caller.equals("server")
                && Shapes.withAllFields(call.method + ".reply").isEmpty());
    if (isExcluded) {
      assertThat(reply).asString().startsWith("consul-kv does not");
    } else if (reply instanceof String error) {
      if (!steers(error).equals(steers(call.error)) || call.error.isEmpty()) {
        problems.add(
            call.name() + " failed with <" + error + ">, recorded was <" + call.error + ">");
      }
    } else if (!call.error.isEmpty()) {
      problems.add(call.name() + " did not fail with " + call.error);
    } else {
      Object expected = WireDecoder.values(call.reply, 1).getFirst();
      Shape shape = Shapes.of(call.method + ".reply");
      if (expected instanceof Bytes wrapped && call.method.startsWith("ConfigEntry.")) {
        compare(
            call.name(),
            Shape.Scalar.ANY,
            unwrapped(wrapped),
            unwrapped((Bytes) Objects.requireNonNull(reply)));
      } else {
        compare(call.name(), shape, expected, reply);
      }
    }
  }

  /// The phrase of an error to which an agent reacts.
  private static List<String> steers(String error) {
    return Stream.of(
            "Permission denied",
            "ACL not found",
            "ACL bootstrap no longer allowed",
            "Query not found",
            "No path to datacenter",
            "Intention not found",
            "No cluster leader",
            "ACL support disabled")
        .filter(error::contains)
        .toList();
  }

  /// The values in a byte string; those that begin like a map or a list are unwrapped again.
  private static List<@Nullable Object> unwrapped(Bytes wrapped) {
    List<@Nullable Object> values = new ArrayList<>();
    try {
      for (var in = new MsgReader(wrapped); in.remaining() > 0; ) {
        Object value = in.value();
        values.add(
            value instanceof Bytes inner && inner.length() > 0 && inner.shared()[0] < 0
                ? unwrapped(inner)
                : value);
      }
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
    return values;
  }

  /// @param shape separates maps with free keys from those with fields
  private void compare(
      String path, @Nullable Shape shape, @Nullable Object expected, @Nullable Object actual) {
    Shape inner = shape instanceof Shape.Nilable(Shape value) ? value : shape;
    if (expected == null || actual == null) {
      if (expected != null && isResult(path) && !isEmpty(expected)) {
        problems.add(path + " is nil");
      }
    } else if (expected instanceof MsgMap recorded && actual instanceof MsgMap ours) {
      if (!(inner instanceof Shape.MapOf) && !hasFieldsOf(path, recorded, ours)) {
        problems.add(path + " has " + ours.names() + " instead of " + recorded.names());
      }
      for (String name : recorded.names()) {
        if (ours.entries().containsKey(name)) {
          Shape field =
              inner instanceof Shape.Struct struct
                  ? struct.fields().get(name)
                  : inner instanceof Shape.MapOf map ? map.element() : inner;
          compare(path + "." + name, field, recorded.entries().get(name), ours.entries().get(name));
        }
      }
    } else if (expected instanceof List<?> recorded && actual instanceof List<?> ours) {
      if (ours.isEmpty() && !recorded.isEmpty() && isResult(path)) {
        problems.add(path + " is empty");
      }
      for (int i = 0; i < Math.min(recorded.size(), ours.size()); i++) {
        compare(
            path + "[]",
            inner instanceof Shape.ListOf list ? list.element() : inner,
            recorded.get(i),
            ours.get(i));
      }
    } else if (!expected.getClass().equals(actual.getClass())) {
      problems.add(path + " is " + actual + " instead of " + expected);
    } else if (isResult(path) && isEmpty(actual) && !isEmpty(expected)) {
      problems.add(path + " has no value");
    } else if (expected instanceof Bytes id
        && UUID_TEXT.matcher(id.toUtf8()).matches()
        && creates(path)) {
      ids.putIfAbsent(id.toUtf8(), ((Bytes) actual).toUtf8());
    }
  }

  private static boolean creates(String path) {
    return path.matches(
        "[\\w.]+ (create|set)|ACL\\.(\\w+Set|TokenClone|Login)\\.(ID|AccessorID|SecretID)");
  }

  /// Whether a value does not depend on which of many objects comes first in a list of the catalog.
  private static boolean isResult(String path) {
    return MAY_BE_EMPTY.keySet().stream().noneMatch(path::endsWith)
        && !path.matches(
            "(Catalog|Health|Internal|PreparedQuery|ACL\\.(\\w*List|GetPolicy)).*(\\[\\]|\\.NodeServices)\\..*");
  }

  private static boolean isEmpty(@Nullable Object value) {
    return switch (value) {
      case Bytes bytes -> bytes.isEmpty();
      case Number number -> number.doubleValue() == 0;
      case Boolean flag -> !flag;
      case List<?> list -> list.isEmpty();
      case MsgMap map -> map.names().isEmpty();
      case null, default -> true;
    };
  }

  /// [AgentTypes] does not describe configuration entries.
  private static boolean hasFieldsOf(String path, MsgMap recorded, MsgMap ours) {
    return ours.names().containsAll(recorded.names())
        && (path.startsWith("ConfigEntry.Get")
            || ours.names().stream()
                .allMatch(
                    name -> recorded.names().contains(name) || AgentTypes.isLaterField(name)));
  }
}
