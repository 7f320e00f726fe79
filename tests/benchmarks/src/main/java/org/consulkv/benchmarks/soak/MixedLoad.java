package org.consulkv.benchmarks.soak;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/// Clients that come and go. They use ever new keys, prefixes, services and tokens, and everything
/// that they store expires or is deleted, so whatever remains of them is a leak.
///
/// The rates fill the caches that are limited by their number of entries within 20 minutes.
///
/// Threading: immutable.
final class MixedLoad {
  private static final String VALUE = "v".repeat(200);
  private static final int OVERWRITTEN_KEYS = 100;
  private static final int LASTING_LEAVES = 100;

  /// Few, because the client agent keeps a blocking query open for each. Thousands of them would
  /// move megabytes between the heaps of the servers whenever it chooses another one.
  private static final int CACHED_NAMES = 100;

  private static final Duration STAY = Duration.ofSeconds(2);

  /// The row of a check's first result. The TTL expires first if a paused leader holds the
  /// heartbeat.
  private static final Pattern FIRST_FAILURE =
      Pattern.compile("\"starting\",\"To\":\"critical\"[^}]*\"Reason\":\"(busy|TTL expired)");

  /// Greater than any index, so that a blocking query waits.
  private static final String WAIT = "index=999999999&wait=";

  private final Cluster cluster;
  private final HttpClient http;
  private final KeyPair loginKeys;

  MixedLoad(Cluster cluster, HttpClient http) throws GeneralSecurityException {
    this.cluster = cluster;
    this.http = http;
    loginKeys = KeyPairGenerator.getInstance("EC").generateKeyPair();
  }

  /// Creates the policy and the auth method that the clients need. Can be repeated after a failure.
  void prepare() throws IOException {
    create(
        "acl/policy",
        "acl/policies",
        """
        {'Name':'soak','Rules':'key_prefix \\'\\' { policy = \\'write\\' }'}
        """);
    create(
        "acl/auth-method",
        "acl/auth-methods",
        """
        {'Name':'soak','Type':'jwt','MaxTokenTTL':'1m','Config':{'JWTSupportedAlgs':['ES384'],
        'JWTValidationPubKeys':['-----BEGIN PUBLIC KEY-----\\nENCODED\\n-----END PUBLIC KEY-----'],
        'ClaimMappings':{'sub':'name'}}}
        """
            .replace(
                "ENCODED", Base64.getEncoder().encodeToString(loginKeys.getPublic().getEncoded())));
    create(
        "acl/binding-rule",
        "acl/binding-rules",
        "{'AuthMethod':'soak','BindType':'service','BindName':'${value.name}'}");
  }

  private void create(String path, String listPath, String body) throws IOException {
    Api api = through(cluster.server(0));
    if (!api.get(listPath).contains("\"soak\"")) {
      api.put(path, body);
    }
  }

  void start(Activities activities) {
    activities.repeat("keys and history", 2, this::keys);
    activities.repeat("streams and blocking queries", 1, this::watch);
    activities.repeat("sessions and locks", 1, this::lock);
    activities.repeat("logins and leaves", 1, this::logIn);
    activities.repeat("services, checks and DNS", 1, this::register);
    activities.repeat("agentless instances and the activity log", 2, this::registerAgentless);
    activities.repeat("lookups of missing names", 4, this::lookUp);
    activities.repeat("unknown tokens", 8, this::useUnknownToken);
    activities.repeat("dropped connections", 1, this::drop);
  }

  private Api through(Agent agent) {
    return Api.plain(http, agent);
  }

  private void keys(long number) throws IOException {
    Api api = through(cluster.any(number));
    String prefix = "kv/keys/" + number + "/";
    api.put(prefix + "expires?ttl=20s", VALUE);
    api.put("kv/overwritten/" + number % OVERWRITTEN_KEYS, VALUE + number);
    api.get("kv-history/overwritten/" + number % OVERWRITTEN_KEYS);
    api.get(prefix + "?recurse");
    if (number % 3 == 0) {
      api.send("DELETE", prefix + "?recurse", "", 200);
    }
  }

  /// Some watches are answered, one times out, and the others are abandoned. The token expires.
  private void watch(long number) throws IOException, InterruptedException {
    String name = "watched-" + number;
    Api root =
        number % 5 == 0 ? Api.secure(http, cluster.server(number)) : through(cluster.any(number));
    String token =
        root.put(
            "acl/token",
            "{'ExpirationTTL':'1m','Policies':[{'Name':'soak'}],'ServiceIdentities':[{'ServiceName':'NAME'}]}"
                .replace("NAME", name));
    Api api = root.as(Api.field(token, "SecretID"));
    List<Future<HttpResponse<Void>>> streams =
        List.of(
            api.watch("kv/" + name + "/?recurse", true), api.watch("health/service/" + name, true));
    List<Future<HttpResponse<Void>>> queries =
        List.of(
            api.watch("kv/" + name + "/missing?" + WAIT + "10m", false),
            api.watch("kv/" + name + "/?keys&" + WAIT + "1s", false));
    try {
      api.put("kv/" + name + "/key?ttl=20s", VALUE);
      Pause.await(STAY);
      if (streams.stream().anyMatch(Future::isDone)) {
        throw new IOException("a stream through " + api.base() + " has ended");
      }
    } finally {
      streams.forEach(stream -> stream.cancel(true));
      queries.forEach(query -> query.cancel(true));
    }
  }

  /// Every other session expires.
  private void lock(long number) throws IOException {
    Api api = through(cluster.any(number));
    String session =
        Api.field(
            api.put("session/create", "{'TTL':'10s','Behavior':'delete','NodeChecks':[]}"), "ID");
    api.put("kv/locks/" + number + "?acquire=" + session, VALUE);
    if (number % 2 == 0) {
      api.put("session/destroy/" + session, "");
    }
  }

