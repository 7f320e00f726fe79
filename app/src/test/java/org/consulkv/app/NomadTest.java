package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.testkit.docs.IntegrationsGuide;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@ProgramTier
class NomadTest {
  private static final String JOB =
      """
      job "shop" {
        constraint {
          attribute = "${attr.consul.version}"
          operator  = "semver"
          value     = ">= 1.17.0"
        }
        group "shop" {
          network {
            port "http" { static = PORT }
          }
          service {
            name = "web"
            port = "http"
            tags = ["v1"]
            meta { team = "shop" }
            tagged_addresses { public = "192.0.2.1" }
            weights { passing = 5 }
            check {
              type     = "http"
              path     = "/page"
              interval = "1s"
              timeout  = "5s"
              notes    = "the page"
              header { Accept = ["text/plain"] }
              success_before_passing   = 2
              failures_before_warning  = 2
              failures_before_critical = 3
            }
            check {
              type     = "tcp"
              interval = "1s"
              timeout  = "5s"
            }
          }
          task "server" {
            driver = "raw_exec"
            consul {}
            config {
              command = "python3"
              args    = ["-m", "http.server", "-b", "127.0.0.1", "-d", "local", "PORT"]
            }
            service {
              name = "worker"
              check {
                type     = "script"
                command  = "/bin/echo"
                args     = ["working"]
                interval = "2s"
                timeout  = "5s"
              }
            }
            template {
              destination = "local/page"
              change_mode = "noop"
              data        = <<-END
                {{ key "config/greeting" }}{{ range service "db" }} {{ .Address }}{{ end }}
              END
              wait {
                min = "100ms"
                max = "1s"
              }
            }
          }
        }
      }
      """;

  private final Path directory;
  private final Integration consul;
  private final int serverPort = FreePort.next();
  private final int taskPort = FreePort.next();

  NomadTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    consul = new Integration(directory);
  }

  @AfterEach
  void close() throws IOException {
    consul.close();
  }

  @Test
  void runsAJobWithServicesChecksAndATemplateUnderItsWorkloadIdentities() throws Exception {
    startServerAndClient();
    setUpWorkloadIdentity();
    consul.manage("PUT", "kv/config/greeting", "hello");
    consul.manage("PUT", "kv/private", "secret");

    Path job = consul.write("shop.nomad.hcl", JOB.replace("PORT", Integer.toString(taskPort)));
    nomad("", "job", "run", "-detach", "-address=http://127.0.0.1:" + serverPort, job.toString());

    awaitPage("hello");
    JsonNode web = awaitHealthy("web").get(0);
    assertThat(web.at("/Service/Port").asInt()).isEqualTo(taskPort);
    assertThat(web.at("/Service/Meta/team").asString()).isEqualTo("shop");
    assertThat(web.at("/Service/TaggedAddresses/public/Address").asString()).isEqualTo("192.0.2.1");
    assertThat(web.at("/Service/Weights/Passing").asInt()).isEqualTo(5);
    assertThat(web.findValuesAsString("Type")).contains("http", "tcp");
    assertThat(awaitHealthy("worker").findValuesAsString("Output")).contains("working\n");
    consul.manage("PUT", "kv/config/greeting", "welcome");
    consul.manage(
        "PUT", "catalog/register", "{'Node':'n','Address':'10.0.0.9','Service':{'Service':'db'}}");
    awaitPage("welcome 10.0.0.9");

    JsonNode tokens = workloadTokens();
    assertThat(tokens.findValuesAsString("ServiceName")).containsExactlyInAnyOrder("web", "worker");
    assertThat(tokens).hasSize(3);
    for (String accessor : tokens.findValuesAsString("AccessorID")) {
      String secret = consul.get("acl/token/" + accessor).path("SecretID").asString();
      assertThat(consul.send("GET", consul.agent.port, "/v1/kv/private", secret, ""))
          .startsWith("403");
    }

    assertThat(consul.send("DELETE", serverPort, "/v1/job/shop", "", "")).startsWith("200");
    consul.await(
        "the end of the services",
        () -> consul.get("catalog/services"),
        it -> !it.has("web") && !it.has("worker"));
    consul.await("the end of the tokens", this::workloadTokens, JsonNode::isEmpty);
    assertThat(consul.output())
        .doesNotContain("Permission denied")
        .doesNotContain("unable to fingerprint consul");
  }

  /// The client has no address of the server, so it must find it in the catalog.
  private void startServerAndClient() throws IOException {
    String token = consul.token("nomad");
    startAgent("server", token, serverPort, "server { enabled = true  bootstrap_expect = 1 }");
    awaitHealthy("nomad");
    startAgent(
        "client",
        token,
        FreePort.next(),
        """
        client {
          enabled = true
          network_interface = "lo"
          preferred_address_family = "ipv4"
          cpu_total_compute = 1000
          options {
            "driver.allowlist" = "raw_exec"
            "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
          }
        }
        plugin "raw_exec" { config { enabled = true } }
        """);
    awaitHealthy("nomad-client");
    consul.await(
        "the client to join",
        () -> consul.send("GET", serverPort, "/v1/nodes", "", ""),
        it -> it.contains("\"Status\":\"ready\""));
  }

  private void startAgent(String name, String token, int port, String role) throws IOException {
    String settings =
        """
        name = "%s"
        data_dir = "%s"
        disable_update_check = true
        bind_addr = "127.0.0.1"
        advertise { http = "127.0.0.1"  rpc = "127.0.0.1"  serf = "127.0.0.1" }
        ports { http = %d  rpc = %d  serf = %d }
        """
            .formatted(name, directory.resolve(name), port, FreePort.next(), FreePort.next());
    Path file = consul.write(name + ".hcl", consul.documented("nomad.hcl") + settings + role);
    // The directories that Nomad mounts for tasks disappear with the namespace.
    consul.start(
        token, "unshare", "--mount", Programs.executable("nomad"), "agent", "-config=" + file);
  }

  private void setUpWorkloadIdentity() throws IOException, InterruptedException {
    String keys = "http://127.0.0.1:" + serverPort + "/.well-known/jwks.json";
    nomad(Integration.MANAGEMENT, "setup", "consul", "-y", "-jwks-url=" + keys);
    Path rules = consul.write("tasks.hcl", IntegrationsGuide.policy("nomad-tasks"));
    consul.consul("acl", "policy", "update", "-name=policy-nomad-tasks", "-rules=@" + rules);
  }

  private void nomad(String token, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(Programs.executable("nomad")));
    command.addAll(List.of(arguments));
    consul.start(token, command.toArray(String[]::new)).exitsWith(0);
  }

  private JsonNode workloadTokens() {
    return consul.get("acl/tokens?authmethod=nomad-workloads");
  }

  @CanIgnoreReturnValue
  private JsonNode awaitHealthy(String service) {
    return consul.await(
        "a healthy instance of " + service,
        () -> consul.get("health/service/" + service + "?passing"),
        it -> !it.isEmpty());
  }

  private void awaitPage(String text) {
    consul.await(
        "the page " + text,
        () -> consul.send("GET", taskPort, "/page", "", ""),
        ("200 " + text)::equals);
  }
}
