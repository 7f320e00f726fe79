package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.consulkv.http.listener.RawClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each request is its method, optionally its version, and its headers, separated by `|`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrowserGuardTest {
  private static final String PROXIED =
      "User-Agent: Mozilla/5.0|Accept-Encoding: gzip, deflate|Accept-Language: en";
  private static final String BROWSER = "Connection: keep-alive|" + PROXIED;
  private static final String FOREIGN_POST =
      "POST|Host: localhost:PORT|Origin: https://app.example|Sec-Fetch-Site: cross-site";

  private final RunningApi api = new RunningApi();

  @AfterAll
  void close() {
    api.close();
  }

  private static RawClient.Answer send(RunningApi to, String request) throws IOException {
    int port = ((InetSocketAddress) to.http.addresses().getFirst()).getPort();
    String[] parts = request.replace("PORT", String.valueOf(port)).split("\\|", 2);
    String[] line = parts[0].split(" ", -1);
    String path =
        line[0].equals("POST")
            ? "/v1/query"
            : line[0].equals("PUT") ? "/v1/kv/k" : "/v1/catalog/nodes";
    String body =
        line[0].equals("GET")
            ? ""
            : "{\"Name\":\"q" + to.index() + "\",\"Service\":{\"Service\":\"web\"}}";
    String head =
        "%s %s HTTP/%s\r\n%s\r\nContent-Type: text/plain\r\nContent-Length: %d\r\n\r\n"
            .formatted(
                line[0],
                path,
                line.length > 1 ? line[1] : "1.1",
                parts[1].replace("|", "\r\n"),
                body.length());
    try (RawClient client = to.client()) {
      return client.send(head + body).answer();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        FOREIGN_POST,
        "POST|Host: 10.0.0.1:PORT|Origin: http://evil.example",
        "POST|Host: 10.0.0.1:PORT|Origin: null",
        "POST|Host: localhost:PORT|Origin: http://localhost:1",
        "POST|Host: localhost:PORT|Origin: http://localhost:1|Sec-Fetch-Site: same-site",
        "POST|Host: localhost:PORT|Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate",
        "POST 1.0|Host: consul.example|Origin: http://evil.example|X-Forwarded-For: 10.0.0.9",
        "PUT|Host: localhost:PORT|Origin: http://evil.example",
        "GET|Host: localhost:PORT|Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: no-cors"
      })
  void refusesPagesOfOtherOrigins(String request) throws IOException {
    long before = api.index();
    RawClient.Answer answer = send(api, request);
    assertThat(answer.status()).isEqualTo(403);
    assertThat(answer.text()).contains("http_config.allowed_origins");
    assertThat(api.index()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET|Host: evil.example:PORT|" + BROWSER,
        "GET|Host: evil.example:1|" + BROWSER,
        "GET|Host: localhost.evil.example:PORT|" + BROWSER,
        "GET|Host: 127.0.0.1.evil.example:PORT|" + BROWSER,
        "GET|Host: evilconsul:PORT|" + BROWSER,
        "PUT|Host: evil.example:PORT|Origin: http://evil.example:PORT",
        // Headers that a script can set.
        "GET|Host: evil.example:PORT|X-Forwarded-For: 10.0.0.9|X-Forwarded-Host: localhost|"
            + BROWSER,
        "GET|Host: evil.example:PORT|User-Agent: Mozilla/5.0 PowerShell/7|Accept-Language: en",
        "GET|Host: evil.example:PORT|Connection: keep-alive|user-agent: node|accept-language: *",
        "GET|Host: evil.example:1|Forwarded: for=a|" + BROWSER,
        "GET|Host: evil.example:PORT|Connection: keep-alive|User-Agent: curl/8|Accept-Language:"
      })
  void refusesNamesThatAnAttackerCanRebind(String request) throws IOException {
    RawClient.Answer answer = send(api, request);
    assertThat(answer.status()).isEqualTo(403);
    assertThat(answer.text()).contains("http_config.allowed_hosts");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // Programs, with any name.
        "POST|Host: from.etc.hosts:PORT|User-Agent: curl/8",
        "GET|Host: a.example:PORT|Connection: keep-alive|Accept-Encoding: gzip|User-Agent: python",
        "GET|Host: a.example:PORT|Connection: keep-alive|Accept-Language: *|Sec-Fetch-Mode: cors",
        // The `fetch` of Node.js 26, and that of Deno.
        "GET|host: a.example:PORT|connection: keep-alive|accept-language: *|user-agent: node",
        "PUT|host: a.example:PORT|connection: keep-alive|accept-language: de|user-agent: node",
        "GET|accept-language: *|user-agent: Deno/2.5.0|host: a.example:PORT",
        "GET|Host: a.example:PORT|User-Agent: Mozilla/5.0 (Windows NT) WindowsPowerShell/5.1",
        // The web interface, and links to the agent.
        "POST|Host: localhost:PORT|Origin: http://localhost:PORT|Sec-Fetch-Site: same-origin",
        "POST|Host: 10.0.0.1:PORT|Origin: http://10.0.0.1:PORT|" + BROWSER,
        "GET|Host: [::1]:PORT|" + BROWSER,
        "GET|Host: consul.service.CONSUL.:PORT|" + BROWSER,
        "GET|Host: node1:PORT|" + BROWSER,
        "GET|Host: localhost:PORT|Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate",
        // Proxies that pass the host: nginx, HAProxy, Traefik, Apache.
        "POST 1.0|Host: a.example|Origin: http://a.example:8080|" + PROXIED,
        "POST|Host: a.example|Origin: http://a.example|" + PROXIED,
        "GET|Host: a.example:PORT|X-Forwarded-For: 10.0.0.9|" + PROXIED,
        "GET|Host: a.example|X-Forwarded-For: 10.0.0.9|Connection: Keep-Alive|" + PROXIED,
        // Proxies that replace it.
        "POST 1.0|Host: 127.0.0.1:PORT|Origin: https://a.example|Sec-Fetch-Site: same-origin",
        "POST|Host: 127.0.0.1:PORT|Origin: http://a.example|X-Forwarded-Host: a.example",
        "POST 1.0|Host: upstream|Origin: http://a.example|X-Requested-With: consul-kv",
        "PUT 1.0|Host: upstream|Origin: http://a.example|" + PROXIED
      })
  void servesOrdinaryClients(String request) throws IOException {
    assertThat(send(api, request).status()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "allowed_origins = [\"https://app.example\"]",
        "allowed_origins = [\"*\"]",
        "response_headers { access-control-allow-origin = \"https://app.example\" }",
        "response_headers { Access-Control-Allow-Origin = \"*\" }"
      })
  void servesConfiguredOrigins(String setting) throws IOException {
    try (var configured = new RunningApi("http_config { " + setting + " }")) {
      assertThat(send(configured, FOREIGN_POST).status()).isEqualTo(200);
      assertThat(send(configured, FOREIGN_POST.replace("app.", "evil.")).status())
          .isEqualTo(setting.contains("*") ? 200 : 403);
    }
  }

  @Test
  void servesConfiguredHosts() throws IOException {
    try (var configured =
        new RunningApi("http_config { allowed_hosts = [\"A.example\", \"*.corp\"] }")) {
      assertThat(send(configured, "GET|Host: a.example:PORT|" + BROWSER).status()).isEqualTo(200);
      assertThat(send(configured, "GET|Host: b.corp:PORT|" + BROWSER).status()).isEqualTo(200);
      assertThat(send(configured, "GET|Host: b.example:PORT|" + BROWSER).status()).isEqualTo(403);
    }
  }
}
