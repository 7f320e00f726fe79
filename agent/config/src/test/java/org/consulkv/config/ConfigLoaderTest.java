package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.config.ConfigInput.FlagValue;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.config.cluster.JoinConfig;
import org.consulkv.config.cluster.PortConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigLoaderTest {
  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // set before each test
  private ConfigFiles files;

  @BeforeEach
  void writeFiles() {
    files = new ConfigFiles(folder);
  }

  @Test
  void readsTheFilesOfADirectoryInLexicalOrder() {
    files.write("conf/b.hcl", "datacenter = \"b\" ports { http = 2 https = 3 }");
    files.write("conf/a.json", "{\"datacenter\": \"a\", \"ports\": {\"http\": 1, \"dns\": 4}}");
    files.write("conf/c.txt", "not read");
    files.write("conf/sub/d.hcl", "datacenter = \"d\"");
    AgentConfig config = check(folder.resolve("conf"));
    assertThat(config.node().datacenter()).isEqualTo("b");
    assertThat(config.ports()).isEqualTo(new PortConfig(4, 2, 3, -1, -1, 8301, 8302, 8300));
  }

  @Test
  void appendsListsAndMergesMaps() {
    Path a =
        files.write(
            "a.hcl",
            "http_config { block_endpoints = [\"/a\"] response_headers { x = \"1\" y = \"1\" } }");
    Path b =
        files.write(
            "b.hcl", "http_config { block_endpoints = [\"/b\"] response_headers { y = \"2\" } }");
    HttpConfig http = check(a, b).http();
    assertThat(http.blockEndpoints()).containsExactly("/a", "/b");
    assertThat(http.responseHeaders()).isEqualTo(Map.of("x", "1", "y", "2"));
  }

  @Test
  void letsFlagsOverrideFragmentsAndFragmentsOverrideFiles() {
    Path a = files.write("a.hcl", "datacenter = \"a\" ports { http = 1 } domain = \"a\"");
    ConfigInput input =
        ConfigFlags.input(
            List.of(
                new FlagValue("datacenter", "c"),
                new FlagValue("config-file", a.toString()),
                new FlagValue("hcl", "datacenter = \"b\" ports { http = 2 }"),
                new FlagValue("data-dir", "/tmp/consul-kv-no-such"),
                new FlagValue("node-meta", "k:v:w"),
                new FlagValue("node-meta", "l:m"),
                new FlagValue("server", "false")));
    AgentConfig config = ConfigLoader.check(input).config();
    assertThat(config.node().datacenter()).isEqualTo("c");
    assertThat(config.node().domain()).isEqualTo("a.");
    assertThat(config.ports().http()).isEqualTo(2);
    assertThat(config.node().meta()).isEqualTo(Map.of("k", "v:w", "l", "m"));
  }

  @Test
  void treatsNullAsNotSet() {
    AgentConfig config = files.check("x.json", "{\"ports\": {\"http\": null}, \"tls\": null}");
    assertThat(config.ports()).isEqualTo(new PortConfig(8600, 8500, -1, -1, -1, 8301, 8302, 8300));
  }

  @Test
  void mergesTheValuesOfARenamedKeyAndItsReplacementOnce() {
    AgentConfig config =
        files.check(
            "x.hcl",
            "retry_join = [\"a\"] start_join = [\"b\"]"
                + " ui = false ui_config { enabled = true }");
    assertThat(config.join().lan().addresses()).containsExactlyInAnyOrder("a", "b");
    assertThat(config.ui().enabled()).isTrue();
  }

  @Test
  void warnsOnceAboutEachRenamedOrInactiveKey() {
    LoadedConfig loaded =
        files.load("x.hcl", "ui = true\nexperiments = [\"a\"]\nstart_join = [\"b\"]");
    assertThat(loaded.config().ui().enabled()).isTrue();
    assertThat(loaded.warnings())
        .containsExactly(
            "The 'start_join' field is deprecated. Use the 'retry_join' field instead.",
            "The 'ui' field is deprecated. Use the 'ui_config.enabled' field instead.",
            "The 'experiments' field ("
                + folder
                + "/x.hcl:2) is accepted but not in effect in this"
                + " version.");
  }

  @Test
  void warnsAboutLastKnownAnswersOnlyOnAServer() {
    String block = "last_known { key_prefixes = [\"config/\"] }";
    assertThat(files.load("x.hcl", block).warnings()).isEmpty();
    assertThat(files.load("x.hcl", "server = true " + block).warnings())
        .containsExactly(
            "The 'last_known' block has no effect on a server: set it on client agents.");
  }

  @Test
  void warnsAboutInactiveKeysInListsOfBlocks() {
    String check = "checks = [{ name = \"c\" ttl = \"1s\" shell = \"/bin/sh\" }]";
    assertThat(files.load("x.hcl", check).warnings())
        .singleElement()
        .asString()
        .contains("checks[0].shell", "not in effect");
  }

  @Test
  void warnsOfChecksWhoseUrlHasNoScheme() {
    String checks =
        """
        service { name = "web" check { http = "localhost:80/up" interval = "1s" } }
        check { name = "proxy" http = "localhost:81" interval = "1s" }
        check { name = "good" http = "https://localhost" interval = "1s" }
        """;
    assertThat(files.load("x.hcl", checks).warnings())
        .containsExactly(
            "An HTTP check of the service \"web\" can never pass: its URL must start with http://"
                + " or https://",
            "The check \"proxy\" can never pass: its URL must start with http:// or https://");
  }

  @Test
  void warnsIfHttpsHasNoCertificate() {
    String warning = "ports.https is set without a certificate";
    String certificate = "cert_file = \"/c.pem\" ";
    String key = "key_file = \"/k.pem\" ";
    for (String tls : List.of("", certificate, key, "tls { defaults { " + certificate + "} }")) {
      assertThat(files.load("x.hcl", "ports { https = 8501 } " + tls).warnings())
          .as(tls)
          .anyMatch(one -> one.startsWith(warning));
    }
    for (String right :
        List.of("", "ports { https = -1 }", "ports { https = 8501 } " + certificate + key)) {
      assertThat(files.load("x.hcl", right).warnings())
          .as(right)
          .noneMatch(one -> one.startsWith(warning));
    }
  }

  @Test
  void ignoresUnsupportedProvidersIfThereAreOtherAddressesToJoin() {
    for (String key : List.of("retry_join", "retry_join_wan")) {
      LoadedConfig loaded =
          files.load(
              "x.hcl",
              key
                  + " = [\"10.0.0.1\", \"provider=azure secret_access_key=hidden\","
                  + " \"secret=hidden provider=gce\", \"consul.example:8301\"]");
      JoinConfig join = loaded.config().join();
      assertThat((key.endsWith("wan") ? join.wan() : join.lan()).addresses())
          .containsExactly("10.0.0.1", "consul.example:8301");
      assertThat(loaded.warnings())
          .containsExactly(
              key
                  + ": provider=azure is not supported and ignored. Use provider=aws, provider=k8s,"
                  + " or exec=COMMAND with a command that prints the addresses",
              key
                  + ": provider=gce is not supported and ignored. Use provider=aws, provider=k8s,"
                  + " or exec=COMMAND with a command that prints the addresses");
    }
  }

  @Test
  void skipsFilesWithAnUnknownExtensionUnlessAFormatIsGiven() {
    Path base = files.write("base.hcl", "data_dir = \"/tmp/consul-kv-no-such\"");
    Path text = files.write("c.conf", "datacenter = \"x\"");
    LoadedConfig loaded =
        ConfigLoader.check(ConfigInput.ofFiles(List.of(base, text), Optional.empty()));
    assertThat(loaded.config().node().datacenter()).isEqualTo("dc1");
    assertThat(loaded.warnings().getFirst()).contains("skipping file " + text);
    assertThat(
            ConfigLoader.check(ConfigInput.ofFiles(List.of(base, text), Optional.of("hcl")))
                .config()
                .node()
                .datacenter())
        .isEqualTo("x");
  }

  private AgentConfig check(Path... paths) {
    Path base = files.write("base.hcl", "data_dir = \"/tmp/consul-kv-no-such\"");
    List<Path> all = new java.util.ArrayList<>(List.of(base));
    all.addAll(List.of(paths));
    return ConfigLoader.check(ConfigInput.ofFiles(all, Optional.empty())).config();
  }
}
