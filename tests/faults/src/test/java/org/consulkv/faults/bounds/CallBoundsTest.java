package org.consulkv.faults.bounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.faults.bounds.CallConnection.REFUSED;
import static org.consulkv.faults.bounds.CallConnection.WAITING;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.pki.Issuer;
import org.consulkv.testkit.calls.Message;
import org.consulkv.testkit.calls.Message.Variant;
import org.consulkv.testkit.calls.OperationExample;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/// Sends the largest, deepest and most repetitive input to every method of the server port, with a
/// client certificate, without a token and with the weakest one that is sufficient. The methods
/// come from a running server, so a new one fails this test until it has an example.
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 3, unit = TimeUnit.HOURS)
@FaultTier
class CallBoundsTest {
  private static final String READ =
      "node_prefix \"\" {policy=\"read\"} service_prefix \"\" {policy=\"read\"}";
  private static final Pattern LIMIT = Pattern.compile("longer than (\\d+) bytes");

  /// Some variants are blocking queries.
  private static final Duration SHORT_WAIT = Duration.ofMillis(LoadedServer.LONG ? 1000 : 100);

  private static final Duration FLOOD = Duration.ofMillis(LoadedServer.LONG ? 10_000 : 300);
  private static final int VARIANTS =
      Integer.getInteger("faults.variants", LoadedServer.LONG ? Integer.MAX_VALUE : 4);
  private static final int CONNECTIONS = LoadedServer.LONG ? 32 : 4;
  private static final int MIB = 1 << 20;
  private static final byte[] HASH = new byte[32];

  /// Room for the example in a request of the greatest length.
  private static final int EXAMPLE_BYTES = 1_024;

  private LoadedServer server;
  private List<String> methods;
  private byte[] publicKey;

  /// @param rules the weakest ones that are sufficient
  /// @param request encodes a valid request with a secret
  /// @param variants derives hostile requests for a secret
  private record Example(
      String rules, Function<String, byte[]> request, Function<String, List<Variant>> variants) {
    static Example of(String rules, Function<String, Message> message) {
      return new Example(
          rules, message.andThen(Message::encode), message.andThen(Message::variants));
    }
  }

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws GeneralSecurityException, IOException {
    methods = methodsOfAServer(folder);
    publicKey = Issuer.newKeys().getPublic().getEncoded();
    server = new LoadedServer(Files.createDirectory(folder.resolve("loaded")));
    server.get("/v1/connect/ca/roots");
  }

  /// Starts a server to read the methods of its port from its log.
  static List<String> methodsOfAServer(Path folder) throws IOException {
    Path probe = Files.createDirectory(folder.resolve("probe"));
    try (Node node =
        new Node(NodeSettings.alone(probe).secured(true).with("log_level", "\"debug\""))) {
      Matcher listed =
          Pattern.compile("calls of other agents: methods=\"?\\[(.*)]").matcher(node.start().log());
      assertThat(listed.find()).as(node.tail()).isTrue();
      return List.of(listed.group(1).split(", "));
    }
  }

  @AfterAll
  void stop() {
    server.close();
  }

  private Example example(String method) {
    return switch (method) {
      case "api", "api.attempt", "api.stream" ->
          Example.of(
              READ,
              secret ->
                  Message.of(
                      1,
                      "GET",
                      2,
                      "/v1/catalog/node/load-1?token=" + secret,
                      6,
                      Message.of(3, Message.of())));
      case "acl.changes" ->
          withDigest(operation(method), i -> Message.of(1, Message.of(1, uuid(i)), 2, HASH));
      case "config.changes" ->
          withDigest(operation(method), i -> Message.of(2, Integer.toString(i, 36), 3, HASH));
      case "auto-encrypt.sign" ->
          Example.of(
              "node \"n\" {policy=\"write\"}",
              secret -> Message.of(1, "n", 2, secret, 3, publicKey));
      case "cluster.describe", "write.position" -> Example.of(READ, _ -> Message.of());
      case "load.callers", "vitals.examine" ->
          Example.of("operator = \"read\"", secret -> Message.of(1, secret));
      case "keyring" -> Example.of("keyring = \"read\"", secret -> Message.of(1, 1, 5, secret));
      default -> operation(method);
    };
  }

  private Example operation(String method) {
    Function<String, OperationExample> example =
        secret ->
            OperationExample.of(
                    method,
                    new OperationExample.Subjects(
                        secret, "load-1", "s1", "load/", Bytes.owning(publicKey)))
                .orElseThrow(() -> new AssertionError("add " + method + " to OperationExample"));
    String rules = example.apply("").rules();
    return Example.of(
        rules.isEmpty() ? READ : rules,
        secret -> OperationExample.call(secret, example.apply(secret).operation()));
  }

  /// Adds a variant that is always sent: the greatest digest of a replica.
  private static Example withDigest(Example example, IntFunction<Message> entry) {
    return new Example(
        example.rules(),
        example.request(),
        secret ->
            Stream.concat(
                    Stream.of(
                        new Variant(
                            "digest",
                            size ->
                                OperationExample.call(secret, Message.of(1, digest(size, entry)))
                                    .encode())),
                    example.variants().apply(secret).stream())
                .toList());
  }