  /// Every other token expires. Its certificate stays in the cache of the agent.
  private void logIn(long number) throws IOException {
    String name = "login-" + number;
    Api root = through(cluster.any(number / 2));
    String token =
        root.as("")
            .send(
                "POST",
                "acl/login",
                "{'AuthMethod':'soak','BearerToken':'" + jwt(name) + "'}",
                200);
    Api api = root.as(Api.field(token, "SecretID"));
    api.get("agent/connect/ca/leaf/" + name);
    api.get("health/service/" + name + "?cached");
    if (number % 2 == 0) {
      api.send("POST", "acl/logout", "", 200);
    }
    through(number % 2 == 0 ? cluster.client() : cluster.server(0))
        .get("agent/connect/ca/leaf/lasting-" + number % LASTING_LEAVES);
  }

  private String jwt(String subject) throws IOException {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String claims = "{\"sub\":\"" + subject + "\",\"nbf\":1,\"exp\":4000000000}";
    String signed =
        base64.encodeToString("{\"alg\":\"ES384\"}".getBytes(US_ASCII))
            + "."
            + base64.encodeToString(claims.getBytes(US_ASCII));
    try {
      Signature signature = Signature.getInstance("SHA384withECDSAinP1363Format");
      signature.initSign(loginKeys.getPrivate());
      signature.update(signed.getBytes(US_ASCII));
      return signed + "." + base64.encodeToString(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot sign a JWT", e);
    }
  }

  private void register(long number) throws IOException, InterruptedException {
    String name = "service-" + number;
    Agent agent = number % 4 == 0 ? cluster.server(0) : cluster.client();
    Api api = through(agent);
    try {
      api.put(
          "agent/service/register",
          """
          {'Name':'NAME','Port':80,'Checks':[{'CheckID':'NAME','TTL':'10s'},
          {'HTTP':'AGENT/v1/status/leader','Interval':'1s'}]}
          """
              .replace("NAME", name)
              .replace("AGENT", api.base()));
      api.put("agent/check/pass/" + name, "");
      Pause.await(STAY);
      resolve(agent, name);
      api.get("health/service/" + name);
    } finally {
      api.put("agent/service/deregister/" + name, "");
    }
  }

  /// Each request goes to another agent, as behind a load balancer. The servers remove every tenth
  /// instance, and all that a fault has left behind.
  private void registerAgentless(long number) throws IOException, InterruptedException {
    String name = "agentless-" + number;
    Future<HttpResponse<Void>> rows =
        through(cluster.any(number)).watch("activity?since=1s&service=" + name, true);
    try {
      through(cluster.any(number))
          .put(
              "agent/service/register?agentless",
              """
              {'Name':'NAME','Address':'10.0.0.1','Port':80,
              'Check':{'CheckID':'NAME','TTL':'10s','DeregisterCriticalServiceAfter':'10s'}}
              """
                  .replace("NAME", name));
      through(cluster.any(number + 1)).put("agent/check/fail/" + name + "?agentless&note=busy", "");
      through(cluster.any(number + 2)).put("agent/check/pass/" + name + "?agentless", "");
      Pause.await(STAY);
      String log = through(cluster.any(number)).get("activity?since=5m&service=" + name);
      if (!FIRST_FAILURE.matcher(log).find()) {
        throw new IOException("the activity log lacks a failure");
      }
      if (number % 10 != 0) {
        through(cluster.any(number + 3)).put("agent/service/deregister/" + name + "?agentless", "");
      }
    } finally {
      rows.cancel(true);
    }
  }

  private void lookUp(long number) throws IOException {
    String name = "missing-" + number;
    through(cluster.client()).get("catalog/service/missing-" + number % CACHED_NAMES + "?cached");
    through(cluster.server(number)).get("catalog/service/" + name + "?tag=a");
    for (Agent server : List.of(cluster.server(0), cluster.server(1))) {
      through(server).get("health/service/consul?cached&tag=" + name);
    }
    resolve(cluster.any(number), name);
  }

  private void useUnknownToken(long number) throws IOException {
    through(cluster.client())
        .as(new UUID(0, number).toString())
        .send("GET", "agent/services", "", 403);
  }

  /// Asks for the SRV records of a service, and waits for any response.
  private static void resolve(Agent agent, String service) throws IOException {
    var question = new ByteArrayOutputStream();
    question.writeBytes(new byte[] {0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0});
    for (String label : List.of(service, "service", "consul", "")) {
      question.write(label.length());
      question.writeBytes(label.getBytes(US_ASCII));
    }
    question.writeBytes(new byte[] {0, 33, 0, 1});
    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout(10_000);
      socket.connect(InetAddress.getLoopbackAddress(), agent.ports().dns());
      socket.send(new DatagramPacket(question.toByteArray(), question.size()));
      socket.receive(new DatagramPacket(new byte[512], 512));
    }
  }

  /// Resets a connection in the middle of its first message, on each port of a server in turn.
  private void drop(long number) throws IOException, InterruptedException {
    Agent.Ports ports = cluster.server(number).ports();
    int port =
        List.of(ports.http(), ports.https(), ports.dns(), ports.server(), ports.gossip())
            .get((int) (number % 5));
    String start =
        port == ports.http()
            ? "PUT /v1/kv/dropped HTTP/1.1\r\nHost: a\r\nContent-Length: 1000\r\n\r\n" + VALUE
            : "\u0016\u0003\u0001\u0002\u0000"; // the header of a TLS record
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoLinger(true, 0);
      socket.getOutputStream().write(start.getBytes(US_ASCII));
      Pause.await(STAY);
    }
  }
}
