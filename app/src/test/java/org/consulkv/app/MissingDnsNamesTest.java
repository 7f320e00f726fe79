package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// Counts the calls of a client agent for DNS names that do not exist.
@ProcessTier
class MissingDnsNamesTest {
  private static final String ROOT = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a11";
  private static final String READER = "5a1e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a22";
  private static final int QUERIES = 1000;
  private static final int IN_FLIGHT = 64;

  private final TestAgent server =
      new TestAgent(
          "acl { enabled = true default_policy = \"deny\" tokens { initial_management = \"%s\" } }\n"
              .formatted(ROOT));
  private final TestAgent client =
      new TestAgent(
          """
          node_name = "client" server = false retry_join = ["127.0.0.1:%s"]
          acl { enabled = true tokens { agent = "%s" } }
          %s
          """
              .formatted(server.lanPort, ROOT, TestAgent.TELEMETRY));
  private final SimpleResolver resolver =
      new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), client.dnsPort));

  /// The number of names that [#floodInParallel] has used.
  private int names;

  MissingDnsNamesTest() throws IOException {
    Await.until(() -> client.get("/v1/acl/token/self?token=" + ROOT).startsWith("200"));
    String rules = "service_prefix 'web' {policy='read'} node_prefix 'n' {policy='read'}";
    write("acl/policy", "{'Name':'dns','Rules':'" + rules.replace("'", "\\'") + "'}");
    write("acl/token", "{'SecretID':'" + READER + "','Policies':[{'Name':'dns'}]}");
    client.agent.tokens().set(AgentTokens.Kind.DNS, READER);
    register("n1", "web");
    register("hidden", "secret");
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  private void write(String path, String body) {
    assertThat(server.put("/v1/" + path + "?token=" + ROOT, body.replace('\'', '"')))
        .startsWith("200");
  }

  private void register(String node, String service) {
    write(
        "catalog/register",
        "{'Node':'%s','Address':'10.0.0.1','Service':{'Service':'%s'}}".formatted(node, service));
  }

  private Message send(String name) {
    try {
      int type = name.endsWith("arpa") ? Type.PTR : Type.A;
      return resolver.send(
          Message.newQuery(Record.newRecord(Name.fromString(name + "."), type, DClass.IN)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String ask(String name) {
    return Rcode.string(send(name).getRcode());
  }

  /// Sends queries one by one, and requires that calls and views grow only with the time.
  ///
  /// @param pattern each `#` is replaced by another number for each query
  /// @return the response codes
  private Set<String> flood(String pattern, int burst, int perSecond) {
    double before = client.metric("client_rpc ");
    long startNanos = System.nanoTime();
    Set<String> codes = new HashSet<>();
    for (int i = 0; i < QUERIES; i++) {
      codes.add(ask(pattern.replace("##", i / 250 + "." + i % 250).replace("#", "" + i)));
    }
    long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + 1;
    double calls = client.metric("client_rpc ") - before;
    System.out.println(pattern + ": " + calls + " calls within " + seconds + " s");
    assertThat(calls).isBetween(1.0, (double) burst + perSecond * seconds);
    assertThat(client.agent.views().size()).isLessThan((int) (burst + perSecond * seconds));
    return codes;
  }

  /// Keeps [#IN_FLIGHT] queries for different names in flight for a time, and checks each response.
  ///
  /// @param pattern `#` is replaced by eight hexadecimal digits
  private void floodInParallel(String pattern, int type, Duration time, Consumer<Message> check)
      throws IOException {
    long endNanos = System.nanoTime() + time.toNanos();
    try (var socket = new DatagramSocket()) {
      socket.connect(resolver.getAddress());
      socket.setSoTimeout(10_000);
      int open = 0;
      do {
        for (; open < IN_FLIGHT && (open == 0 || System.nanoTime() - endNanos < 0); open++) {
          Name name = Name.fromString(pattern.replace("#", "%08x".formatted(++names)) + ".");
          byte[] query = Message.newQuery(Record.newRecord(name, type, DClass.IN)).toWire();
          socket.send(new DatagramPacket(query, query.length));
        }
        var response = new DatagramPacket(new byte[512], 512);
        socket.receive(response);
        check.accept(new Message(Arrays.copyOf(response.getData(), response.getLength())));
      } while (--open > 0 || System.nanoTime() - endNanos < 0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "web-#.service.consul, A, NXDOMAIN, 3",
    "n-#.node.consul, A, NXDOMAIN, 3",
    "web.service.dc-#.consul, A, NXDOMAIN, 3",
    "q-#.query.consul, A, NXDOMAIN SERVFAIL, 53",
    "#.addr.consul, A, NOERROR, 3",
    "x-#.consul, SOA, NOERROR, 3",
    "x-#.consul, NS, NOERROR, 3",
    "x-#.consul, IXFR, NOTIMP, 3"
  })
  void boundsCallsAndViewsWithManyQueriesInFlight(
      String pattern, String type, String codes, int perSecond) throws IOException {
    Consumer<Message> check = it -> assertThat(codes).contains(Rcode.string(it.getRcode()));
    while (names < 500) { // spends the bursts
      floodInParallel(pattern, Type.value(type), Duration.ofMillis(100), check);
    }
    long startNanos = System.nanoTime();
    double callsBefore = client.metric("client_rpc ");
    long viewsBefore = client.agent.views().size();

    floodInParallel(pattern, Type.value(type), Duration.ofSeconds(2), check);

    double calls = client.metric("client_rpc ") - callsBefore;
    long views = client.agent.views().size() - viewsBefore;
    long limit =
        10 + perSecond * Duration.ofNanos(System.nanoTime() - startNanos).toMillis() / 1000;
    System.out.println(pattern + " " + type + ": " + calls + " calls, " + names + " queries");
    assertThat(calls).isLessThanOrEqualTo((double) limit);
    assertThat(views).isLessThanOrEqualTo(limit);
  }

  @Test
  void namesThatExistDoNotSpendTheBudget() throws IOException {
    String template =
        "{'Name':'all-','Template':{'Type':'name_prefix_match'},'Service':{'Service':'web'}}";
    assertThat(server.answer("POST", "/v1/query?token=" + ROOT, template.replace('\'', '"')))
        .startsWith("200");
    for (int i = 0; i < 30; i++) {
      assertThat(ask("q-" + i + ".query.consul")).isEqualTo("NXDOMAIN");
    }

    floodInParallel(
        "all-#.query.consul",
        Type.A,
        Duration.ofSeconds(1),
        it -> assertThat(it.getRcode()).isEqualTo(Rcode.NOERROR));
  }

  @Test
  void answersAnAddressNameWithItsAddress() {
    assertThat(send("0A000002.addr.consul").getSection(Section.ANSWER))
        .extracting(Record::rdataToString)
        .containsExactly("10.0.0.2");
  }

  @Test
  void followsAServiceThatNeverExisted() {
    assertThat(flood("web-new.service.consul", 15, 1)).containsOnly("NXDOMAIN");

    register("n1", "web-new");
    Await.until(() -> ask("web-new.service.consul").equals("NOERROR"));
  }

  @ParameterizedTest
  @CsvSource({
    "web-#.service.consul",
    "tag-#.web.service.consul",
    "tag-#.web-#.service.dc1.consul",
    "web.service.dc-#.consul",
    "n-#.node.consul",
    "n-0.node.consul",
    "n1.node.dc-#.consul",
    "nonsense-#.consul"
  })
  void answersRandomNamesWithoutCalls(String pattern) {
    assertThat(flood(pattern, 45, 8)).containsOnly("NXDOMAIN");

    assertThat(ask("WEB.service.consul")).isEqualTo("NOERROR");
    assertThat(ask("N1.node.consul")).isEqualTo("NOERROR");
  }

  @Test
  void seesAFirstRegistrationDuringAFlood() {
    flood("web-#.service.consul", 45, 8);
    flood("n-#.node.consul", 45, 8);

    register("New", "Web-New");
    register("n-new", "web-new");
    Await.until(() -> {
      ask("web-" + System.nanoTime() + ".service.consul");
      ask("n-" + System.nanoTime() + ".node.consul");
      return ask("web-new.service.consul").equals("NOERROR")
          && ask("n-new.node.consul").equals("NOERROR");
    });
  }

  @Test
  void aHiddenNameLooksLikeAMissingOne() {
    resolver.setEDNS(0);
    String explanation = send("x.service.consul").getOPT().getOptions().toString();
    for (String kind : new String[] {"service", "node"}) {
      flood("x-#." + kind + ".consul", 45, 8);
      for (String name : new String[] {"secret", "hidden", "missing"}) {
        Message response = send(name + "." + kind + ".consul");
        assertThat(response.getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(response.getOPT().getOptions().toString()).isEqualTo(explanation);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "q-#.query.consul, SERVFAIL, known.query.consul",
    "q.query.consul, NXDOMAIN, known.query.consul",
    "web-#.connect.consul, SERVFAIL, web.service.consul",
    "##.9.10.in-addr.arpa, SERVFAIL, 1.0.0.10.in-addr.arpa"
  })
  void limitsTheCallsForNamesWithoutAList(String pattern, String code, String known) {
    String query = "{\"Name\":\"known\",\"Service\":{\"Service\":\"web\"}}";
    assertThat(server.answer("POST", "/v1/query?token=" + ROOT, query)).startsWith("200");
    assertThat(ask(known)).isEqualTo("NOERROR");

    assertThat(flood(pattern, 130, 55)).isSubsetOf("NXDOMAIN", code);

    assertThat(ask(known)).isEqualTo("NOERROR");
  }
}
