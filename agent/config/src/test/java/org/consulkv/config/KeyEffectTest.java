package org.consulkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;
import org.consulkv.base.config.KeySpec.Kind;
import org.consulkv.base.config.KeySpec.State;
import org.consulkv.config.ConfigInput.FlagValue;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.source.ConfigException;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// No key is silently without effect. [KeySchemaTest] checks that each active key changes the
/// configuration; this class checks all others.
class KeyEffectTest {
  @TempDir Path folder;

  @TestFactory
  Stream<DynamicTest> everyKeyWithoutEffectIsNamedInAWarningOrAnError() {
    return KeyDescription.all().stream()
        .filter(key -> key.state() != State.ACTIVE && key.spec().kind() != Kind.BLOCK)
        .filter(key -> key.list() == null || key.list().state() == State.ACTIVE)
        .map(key ->
            DynamicTest.dynamicTest(
                key.path(),
                () ->
                    assertThat(messages(key).replace("[0]", ""))
                        .containsPattern("(^|')" + Pattern.quote(key.path()) + "[' ]")));
  }

  private String messages(KeyDescription key) {
    String text = KeyExamples.entry(key.path(), request(key.spec()));
    try {
      return String.join("\n", load(text).warnings());
    } catch (ConfigException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private LoadedConfig load(String text) {
    return new ConfigFiles(folder)
        .load(
            "x.hcl",
            text.replaceFirst("^service \\{", "service { name = \"web\"")
                .replaceFirst("^check \\{", "check { name = \"c\" ttl = \"1s\""));
  }

  /// Returns a value that asks for something.
  private static String request(KeySpec spec) {
    return switch (spec.name()) {
      case "raft_protocol" -> "2";
      case "acl_default_policy", "acl_down_policy" -> "\"allow\"";
      default ->
          switch (spec.kind()) {
            case BOOL -> "" + !Boolean.parseBoolean(spec.defaultValue(false, false));
            case ANY -> "{ enabled = true }";
            default -> KeyExamples.anyValue(spec);
          };
    };
  }

  @TestFactory
  Stream<DynamicTest> everyFlagOfTheAgentSetsItsKey() {
    return KeySchema.CONSUL.flags().values().stream()
        .filter(flag -> flag.path() != null)
        .map(flag ->
            DynamicTest.dynamicTest(
                flag.name(),
                () -> {
                  String value = flag.spec().kind() == Kind.DURATION ? "1s" : "1";
                  var given = List.of(new FlagValue(flag.name(), value));
                  assertThat(ConfigFlags.settings(KeySchema.CONSUL, given).all())
                      .containsOnlyKeys(flag.path());
                }));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "disable_update_check = true",
        "disable_remote_exec = true",
        "raft_protocol = 3",
        "telemetry { retry_failed_connection = true }",
        "ports { grpc = -1 grpc_tls = -1 }",
        "cloud {} experiments = [] server_name = \"\" tls { grpc { use_auto_cert = false } }",
        "limits { http_max_request_body_size = 0 }",
        "peering { enabled = false }"
      })
  void acceptsValuesThatDescribeTheAgentWithoutAWarning(String text) {
    assertThat(load(text).warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          watches[0].tag | watches = [{ type = "nodes" tag = "a" args = ["true"] }]
          watches[0].http_handler_config | watches = [{ type = "nodes" args = ["true"] http_handler_config {} }]
          watches[0].filter | watches = [{ type = "key" key = "a" filter = "Flags == 1" args = ["true"] }]
          watches[0].datacenter | watches = [{ type = "agent_service" service_id = "a" datacenter = "b" args = ["true"] }]
          read_replica | read_replica = true
          autopilot.redundancy_zone_tag | autopilot { redundancy_zone_tag = "zone" }
          """)
  void warnsAboutAnActiveKeyWhereItDoesNotApply(String key, String text) {
    assertThat(load(text).warnings()).singleElement().asString().contains("'" + key + "'");
  }

  /// Generated files have the zero value for a setting that their author left out.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "acl { default_policy = \"\" down_policy = \"\" }",
        "acl_default_policy = \"\" acl_down_policy = \"\"",
        "dns_config { recursor_strategy = \"\" recursor_timeout = \"0s\" }",
        "http_config { max_header_bytes = 0 read_header_timeout = \"0s\" }",
        "limits { rpc_client_timeout = \"0s\" rpc_handshake_timeout = \"0s\" }",
        "raft_protocol = 0"
      })
  void takesTheDefaultForAZeroValue(String text) {
    AgentConfig config = load(text).config();
    assertThat(config)
        .usingRecursiveComparison()
        .comparingOnlyFields("acl", "dns", "http", "limits", "raft")
        .isEqualTo(load("").config());
  }

  /// An unset variable of a template must not open a cluster.
  @Test
  void refusesAnEmptyDefaultPolicyWithAccessControl() {
    assertThatThrownBy(() -> load("acl { enabled = true default_policy = \"\" }"))
        .hasMessageContaining("acl.default_policy must be");
  }

  @Test
  void warnsAboutScriptChecksThatEveryCallerMayRegister() {
    assertThat(load("enable_script_checks = true").warnings()).hasSize(1);
    assertThat(load("enable_script_checks = true acl { enabled = true }").warnings()).isEmpty();
  }

  @Test
  void skipsThePostQuantumGroupWithAWarningButNeverFallsBackToAllGroups() {
    String curves = "tls { defaults { tls_ecdh_curves = \"%s\" } }";
    LoadedConfig loaded = load(curves.formatted("X25519MLKEM768, X25519"));
    assertThat(loaded.config().https().namedGroups()).containsExactly("x25519");
    assertThat(loaded.config().rpcTls().certificates().namedGroups()).containsExactly("x25519");
    assertThat(loaded.warnings()).singleElement().asString().contains("X25519MLKEM768");
    for (String refused : List.of("X25519MLKEM768", "P-224")) {
      assertThatThrownBy(() -> load(curves.formatted(refused))).hasMessageContaining(refused);
    }
  }

  @Test
  void acceptsTheConfigurationOfATestHarness() {
    String json =
        """
        {"node_name": "node-1", "node_id": "07e9cb75-0de7-44db-92a9-67e2bfe5ab59", "version": "1.22.0",
         "performance": {"raft_multiplier": 1}, "bootstrap": true, "server": true, "segments": null,
         "disable_update_check": true, "log_level": "debug", "bind_addr": "127.0.0.1", "addresses": {},
         "ports": {"dns": 1, "http": 2, "https": 3, "serf_lan": 4, "serf_wan": 5, "server": 6, "grpc": 7,
                   "grpc_tls": 8},
         "acl": {"tokens": {}}, "peering": {"enabled": true}, "connect": {"enabled": true,
         "ca_config": {"cluster_id": "11111111-2222-3333-4444-555555555555"}},
         "raft_prevote_disabled": true, "disable_kv_key_validation": true,
         "http_config": {"read_timeout": "15m", "write_timeout": "15m", "idle_timeout": "2m"}}
        """;
    LoadedConfig loaded = new ConfigFiles(folder).load("x.json", json);
    assertThat(loaded.config().raft().preVote()).isFalse();
    assertThat(loaded.warnings()).anyMatch(warning -> warning.contains("'version'"));
  }
}
