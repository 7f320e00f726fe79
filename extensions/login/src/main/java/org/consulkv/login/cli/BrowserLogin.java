package org.consulkv.login.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.process.ChildProcesses;
import org.consulkv.base.text.FormEncoding;
import org.consulkv.cli.acl.AclCommand;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.net.HostPort;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonObject;

/// `consul login -type=oidc`: opens the provider's page in a browser, and receives the redirect on
/// a local port (RFC 8252, section 7.3).
///
/// Threading: the command's thread; the listener's threads only complete the future.
final class BrowserLogin {
  private static final String PATH = "/oidc/callback";

  /// Servers discard a pending login after this time.
  private static final int TIMEOUT_MINUTES = 10;

  private final Client client;
  private final Terminal terminal;
  private final String method;
  private final String clientNonce = UUID.randomUUID().toString();
  private final CompletableFuture<Map<String, String>> redirect = new CompletableFuture<>();

  BrowserLogin(Client client, Terminal terminal, String method) {
    this.client = client;
    this.terminal = terminal;
    this.method = method;
  }

  /// Returns the new token.
  ///
  /// @throws ClientError if the login fails
  JsonObject run(String address, JsonObject meta) {
    JsonObject begin = request().put("RedirectURI", "http://" + address + PATH).put("Meta", meta);
    String url = AclCommand.send(client.post("/v1/acl/oidc/auth-url"), begin).text("AuthURL");
    String state = stateOf(url);
    HttpServer listener = listen(address, state);
    try {
      terminal.error(
          "Complete the login in your browser. If it does not open, visit:\n\n    " + url + "\n");
      openBrowser(url);
      return AclCommand.send(
          client.post("/v1/acl/oidc/callback"),
          request().put("State", state).put("Code", awaitCode()));
    } finally {
      listener.stop(0);
    }
  }

  private JsonObject request() {
    return new JsonObject().put("AuthMethod", method).put("ClientNonce", clientNonce);
  }

  /// Also checks the URL, because it becomes the argument of a program.
  private static String stateOf(String url) {
    if (!url.matches("https?://\\p{Graph}+")) {
      throw new ClientError("the agent returned no http or https URL");
    }
    try {
      return FormEncoding.decode(url.substring(url.indexOf('?') + 1)).getOrDefault("state", "");
    } catch (IllegalArgumentException e) {
      throw new ClientError("the agent returned a malformed URL: " + url);
    }
  }

  private HttpServer listen(String address, String state) {
    try {
      HostPort local = HostPort.parse(address);
      HttpServer listener = HttpServer.create(new InetSocketAddress(local.host(), local.port()), 0);
      listener.createContext(PATH, exchange -> receive(exchange, state));
      listener.setExecutor(Thread::startVirtualThread);
      listener.start();
      return listener;
    } catch (IOException | IllegalArgumentException e) {
      throw new ClientError(
          "cannot listen on -oidc-callback-listen-addr " + address + ": " + e.getMessage());
    }
  }

  /// Any web page can send requests here, so those with another state do not end the login.
  private void receive(HttpExchange exchange, String state) throws IOException {
    String query = exchange.getRequestURI().getRawQuery();
    Map<String, String> parameters = FormEncoding.decode(query == null ? "" : query);
    boolean expected = state.equals(parameters.get("state"));
    String text =
        expected
            ? "You can close this page. The terminal shows the result of the login.\n"
            : "This request belongs to another login.\n";
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(expected ? 200 : 400, text.length());
      exchange.getResponseBody().write(text.getBytes(UTF_8));
    } finally {
      if (expected) {
        redirect.complete(parameters);
      }
    }
  }

  private void openBrowser(String url) {
    String browser = terminal.environment("BROWSER");
    if (browser.isEmpty()) {
      browser = System.getProperty("os.name", "").startsWith("Mac") ? "open" : "xdg-open";
    }
    try {
      ChildProcesses.builder(List.of(browser, url))
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      terminal.error("Cannot open a browser: " + e.getMessage());
    }
  }

  private String awaitCode() {
    Map<String, String> parameters =
        redirect.completeOnTimeout(Map.of(), TIMEOUT_MINUTES, TimeUnit.MINUTES).join();
    if (parameters.isEmpty()) {
      throw new ClientError(
          "timed out after " + TIMEOUT_MINUTES + " minutes waiting for the browser");
    }
    String code = parameters.get("code");
    if (code == null) {
      String reason =
          parameters.getOrDefault("error_description", parameters.getOrDefault("error", "no code"));
      throw new ClientError("the provider refused the login: " + reason.replaceAll("\\p{Cc}", " "));
    }
    return code;
  }
}
