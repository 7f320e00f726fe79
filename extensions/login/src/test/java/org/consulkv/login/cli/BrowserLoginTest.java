package org.consulkv.login.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class BrowserLoginTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent).with("BROWSER", "true");
  private final String address = "127.0.0.1:" + FreePort.next();

  @TempDir Path folder;

  @AfterEach
  void close() {
    agent.close();
  }

  private CompletableFuture<Integer> login(String authUrl) {
    agent.on("POST /v1/acl/oidc/auth-url", 200, "{\"AuthURL\":\"" + authUrl + "\"}");
    agent.on("POST /v1/acl/oidc/callback", 200, "{\"SecretID\":\"new-secret\"}");
    return CompletableFuture.supplyAsync(
        () ->
            shell.run(
                "login",
                "-type=oidc",
                "-method=sso",
                "-oidc-callback-listen-addr=" + address,
                "-token-sink-file=" + folder.resolve("token")),
        Thread::startVirtualThread);
  }

  private int redirect(String query) {
    Await.until(() -> shell.err().contains("https://idp/"));
    try (Response page =
        new Client(ClientConfig.of(address))
            .toOtherServer()
            .request("GET", "/oidc/callback?" + query)
            .send()) {
      return page.status();
    }
  }

  @Test
  void redeemsOnlyTheCodeThatArrivesWithItsState() {
    CompletableFuture<Integer> exit = login("https://idp/?state=s1");
    assertThat(redirect("state=other&code=forged")).isEqualTo(400);
    assertThat(redirect("state=s1&code=c%2F1")).isEqualTo(200);
    assertThat(exit.join()).isZero();
    assertThat(agent.requests().getFirst()).contains("http://" + address + "/oidc/callback");
    assertThat(agent.requests().getLast()).contains("\"State\":\"s1\",\"Code\":\"c/1\"");
    assertThat(folder.resolve("token")).hasContent("new-secret");
    assertThat(shell.out() + shell.err()).doesNotContain("new-secret");
  }

  @Test
  void reportsTheErrorOfTheProvider() {
    CompletableFuture<Integer> exit = login("https://idp/?state=s1");
    redirect("state=s1&error=access_denied");
    assertThat(exit.join()).isOne();
    assertThat(shell.err()).contains("the provider refused the login: access_denied");
  }

  @Test
  void opensOnlyWebPages() {
    assertThat(login("file:///etc/passwd?state=s1").join()).isOne();
    assertThat(shell.err()).contains("no http or https URL");
  }
}
