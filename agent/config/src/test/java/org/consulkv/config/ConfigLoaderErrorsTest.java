package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.source.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigLoaderErrorsTest {
  @TempDir Path folder;

  @Test
  void reportsAllUnknownKeysOfAFileInnerOnesFirst() {
    assertRefused(
        "bad.json",
        "{\"datacenter\":\"dc1\",\"nosuchkey\":1,\"ports\":{\"bogus\":3}}",
        "failed to parse "
            + folder
            + "/bad.json: 2 errors occurred:\n"
            + "\t* invalid config key ports.bogus\n"
            + "\t* invalid config key nosuchkey");
  }

  @Test
  void reportsTheLineIfThereAreSeveral() {
    assertRefused(
        "bad.hcl",
        "server = true\nports {\n  htpp = 1\n}\n",
        "1 error occurred:\n\t* invalid config key ports.htpp (line 3); did you mean \"http\"?");
    assertRefused(
        "list.hcl",
        "services = [\n{ name = \"a\" },\n{ nmae = \"b\" }\n]",
        "invalid config key services[1].nmae (line 3)");
  }

  @Test
  void listsTheKeysOfASmallBlock() {
    assertRefused(
        "x.hcl",
        "health_thresholds { web = \"50%\" }",
        "invalid config key health_thresholds.web; expected key_prefixes or services");
  }

  @Test
  void doesNotTakeNullForThePrefixOfAllKeys() {
    assertRefused(
        "x.json",
        "{\"last_known\": {\"key_prefixes\": [null]}}",
        "'last_known.key_prefixes[0]' must be a string");
  }

  @Test
  void reportsTheKeyAndTheExpectedType() {
    assertRefused(
        "x.hcl",
        "ports { http = \"x\" }",
        "'ports.http' must be a whole number, not a string: 'x'");
    assertRefused("x.hcl", "server = 1", "'server' must be true or false");
    assertRefused("x.hcl", "ports { http = 1.5 }", "'ports.http' must be a whole number");
    assertRefused("x.hcl", "ports = 1", "'ports' must be a block, not a whole number");
    assertRefused("x.hcl", "recursors = \"a\"", "'recursors' must be a list of strings");
    assertRefused("x.hcl", "recursors = [1]", "'recursors[0]' must be a string");
    assertRefused("x.hcl", "node_meta { a = 1 }", "'node_meta[a]' must be a string");
    assertRefused("x.hcl", "max_query_time = \"5x\"", "max_query_time: invalid duration: \"5x\"");
  }

  @Test
  void omitsATextInPlaceOfAListOrBlockBecauseItMayBeASecret() {
    for (String path :
        List.of(
            "acl.tokens",
            "connect.ca_encryption_keys",
            "http_config.response_headers",
            "audit.sink",
            "services")) {
      String text = KeyExamples.entry(path, "\"s3cret\"");
      assertThatThrownBy(() -> new ConfigFiles(folder).check("x.hcl", text))
          .hasMessageContaining(path)
          .hasMessageNotContaining("s3cret");
    }
  }

  @Test
  void refusesInvalidValues() {
    assertRefused("x.hcl", "ports { http = 70000 }", "ports.http cannot be 70000");
    assertRefused(
        "x.hcl", "limits { txn_max_req_len = 99000000 }", "txn_max_req_len cannot be 99000000");
    assertRefused("x.hcl", "limits { kv_max_value_size = 33554433 }", "Must be at most 33554432");
    assertRefused("x.hcl", "performance { raft_multiplier = 11 }", "performance.raft_multiplier");
    assertRefused("x.hcl", "bootstrap_expect = -1", "bootstrap_expect cannot be -1");
    assertRefused(
        "x.hcl", "bootstrap_expect = 3", "'bootstrap_expect > 0' requires 'server = true'");
    assertRefused(
        "x.hcl", "client_addr = \"localhost\"", "client_addr: invalid ip address: localhost");
    assertRefused(
        "x.hcl", "bind_addr = \"1.1.1.1 2.2.2.2\"", "bind_addr: multiple addresses found");
    assertRefused("x.hcl", "bind_addr = \"{{ Nope }}\"", "bind_addr: unable to evaluate template");
    assertRefused("x.hcl", "advertise_addr = \"0.0.0.0\"", "Advertise address cannot be 0.0.0.0");
    assertRefused("x.hcl", "encrypt = \"abc\"", "encrypt has invalid key");
    assertRefused("x.hcl", "reconnect_timeout = \"1h\"", "reconnect_timeout must be >= 8h0m0s");
    assertRefused(
        "x.hcl",
        "server = true advertise_reconnect_timeout = \"15m\"",
        "advertise_reconnect_timeout can only be used on a client");
    assertRefused(
        "x.hcl",
        "retry_join = [\"provider=azure tag_name=consul\", \"provider=gce\"]",
        "retry_join: provider=azure is not supported, and no other address is set. Use"
            + " provider=aws, provider=k8s, or exec=COMMAND");
    assertRefused("x.hcl", "node_id = \"x\"", "node_id is not a UUID");
    assertRefused("x.hcl", "node_meta { \"consul-x\" = \"\" }", "reserved for internal use");
    assertRefused("x.hcl", "datacenter = \"DC 1!\"", "received: \"dc 1!\"");
    assertRefused(
        "x.hcl", "log_level = \"bogus\"", "Invalid log level: bogus. Valid log levels are");
    assertRefused(
        "x.hcl", "http_config { allow_write_http_from = [\"10.0.0.1\"] }", "invalid CIDR address");
    assertRefused("x.hcl", "dns_config { service_ttl { a = \"1\" } }", "service_ttl[\"a\"]");
  }

  @Test
  void refusesAConfigurationWithoutADataDirectory() {
    Path file = new ConfigFiles(folder).write("a.hcl", "server = true");
    assertThatThrownBy(
            () -> ConfigLoader.check(ConfigInput.ofFiles(List.of(file), Optional.empty())))
        .hasMessage("data_dir cannot be empty");
  }

  private void assertRefused(String name, String text, String message) {
    assertThatThrownBy(() -> new ConfigFiles(folder).check(name, text))
        .as(text)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }
}
