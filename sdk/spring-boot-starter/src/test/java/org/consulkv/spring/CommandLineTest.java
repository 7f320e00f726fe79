package org.consulkv.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.spring.application.ImportingApplications;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/// Writes the keys of an application with the real command line.
@ProcessTier
class CommandLineTest extends ImportingApplications {
  @Test
  void readsWhatSyncExpands() throws Exception {
    Path files = Files.createDirectory(directory.resolve("files"));
    Files.writeString(
        files.resolve("shop.yml"), "hosts: [a, b, c]\n---\nspring.profiles: prod\nhosts: [x]\n");
    assertThat(run("sync", "-expand", files.toString(), "config/")).startsWith("exit 0");
    try (var shop = start("spring.profiles.active=prod")) {
      assertThat(
              Binder.get(shop.getEnvironment()).bind("hosts", Bindable.listOf(String.class)).get())
          .containsExactly("x");
    }
  }

  @Test
  void aGuardWithdrawsARefusedValueAndKeepsAGoodOne() throws Exception {
    String key = "config/application/cart/max-items";
    try (var shop = start("consul-kv.registration.port=1")) {
      Await.until(() -> !consul.client().services().healthy("shop").isEmpty());

      assertThat(run("put", "-guard=shop", "-bake=1m", key, "many"))
          .startsWith("exit 1")
          .contains("has refused the change: cannot bind cart.max-items");
      assertThat(kv.get(key)).isEmpty();

      assertThat(run("put", "-guard=shop", "-bake=1s", key, "5")).startsWith("exit 0");
      assertReady(shop, 5);
    }
  }

  @Test
  void theIndexOfARefusalDoesNotOutliveARestore() throws Exception {
    String key = "config/application/cart/max-items";
    String snapshot = directory.resolve("snapshot").toString();
    kv.put(key, "3");
    try (var shop = start("consul-kv.registration.port=1")) {
      Await.until(() -> !consul.client().services().healthy("shop").isEmpty());
      assertThat(command("snapshot", "save", snapshot)).startsWith("exit 0");
      kv.put(key, "many");
      Await.until(() -> published().contains("Refused"));
      assertThat(published()).contains("\"Cluster\":").doesNotContain("\"Index\":0");

      assertThat(command("snapshot", "restore", snapshot)).startsWith("exit 0");
      assertThat(run("put", "-flags=1", key, "3")).startsWith("exit 0");

      Await.until(() -> published().contains("\"Refused\":{\"Index\":0,"));
      assertThat(run("put", "-guard=shop", "-bake=1s", key, "5")).startsWith("exit 0");
      assertReady(shop, 5);
    }
  }

  private String published() {
    return consul.client().request("GET", "/v1/health/checks/shop", "").replace("\\", "");
  }

  /// Returns the exit status and the output of a subcommand of `consul kv`.
  private String run(String... arguments) throws IOException, InterruptedException {
    return command("kv", arguments);
  }

  private String command(String name, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("../../consul", name));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("CONSUL_HTTP_ADDR", consul.address().toString());
    builder.environment().put("CONSUL_HTTP_TOKEN", "root");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return "exit " + process.waitFor() + "\n" + output;
  }
}
