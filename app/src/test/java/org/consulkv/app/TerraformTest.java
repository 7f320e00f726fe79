package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.app.Integration.Program;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@ProgramTier
class TerraformTest {
  private static final String RESOURCES =
      """
      resource "consul_keys" "one" {
        key {
          path   = "config/greeting"
          value  = "hello"
          delete = true
        }
      }
      resource "consul_key_prefix" "web" {
        path_prefix = "config/web/"
        subkeys     = { port = "80", "db/host" = "db" }
      }
      resource "consul_node" "db" {
        name    = "db1"
        address = "10.0.0.9"
        meta    = { rack = "a" }
      }
      resource "consul_service" "db" {
        name = "db"
        node = consul_node.db.name
        port = 5432
        tags = ["primary"]
        check {
          check_id = "db"
          name     = "db"
          status   = "passing"
          tcp      = "10.0.0.9:5432"
          interval = "5s"
          timeout  = "1s"
        }
      }
      resource "consul_prepared_query" "db" {
        name         = "database"
        service      = consul_service.db.name
        only_passing = true
        failover { nearest_n = 2 }
        dns { ttl = "5s" }
      }
      resource "consul_config_entry" "web" {
        kind        = "service-defaults"
        name        = "web"
        config_json = jsonencode({ Protocol = "http", Expose = {}, MeshGateway = {}, TransparentProxy = {} })
      }
      resource "consul_config_entry_service_intentions" "db" {
        name = "db"
        sources {
          name       = "web"
          action     = "allow"
          type       = "consul"
          precedence = 9
        }
      }
      resource "consul_acl_policy" "web" {
        name  = "web"
        rules = "key_prefix \\"config/web/\\" { policy = \\"read\\" }"
      }
      resource "consul_acl_role" "web" {
        name     = "web"
        policies = [consul_acl_policy.web.id]
        service_identities { service_name = "web" }
        templated_policies {
          template_name = "builtin/node"
          template_variables { name = "web1" }
        }
      }
      resource "consul_acl_token" "web" {
        description = "web"
        roles       = [consul_acl_role.web.name]
      }
      resource "consul_acl_auth_method" "jobs" {
        name          = "jobs"
        type          = "jwt"
        max_token_ttl = "5m"
        config_json   = jsonencode({ JWKSURL = "http://127.0.0.1:1/keys", ClaimMappings = { job = "job" } })
      }
      resource "consul_acl_binding_rule" "jobs" {
        auth_method = consul_acl_auth_method.jobs.name
        bind_type   = "service"
        bind_name   = "$${value.job}"
      }
      data "consul_acl_token_secret_id" "web" { accessor_id = consul_acl_token.web.id }
      data "consul_service_health" "db" { name = consul_service.db.name }
      data "consul_acl_policy" "reader" { name = "builtin/global-read-only" }
      data "consul_datacenters" "all" {}
      output "found" {
        value = "${data.consul_service_health.db.results[0].node[0].address} in ${data.consul_datacenters.all.datacenters[0]}"
      }
      output "token" { value = nonsensitive(data.consul_acl_token_secret_id.web.secret_id) }
      """;

  private final Path directory;
  private final Integration consul;
  private String token = "";

  TerraformTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    consul = new Integration(directory);
  }

  @AfterEach
  void close() throws IOException {
    consul.close();
  }

  @Test
  void keepsTheStateAndLocksItDuringARun() throws Exception {
    useBackend(
        """
        resource "terraform_data" "slow" {
          provisioner "local-exec" { command = "touch started; until [ -e done ]; do sleep 0.2; done" }
        }
        output "greeting" { value = "hello" }
        """);
    Program apply = terraform("apply", "-auto-approve");
    consul.await("the run", () -> Files.exists(directory.resolve("started")), started -> started);

    assertThat(terraform("plan").exitsWith(1))
        .contains("Error acquiring the state lock", "OperationTypeApply");

    consul.write("done", "");
    apply.exitsWith(0);
    assertThat(consul.get("kv/terraform/shop?raw").at("/outputs/greeting/value").asString())
        .isEqualTo("hello");
    assertThat(consul.get("kv/terraform/?recurse").findValues("Session")).isEmpty();
    terraform("plan", "-detailed-exitcode").exitsWith(0);
    terraform("workspace", "new", "staging").exitsWith(0);
    assertThat(terraform("workspace", "list").exitsWith(0)).contains("default", "* staging");
  }

  /// Terraform divides the state only if it recognizes the error for a value that is too large.
  @Test
  void keepsAStateThatIsLargerThanAValue() throws Exception {
    String large = "0123456789".repeat(70_000);
    consul.write("large.txt", large);
    useBackend(
        """
        output "large" {
          value     = file("large.txt")
          sensitive = true
        }
        """);

    terraform("apply", "-auto-approve").exitsWith(0);

    assertThat(consul.get("kv/terraform/shop?raw").path("chunks")).hasSize(2);
    assertThat(terraform("output", "-raw", "large").exitsWith(0)).isEqualTo(large);
  }

  @Test
  void theProviderCreatesRepairsAndDestroysResources() throws Exception {
    token = consul.token("terraform-provider");
    consul.write("main.tf", consul.documented("provider.tf") + RESOURCES);
    terraform("init", "-plugin-dir=" + Programs.directory().resolve("plugins")).exitsWith(0);

    assertThat(terraform("apply", "-auto-approve").exitsWith(0))
        .contains("12 added", "10.0.0.9 in dc1");
    String secret = terraform("output", "-raw", "token").exitsWith(0);
    assertThat(consul.send("GET", consul.agent.port, "/v1/kv/config/web/port?raw", secret, ""))
        .isEqualTo("200 80");
    assertThat(consul.get("query/database/execute").at("/Nodes/0/Service/Port").asInt())
        .isEqualTo(5432);
    // Everything reads back as it was written.
    terraform("plan", "-detailed-exitcode").exitsWith(0);

    // The provider must recognize each answer for something that is missing.
    delete("acl/token/", consul.send("GET", consul.agent.port, "/v1/acl/token/self", secret, ""));
    delete("acl/role/", consul.call("GET", "acl/role/name/web", ""));
    delete("acl/policy/", consul.call("GET", "acl/policy/name/web", ""));
    consul.manage("DELETE", "acl/auth-method/jobs", "");
    consul.manage("DELETE", "query/" + consul.get("query").at("/0/ID").asString(), "");
    consul.manage("DELETE", "config/service-defaults/web", "");
    consul.manage("DELETE", "config/service-intentions/db", "");
    consul.manage("PUT", "catalog/deregister", "{'Node':'db1'}");
    consul.manage("PUT", "kv/config/web/port", "81");
    assertThat(terraform("apply", "-auto-approve").exitsWith(0)).contains("10 added, 1 changed");

    assertThat(terraform("destroy", "-auto-approve").exitsWith(0)).contains("12 destroyed");
    assertThat(consul.call("GET", "kv/config/?keys", "")).startsWith("404");
    assertThat(consul.get("catalog/service/db")).isEmpty();
    assertThat(consul.get("acl/roles")).isEmpty();
  }

  private void delete(String path, String answer) {
    JsonNode found = Integration.json(answer.substring("200".length()));
    consul.manage(
        "DELETE", path + found.path(found.has("ID") ? "ID" : "AccessorID").asString(), "");
  }

  private void useBackend(String resources) throws IOException, InterruptedException {
    token = consul.token("terraform-state");
    consul.write("main.tf", consul.documented("backend.tf") + resources);
    terraform("init").exitsWith(0);
  }

  private Program terraform(String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("env", "TF_CLI_ARGS=-no-color", Programs.executable("terraform")));
    command.addAll(List.of(arguments));
    return consul.start(token, command.toArray(String[]::new));
  }
}
