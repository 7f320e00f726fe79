package org.consulkv.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.socket.AgentAddress;
import org.consulkv.testkit.tls.FakeProxy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands behind reverse and forward proxies.
class RequestTest {
  private static final String HTML = "Content-Type: text/html; charset=utf-8";

  private final FakeAgent front = new FakeAgent();
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell =
      CliRunner.of(front).with("CONSUL_HTTP_TOKEN", "secret").with("CONSUL_HTTP_AUTH", "a:b");
  private final String otherHost = "http://" + agent.address().replace("127.0.0.1", "localhost");

  @AfterEach
  void stop() {
    front.close();
    agent.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 302, 307, 308})
  void repeatsAWriteAfterARedirect(int status) {
    front.on("PUT /v1/kv/a", status, "", "Location: http://" + agent.address() + "/v1/kv/a");
    agent.on("PUT /v1/kv/a", 200, "true");
    assertThat(shell.run("kv", "put", "a", "b")).isZero();
    assertThat(agent.requests()).containsExactly("PUT /v1/kv/a b");
    assertThat(agent.lastHead()).contains("X-Consul-Token: secret");
  }

  @Test
  void sendsNoCredentialsToAnotherHost() {
    front.on("GET /v1/catalog/datacenters", 302, "", "Location: " + otherHost + "/dcs");
    agent.on("GET /dcs", 200, "[\"dc1\"]");
    agent.on("GET /dcs", 200, "[]", "X-Consul-Default-Acl-Policy: deny");
    assertThat(shell.run("catalog", "datacenters")).isZero();
    assertThat(agent.lastHead()).doesNotContain("secret", "Authorization");
    assertThat(shell.run("catalog", "datacenters")).isEqualTo(1);
    assertThat(shell.err()).contains("tokens are not sent to another host");
  }

  @Test
  void sendsNoTokenInABodyToAnotherHost() {
    front.on("PUT /v1/agent/token/agent", 307, "", "Location: " + otherHost + "/x");
    assertThat(shell.run("acl", "set-agent-token", "agent", "other")).isEqualTo(1);
    assertThat(shell.err()).contains("refusing to follow the redirect");
    assertThat(agent.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/v1/operator/keyring", "/v1/connect/ca/configuration", "/v1/query", "/v1/new"})
  void sendsNoOtherBodyThanDataToAnotherHost(String path) {
    front.on("PUT " + path, 307, "", "Location: " + otherHost + path);
    Request request = new Client(ClientConfig.of(front.address())).put(path).body(new byte[] {'k'});
    assertThatThrownBy(request::send).hasMessageContaining("refusing to follow the redirect");
    assertThat(agent.requests()).isEmpty();
  }

  @Test
  void repeatsAWriteThatARateLimitHasRefused() {
    front.on("PUT /v1/kv/a", 429, "limited").on("PUT /v1/kv/a", 200, "true");
    assertThat(shell.run("kv", "put", "a", "b")).isZero();
    assertThat(front.requests()).containsExactly("PUT /v1/kv/a b", "PUT /v1/kv/a b");
    assertThat(shell.err()).containsOnlyOnce("status 429");
  }

  @ParameterizedTest
  @ValueSource(strings = {"61", "999999999999999999", "Fri, 31 Dec 2100 23:59:59 GMT"})
  void failsAtOnceIfTheRefusalLastsTooLong(String retryAfter) {
    front.on("PUT /v1/kv/a", 429, "limited", "Retry-After: " + retryAfter);
    assertThat(shell.run("kv", "put", "a", "b")).isEqualTo(1);
    assertThat(front.requests()).hasSize(1);
  }

  @Test
  void takesStatus429OfAHealthRouteAsItsResultUnlessItHasRetryAfter() {
    String path = "/v1/agent/health/service/name/web";
    front.on("GET " + path, 429, "limited", "Retry-After: 1").on("GET " + path, 429, "warning");
    var client = new Client(ClientConfig.of(front.address()));
    client.usage().waitOutRefusals(OutputStream.nullOutputStream());
    assertThat(client.get(path).send().text()).isEqualTo("warning");
    assertThat(front.requests()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "?id=1, /?id=1",
    "?next=/a/b, /?next=/a/b",
    "#part, /",
    "/a b/é?c=%2F#d, /a%20b/%C3%A9?c=%2F"
  })
  void sendsToAnyUrl(String rest, String target) {
    Client.requestsTo("HTTP://me:Pw@" + agent.address() + rest, "POST", true).get().send().close();
    assertThat(agent.requests()).containsExactly("POST " + target);
    assertThat(agent.lastHead()).contains("Authorization: Basic bWU6UHc=");
  }

  @Test
  void aHandlerFollowsARedirectToAnotherHostWithoutItsCredentials() {
    front.on("POST /?id=1", 307, "", "Location: " + otherHost + "?id=2");
    Client.requestsTo("http://me:pw@" + front.address() + "?id=1", "POST", true)
        .get()
        .header("authorization", "Bearer secret")
        .header("X-Consul-Index", "7")
        .body(() -> new ByteArrayInputStream(new byte[] {'1'}), 1)
        .send()
        .close();
    assertThat(agent.requests()).containsExactly("POST /?id=2 1");
    assertThat(agent.lastHead()).contains("X-Consul-Index: 7").doesNotContain("uthorization");
  }

  @Test
  void stopsInALoop() {
    front.on("PUT /v1/agent/reload", 307, "", "Location: reload");
    assertThat(shell.run("reload")).isEqualTo(1);
    assertThat(shell.err()).contains("stopped after 10 redirects");
  }

  @Test
  void neverLeavesHttps() {
    var secure = new Redirect(AgentAddress.parse("https://a", false), "/v1/x");
    assertThat(secure.resolve("//b?c").toString()).isEqualTo("https://b/");
    assertThatThrownBy(() -> secure.resolve("HTTP://a/v1/x")).isInstanceOf(ClientError.class);
  }

  @ParameterizedTest
  @CsvSource({
    "kv put a b, PUT /v1/kv/a",
    "kv delete a, DELETE /v1/kv/a",
    "reload, PUT /v1/agent/reload",
    "leave, PUT /v1/agent/leave",
    "services register -name=a, PUT /v1/agent/service/register",
    "services deregister -id=a, PUT /v1/agent/service/deregister/a"
  })
  void reportsNoSuccessForALoginPage(String command, String request) {
    front.on(request, 200, "<input required=true>", HTML);
    front.on(request, 200, "Please log in, true");
    front.on(request, 302, "", "Location: /login");
    front.on("GET /login", 200, "");
    for (int i = 0; i < 3; i++) {
      assertThat(shell.run(command.split(" ", -1))).isEqualTo(1);
      assertThat(shell.out()).isEmpty();
      assertThat(shell.err()).containsAnyOf("not from an agent", "/login");
    }
  }

  @Test
  void doesNotTakeTheErrorPageOfAProxyForAnEmptyList() {
    front.on("GET /v1/kv/a?keys=&separator=%2F", 404, "<h1>Not Found</h1>", HTML);
    assertThat(shell.run("kv", "get", "-keys", "a")).isEqualTo(1);
    assertThat(shell.err()).contains("not from an agent");
  }

  @Test
  void takesAPrefixAndAPasswordFromTheAddress() {
    agent.on("PUT /consul/v1/kv/a", 200, "true");
    String flag = "-http-addr=http://me:p%40ss@" + agent.address() + "/consul/";
    assertThat(shell.run("kv", "put", flag, "a", "b")).isZero();
    assertThat(agent.lastHead()).contains("Authorization: Basic bWU6cEBzcw==", "Host: 127.0.0.1:");
    assertThat(shell.run("reload", "-http-addr=me:hidden@127.0.0.1:1/c")).isEqualTo(1);
    assertThat(shell.err()).contains("http://127.0.0.1:1/c/v1/").doesNotContain("hidden");
    assertThat(shell.run("reload", "-http-addr=me:hid/den@127.0.0.1:1")).isEqualTo(1);
    assertThat(shell.err()).doesNotContain("hid");
  }

  @Test
  void sendsAPlainRequestThroughASocksProxy() throws IOException {
    agent.on("PUT /v1/kv/a", 200, "true");
    try (var proxy = new FakeProxy()) {
      shell.with("HTTP_PROXY", "socks5://a:b@" + proxy.address());
      String address = agent.address().replace("127.0.0.1", "agent.invalid");
      assertThat(shell.run("kv", "put", "-http-addr=" + address, "a", "b")).isZero();
      assertThat(proxy.heads()).containsExactly("SOCKS agent.invalid");
      assertThat(agent.lastHead()).doesNotContain("Proxy-Authorization");
    }
  }

  @Test
  void usesTheProxyOfTheEnvironment() throws IOException {
    try (var proxy = new FakeProxy()) {
      shell.with("http_proxy", "a:b@" + proxy.address());
      assertThat(shell.run("reload", "-http-addr=agent.invalid:8500")).isZero();
      assertThat(proxy.heads().getFirst())
          .startsWith("PUT http://agent.invalid:8500/v1/agent/reload ")
          .contains("Proxy-Authorization: Basic YTpi");
    }
  }
}
