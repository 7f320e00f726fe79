package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.command.Terminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The files of `consul secure init`. `release/packages/check` starts a cluster with them.
class SecureInitTest {
  private static final String SERVERS = "-server=10.0.0.1 -server=10.0.0.2 -server=10.0.0.3";

  @TempDir private Path folder = Path.of("");

  @Test
  void writesOnlySecretsWithoutOptions() {
    assertThat(run("secure init " + folder)).startsWith("0 ").doesNotContain("Warning");
    assertThat(folder.toFile().list())
        .containsOnly("join-server.json", "join-client.json", "management.token", "ca.pem");
  }

  @Test
  void keepsTheApiOffTheNetworkWithoutALoadBalancer() {
    assertThat(init(SERVERS)).startsWith("0 ").doesNotContain("Warning", "haproxy", "cli.env");
    assertThat(folder.resolve("server.hcl")).content().doesNotContain("agentless", "https");
    assertValid();
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.,consul.example.com,secure_dns_san,10.0.0.3:8504,https://consul.example.com:8501",
    "10.0.0.,10.0.0.10,secure_ip_san,10.0.0.3:8504,https://10.0.0.10:8501",
    "fd00::,fd00::10,secure_ip_san,[fd00::3]:8504,https://[fd00::10]:8501"
  })
  void writesTheFilesForALoadBalancer(
      String network, String balancer, String key, String backend, String url) {
    assertThat(init(SERVERS.replace("10.0.0.", network) + " -load-balancer=" + balancer))
        .startsWith("0 ");
    assertThat(folder.resolve("server.hcl"))
        .content()
        .contains("bootstrap_expect = 3", "agentless", key + " = [\"" + balancer + "\"]");
    assertThat(folder.resolve("server.hcl")).content().contains("balancers = [\"" + balancer);
    assertThat(folder.resolve("haproxy.cfg")).content().endsWith(" " + backend + "\n");
    assertThat(folder.resolve("cli.env")).content().contains(url, folder + "/management.token");
    assertValid();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -server=10.0.0.1,10.0.0.2 | Repeat -server
          -server=server-1 | IP address
          -server=10.0.1 | IP address
          -server=10.0.0.1:8300 | without a port
          -server=127.0.0.1 | other machines
          -server=127.0.0.11 | loopback addresses are refused
          -server=0.0.0.0 | other machines
          -server=10.0.0.1 -server=10.0.0.1 | twice
          -load-balancer=consul.example.com | needs a -server
          -server=10.0.0.1 -load-balancer=https://consul.example.com | without a scheme
          -server=10.0.0.1 -load-balancer=consul.example.com:8501 | or a port
          -server=10.0.0.1 -load-balancer=10.0.0.300 | Invalid -load-balancer
          -server=10.0.0.1 -load-balancer=10.0.0.1 | both listen
          -server=10.0.0.1 -load-balancer-source=10.0.0.10 | needs -load-balancer
          -server=10.0.0.1 -load-balancer=lb -load-balancer-source=10.0.0.0/33 | Give an IP address
          -server=10.0.0.1 -load-balancer=lb -load-balancer-source=0.0.0.0/0 | only balancers
          -server=fd00::1 -load-balancer=10.0.0.10 | -load-balancer-source
          -server=10.0.0.1 -datacenter=eu.west | -datacenter can only contain
          """)
  void refusesAddressesThatCannotWorkAndWritesNothing(String options, String message) {
    assertThat(init(options)).startsWith("1 ").contains(message);
    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({
    "-server=10.0.0.1 -server=10.0.0.2,fewer than three",
    SERVERS + " -server=10.0.0.4,no more failures than 3"
  })
  void warnsAboutAPoorNumberOfServers(String options, String warning) {
    assertThat(init(options)).startsWith("0 ").contains(warning);
  }

  @Test
  void admitsTheAddressesFromWhichTheBalancerConnects() {
    assertThat(init(SERVERS + " -load-balancer=192.0.2.1 -load-balancer-source=10.0.0.16/28"))
        .startsWith("0 ");
    assertThat(folder.resolve("server.hcl")).content().contains("balancers = [\"10.0.0.16/28\"]");
    assertThat(folder.resolve("haproxy.cfg")).content().doesNotContain("source ");
    assertValid();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          proxy_protocol { port = 8504 } | list your load balancers
          proxy_protocol { balancers = ["lb"] } | needs proxy_protocol.port
          proxy_protocol { port = 8504, balancers = ["10.0.0.300"] } | is not an IP address
          proxy_protocol { port = 8504, balancers = ["lb:8501"] } | is not an IP address
          proxy_protocol { port = 8501, balancers = ["lb"] } | cannot both use port 8501
          proxy_protocol { port = 8504, balancers = ["lb"] } ports { https = -1 } | set ports.https
          """)
  void validateRefusesAPortForBalancersThatCannotWork(String setting, String message)
      throws IOException {
    assertThat(validateWith(setting)).startsWith("1 ").contains(message);
  }

  @Test
  void writesNothingIfAConfigurationExists() throws IOException {
    Files.writeString(folder.resolve("client.hcl"), "mine");
    assertThat(init(SERVERS)).startsWith("1 ").contains("client.hcl already exists");
    assertThat(folder.toFile().list()).containsOnly("client.hcl");
  }

  @Test
  void namesTheDatacenterInConfigurationsAndJoinFiles() {
    assertThat(init(SERVERS + " -load-balancer=10.0.0.10 -datacenter=East")).startsWith("0 ");
    for (String name :
        List.of("server.hcl", "client.hcl", "join-server.json", "join-client.json", "cli.env")) {
      assertThat(folder.resolve(name)).content().containsPattern("datacenter.{1,5}east");
    }
    assertValid();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          snapshot_agent { local_storage { path = "@/server.hcl/a" } } | local_storage.path
          snapshot_agent { local_storage { path = "/proc/backups" } } | local_storage.path
          data_dir = "@/server.hcl/data" | data_dir
          log_file = "@/server.hcl/consul.log" | log_file
          pid_file = "@" | pid_file
          audit { enabled = true, sink "a" { path = "@/server.hcl/a.json" } } | audit.sink
          """)
  void validateRefusesAPathThatCannotBeWritten(String setting, String key) throws IOException {
    assertThat(validateWith(setting)).startsWith("1 ").contains(key, "cannot be written");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pid_file = "@/missing/pid" | pid_file
          addresses { http = "unix://@/missing/socket" } | addresses.http
          """)
  void validateRefusesAMissingDirectoryOnlyWhereAnAgentHasRun(String setting, String key)
      throws IOException {
    String settings = "data_dir = \"@/data\" " + setting;
    assertThat(validateWith(settings)).startsWith("0 ").contains(key, "may not be writable");
    Files.createDirectories(folder.resolve("data/serf"));
    assertThat(validateWith(settings)).startsWith("1 ").contains(key, "cannot be written");
  }

  @Test
  void validateAcceptsDirectoriesThatTheAgentCreatesAndCreatesNone() throws IOException {
    assertThat(
            validateWith(
                """
                data_dir = "@/new/data" pid_file = "@/new/data/pid" log_file = "@/new/log/"
                snapshot_agent { local_storage { path = "@/new/backups" } }
                """))
        .startsWith("0 ")
        .doesNotContain("written");
    assertThat(folder.resolve("new")).doesNotExist();
  }

  private String validateWith(String settings) throws IOException {
    init(SERVERS);
    Path file = folder.resolve("more.hcl");
    Files.writeString(file, settings.replace("@", folder.toString()));
    return run("validate " + folder.resolve("server.hcl") + " " + file);
  }

  private void assertValid() {
    for (String name : List.of("server.hcl", "client.hcl")) {
      assertThat(run("validate " + folder.resolve(name))).startsWith("0 ");
    }
  }

  private String init(String options) {
    return run("secure init " + options + " " + folder);
  }

  /// Returns the exit status and both outputs.
  private static String run(String line) {
    var output = new ByteArrayOutputStream();
    var terminal = new Terminal(Map.of(), InputStream.nullInputStream(), output, output);
    return Main.cli().run(List.of(line.split(" ", -1)), terminal) + " " + output.toString(UTF_8);
  }
}
