package org.consulkv.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.SecuredServer.READ_NODE;
import static org.consulkv.app.SecuredServer.READ_SERVICE;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.mesh.ca.ServiceAuthority;
import org.consulkv.pki.Issuer;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.security.acl.TokenWrites;
import org.consulkv.state.acl.Token;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.codec.MessageWriter;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.testkit.calls.Message;
import org.consulkv.testkit.calls.OperationExample;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Every method that a server offers to other agents, with every kind of token. The methods come
/// from the running server, so none can be forgotten. Requests are encoded by hand, as an
/// attacker's.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class RpcPermissionsTest {
  /// TLS protects them. Only the calls of Consul's agents carry a token.
  private static final Set<String> BETWEEN_SERVERS =
      Set.of(
          "raft.append",
          "raft.vote",
          "raft.elect",
          "raft.snapshot",
          "raft.term",
          "raft.read",
          "raft.health",
          "raft.poll",
          "raft.watch",
          "raft.state",
          "cluster.report",
          "cluster.promise",
          "cluster.release",
          "cluster.adopt",
          "cluster.leave",
          "cluster.backups",
          "cluster.checksums",
          "cluster.identity",
          "consul.call",
          "consul.snapshot");

  private static final String GOSSIP_KEY = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
  private static final String READ_KEY = "key \"key\" { policy = \"read\" }";
  private static final String REFUSED = "refused: ";

  @SuppressWarnings("NullAway.Init") // by the method below
  private SecuredServer secured;

  private Bytes publicKey = Bytes.EMPTY;

  /// @param rules sufficient for the call; empty if it needs no permission
  /// @param request encodes the call with a secret
  /// @param succeeded whether a response shows that the call was executed
  private record Call(String rules, Function<String, Bytes> request, Predicate<String> succeeded) {
    Call(String rules, Function<String, Bytes> request, String revealed) {
      this(rules, request, answer -> answer.contains(revealed));
    }
  }

  @BeforeAll
  void start(@TempDir Path folder) throws IOException, GeneralSecurityException {
    new TestCertificateAuthority(folder).certify("server", "server.dc1.consul");
    publicKey = Bytes.owning(Issuer.newKeys().getPublic().getEncoded());
    secured =
        new SecuredServer(
            false,
            """
            server = true bootstrap = true bind_addr = "127.0.0.1" data_dir = "%1$s/d" encrypt = "%2$s"
            performance { raft_multiplier = 1 } auto_encrypt { allow_tls = true }
            consul_clients { enabled = true }
            ca_file = "%1$s/ca.pem" cert_file = "%1$s/server.pem" key_file = "%1$s/server-key.pem"
            verify_incoming = true verify_outgoing = true verify_server_hostname = true
            """
                .formatted(folder, GOSSIP_KEY));
    assertThat(secured.agent.put("/v1/kv/beating?check-ttl=1h&token=root", "")).startsWith("200");
    registerBeating();
    String failing =
        """
        {"Node": "n", "SkipNodeUpdate": true, "Service": {"Service": "failing"},
         "Checks": [{"Name": "failing", "ServiceID": "failing"},
                    {"Name": "recovering", "ServiceID": "failing", "Status": "passing"}]}
        """;
    assertThat(secured.agent.put("/v1/catalog/register?token=root", failing)).startsWith("200");
    Await.until(() -> send("api", http(SecuredServer.MANAGEMENT)).contains("protected"));
  }

  private void registerBeating() {
    String beating =
        """
        {"Name": "beating", "Checks": [{"CheckID": "beating", "TTL": "1h"}, {"CheckID": "beating-too", "TTL": "1h"}]}
        """;
    assertThat(secured.agent.put("/v1/agent/service/register?agentless&token=root", beating))
        .startsWith("200");
  }

  @AfterAll
  void close() throws IOException {
    secured.close();
  }

  private Call call(String method) {
    return switch (method) {
      case "api", "api.attempt", "api.stream" ->
          new Call(READ_KEY, RpcPermissionsTest::http, "protected");
      case "cluster.describe", "write.position" -> new Call("", _ -> Bytes.EMPTY, "");
      case "load.callers" ->
          new Call(
              "operator = \"read\"",
              secret -> message(1, secret),
              answer -> !answer.startsWith(REFUSED));
      case "vitals.examine" ->
          new Call("operator = \"read\"", secret -> message(1, secret), "ca.pem");
      case "auto-encrypt.sign" ->
          new Call(
              "node \"n\" { policy = \"write\" }",
              secret -> message(1, "n", 2, secret, 3, publicKey),
              answer -> !answer.startsWith(REFUSED));
      case "takeover.report" ->
          new Call("operator = \"read\"", secret -> message(1, secret), "standby");
      case "takeover.retire" ->
          new Call("operator = \"write\"", secret -> message(1, secret), "only paused servers");
      case "keyring" -> new Call("keyring = \"read\"", RpcPermissionsTest::listKeys, GOSSIP_KEY);
      default -> {
        OperationExample example = example(method, "");
        yield new Call(
            example.rules(),
            secret -> operation(method, secret),
            answer -> OperationExample.hasResult(answer) && answer.contains(example.revealed()));
      }
    };
  }

  private OperationExample example(String method, String secret) {
    return OperationExample.of(
            method, new OperationExample.Subjects(secret, "n", "web", "key", publicKey))
        .orElseThrow(() -> new AssertionError("add " + method + " to OperationExample"));
  }

  private Bytes operation(String method, String secret) {
    return Bytes.owning(
        OperationExample.call(secret, example(method, secret).operation()).encode());
  }

  @TestFactory
  Stream<DynamicTest> everyMethodChecksTheToken() {
    List<String> methods = secured.agent.agent.rpc().names();
    assertThat(methods).containsAll(BETWEEN_SERVERS);
    return methods.stream()
        .filter(method -> !BETWEEN_SERVERS.contains(method))
        .filter(method -> !call(method).rules().isEmpty())
        .map(method -> dynamicTest(method, () -> check(method, call(method))));
  }

  @Test
  void theViewOfAServiceChecksTheToken() {
    Message view = Message.of(1, 1, 2, "web", 5, 1 << 20);

    check(
        "view.changes",
        new Call(
            READ_NODE + READ_SERVICE,
            secret -> Bytes.owning(OperationExample.call(secret, view).encode()),
            "10.0.0.9"));
  }

  @Test
  void everyMethodExceptThoseOfRaftHasASchema() throws Exception {
    assertThat(secured.agent.agent.rpc().names())
        .filteredOn(method -> !method.startsWith("raft."))
        .containsExactlyInAnyOrderElementsOf(CallSchemasTest.methods());
  }

  @Test
  void onlyMethodsWithoutATokenNeedAServerCertificate() {
    RpcMethods methods = secured.agent.agent.rpc();
    assertThat(methods.names())
        .filteredOn(method -> !methods.permits(CallerRole.AGENT, method))
        .containsExactlyInAnyOrderElementsOf(BETWEEN_SERVERS);
    assertThat(methods.names())
        .filteredOn(method -> methods.permits(CallerRole.ANONYMOUS, method))
        .containsExactly("auto-encrypt.sign");
  }

  @Test
  void theRootsArePublicAndOmitThePrivateKey() {
    String answer = send("connect.create", Bytes.EMPTY) + send("connect.roots", Bytes.EMPTY);
    ServiceCa ca =
        secured
            .agent
            .agent
            .server()
            .orElseThrow()
            .capability(ServiceAuthority.class)
            .stored()
            .orElseThrow();
    assertThat(answer)
        .contains(ca.activeRoot())
        .doesNotContain(new String(ca.signer().privateKey().shared(), ISO_8859_1));
  }

  @Test
  void anAgentWithoutATokenMayDeregisterCriticalServices() {
    assertThat(send("catalog.held", operation("catalog.held", ""))).startsWith("\n\0");
  }

  private void check(String method, Call call) {
    Map<String, String> denied = new HashMap<>(secured.unprivileged());
    Map<String, String> permitted =
        new HashMap<>(
            Map.of(
                "sufficient",
                secured.token(call.rules()).secret(),
                "management",
                SecuredServer.MANAGEMENT));
    (call.rules().matches(".*(write|operator).*") ? denied : permitted)
        .put("read-only", secured.token(SecuredServer.READ_ONLY).secret());
    long services = secured.server.reads().snapshot().lastIndex(CatalogTables.SERVICES);
    denied.forEach((caller, secret) ->
        assertThat(send(method, call.request().apply(secret)))
            .as(caller)
            .matches(call.succeeded().negate()));
    assertThat(secured.server.reads().snapshot().lastIndex(CatalogTables.SERVICES))
        .isEqualTo(services);
    permitted.forEach((caller, secret) -> {
      assertThat(send(method, call.request().apply(secret))).as(caller).matches(call.succeeded());
      registerBeating(); // the call may have removed a check
    });
  }

  @Test
  void aWaitingCallRevealsNothingAfterItsTokenWasDeleted() {
    String method = "catalog.alias";
    int port = 82;
    Token token = secured.token(READ_NODE + READ_SERVICE);
    long index = secured.server.reads().snapshot().index();
    Bytes request = Bytes.owning(example(method, "").blocking(token.secret(), index).encode());
    CompletableFuture<Bytes> waiting =
        secured.agent.agent.rpc().handler(method).orElseThrow().answer(request);
    assertThat(waiting).isNotDone();
    secured
        .server
        .gateway()
        .execute(Envelope.ofSystem(), new TokenWrites.Delete(token.accessor()))
        .join();
    secured.register(port);
    assertThat(
            waiting
                .handle((reply, failure) -> failure == null ? reply.toUtf8() : failure.getMessage())
                .join())
        .contains("ACL not found")
        .doesNotContain("protected");
  }

  /// Returns the response with one character for each byte, or the refusal.
  private String send(String method, Bytes request) {
    RpcMethods methods = secured.agent.agent.rpc();
    try {
      if (methods.handler(method).isPresent()) {
        return new String(
            methods.handler(method).get().answer(request).join().shared(), ISO_8859_1);
      }
      byte[] framed =
          ByteBuffer.allocate(4 + request.length())
              .putInt(request.length())
              .put(request.shared())
              .array();
      var response = new ByteArrayOutputStream();
      methods.stream(method).orElseThrow().answer(new ByteArrayInputStream(framed), response);
      return response.toString(ISO_8859_1);
    } catch (IOException | RpcException | CompletionException e) {
      assertThat(AsyncErrors.cause(e)).isInstanceOf(RpcException.class);
      return REFUSED + e.getMessage();
    }
  }

  /// A protobuf message of alternating field numbers and values.
  private static Bytes message(Object... fields) {
    var out = new MessageWriter();
    for (int i = 0; i < fields.length; i += 2) {
      int field = (Integer) fields[i];
      switch (fields[i + 1]) {
        case Number number -> out.number(field, number.longValue());
        case Bytes bytes -> out.bytes(field, bytes);
        case Object text -> out.text(field, text.toString());
      }
    }
    return Bytes.owning(out.toByteArray());
  }

  private static Bytes http(String secret) {
    return message(1, "GET", 2, "/v1/kv/key?raw&token=" + secret);
  }

  private static Bytes listKeys(String secret) {
    return message(1, 1, 5, secret);
  }
}