  /// A list of distinct entries in field 1.
  private static byte[] digest(int size, IntFunction<Message> entry) {
    var digest = new ByteArrayOutputStream();
    for (int i = 0; digest.size() < size; i++) {
      digest.writeBytes(Message.of(1, entry.apply(i)).encode());
    }
    return digest.toByteArray();
  }

  /// A `Uuid` of which only the field `high` is set.
  private static byte[] uuid(long high) {
    return ByteBuffer.allocate(9).put((byte) (1 << 3 | 1)).putLong(high).array();
  }

  @TestFactory
  Stream<DynamicTest> answersOtherClientsDuringAnyCall() {
    String only = System.getProperty("faults.methods", ".*");
    List<String> selected =
        methods.stream().filter(method -> method.matches(only)).sorted().toList();
    return Stream.concat(
        TimeSlice.ofThisRun()
            .sample(selected)
            .map(method -> DynamicTest.dynamicTest(method, () -> attack(method))),
        Stream.of(DynamicTest.dynamicTest("starts again with what it stored", server::restart)));
  }

  private void attack(String method) throws IOException {
    if (!server.isRunning()) {
      server.restart();
    }
    String oversized =
        call(method, new byte[(LoadedServer.LONG ? 60 : 5) * MIB], TimeLimits.RESPONSE);
    assertThat(oversized).startsWith(REFUSED);
    assertHealthy("oversized");
    if (oversized.contains("requires the certificate of a server")) {
      return;
    }
    Matcher limit = LIMIT.matcher(oversized);
    int size = (limit.find() ? Integer.parseInt(limit.group(1)) : MIB) - EXAMPLE_BYTES;
    Example example = example(method);
    String token = server.token(example.rules());
    assertThat(call(method, example.request().apply(token), TimeLimits.RESPONSE))
        .doesNotStartWith(REFUSED)
        .doesNotContain("Permission denied", "BAD_REQUEST", "REFUSED", "FORBIDDEN")
        .isNotEqualTo(WAITING);
    for (String secret : List.of("", token)) {
      List<Variant> variants = new ArrayList<>(example.variants().apply(secret));
      Collections.shuffle(
          variants.subList(1, variants.size()),
          new Random(Long.getLong("faults.seed", 1) + secret.length()));
      BooleanSupplier hasTime = TimeSlice.ofThisRun().startPart(4);
      int planned = Math.min(VARIANTS, variants.size());
      int sent = 0;
      while (sent < planned && (sent == 0 || hasTime.getAsBoolean())) {
        Variant variant = variants.get(sent++);
        String what = variant.name() + (secret.isEmpty() ? ", no token" : "");
        assertThat(call(method, variant.ofSize().apply(size), SHORT_WAIT))
            .as(what)
            .doesNotContain("internal error");
        assertHealthy(what);
      }
      System.out.printf("%s: sent %d of %d inputs%n", method, sent, variants.size());
      flood(method, variants.getFirst().ofSize().apply(size));
      flood(method, example.request().apply(secret));
    }
  }

  private String call(String method, byte[] request, Duration timeout) {
    try (var connection = new CallConnection(port(), method)) {
      connection.send(request);
      return connection.answer(timeout);
    } catch (IOException e) {
      throw new AssertionError("a call of " + method + " failed" + server.node().tail(), e);
    }
  }

  /// Repeats a request on several connections that read nothing. Half of them cancel each call.
  private void flood(String method, byte[] request) throws IOException {
    List<CallConnection> connections = new ArrayList<>();
    try (ExecutorService senders = Executors.newCachedThreadPool()) {
      List<CompletableFuture<Void>> sending = new ArrayList<>();
      for (int i = 0; i < CONNECTIONS; i++) {
        connections.add(new CallConnection(port(), method));
      }
      for (CallConnection connection : connections) {
        boolean cancels = sending.size() % 2 == 0;
        sending.add(
            CompletableFuture.runAsync(
                () -> repeat(connection, method, request, cancels), senders));
      }
      var _ =
          CompletableFuture.allOf(sending.toArray(CompletableFuture[]::new))
              .completeOnTimeout(null, FLOOD.toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(_ -> null)
              .join();
      server.awaitBystander();
      for (CallConnection connection : connections) {
        connection.close();
      }
    }
    assertHealthy("flood of " + request.length + " bytes each");
  }

  /// Ends with an exception when either side closes the connection.
  private static void repeat(
      CallConnection connection, String method, byte[] request, boolean cancels) {
    try {
      connection.send(request);
      while (!method.equals(CallConnection.STREAM)) {
        if (cancels) {
          connection.cancelLast();
        }
        connection.send(request);
      }
      var _ = connection.answer(FLOOD);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int port() {
    return server.node().settings().ports().server();
  }

  private void assertHealthy(String after) {
    assertThat(server.takeComplaint()).as(() -> after + server.node().tail()).isEmpty();
  }
}
