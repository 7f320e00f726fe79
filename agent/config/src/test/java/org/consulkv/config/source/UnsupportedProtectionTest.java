package org.consulkv.config.source;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec.State;
import org.consulkv.config.ConfigFiles;
import org.consulkv.config.ConfigFlags;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigInput.FlagValue;
import org.consulkv.config.ConfigLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnsupportedProtectionTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "acl.default_policy | acl { default_policy = \"deny\" }",
        "acl_default_policy | acl_default_policy = \"deny\"",
        "acl_datacenter | acl_datacenter = \"dc1\"",
        "audit.rpc_enabled | audit { rpc_enabled = true }",
        "auto_config | auto_config { authorization { enabled = true } }",
        "partition | partition = \"team-a\"",
        "segment | segment = \"alpha\"",
        "segments | segments = [{ name = \"alpha\" }]",
        "services[0].namespace | services = [{ name = \"web\" namespace = \"team-a\" }]",
        "service[0].partition | service { name = \"web\" partition = \"team-a\" }",
        "checks[0].namespace | checks = [{ name = \"c\" ttl = \"1s\" namespace = \"team-a\" }]",
      })
  void keepsTheAgentFromStartingAndNamesTheKeyAsWritten(String key, String text) {
    assertThatThrownBy(() -> new ConfigFiles(folder).check("x.hcl", text))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(key + " (")
        .hasMessageContaining("x.hcl:1) is not supported");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "acl { enabled = false default_policy = \"deny\" tokens { agent = \"t\" } }",
        "acl { enabled = false } acl_datacenter = \"dc1\" acl_default_policy = \"deny\"",
        "acl { tokens { default = \"t\" } }",
        "acl { tokens { replication = \"t\" } enable_token_replication = true }",
        "acl { enabled = true default_policy = \"deny\" tokens { replication = \"\" } }",
        "acl_datacenter = \"\"",
        "audit { enabled = false }",
        "auto_config { enabled = false }",
        "auto_encrypt { tls = false allow_tls = false }",
        "limits { request_limits { mode = \"disabled\" read_rate = 1 } }",
        "partition = \"default\" segment = \"\" segments = []",
        "service { name = \"web\" namespace = \"default\" }",
      })
  void acceptsValuesThatAskForNothing(String text) {
    assertThatCode(() -> new ConfigFiles(folder).check("x.hcl", text)).doesNotThrowAnyException();
  }

  @Test
  void letsALaterFileTurnItOff() {
    ConfigFiles files = new ConfigFiles(folder);
    List<Path> paths =
        List.of(
            files.write(
                "a.hcl", "data_dir = \"/tmp/consul-kv-no-such\" audit { rpc_enabled = true }"),
            files.write("b.hcl", "audit { rpc_enabled = false }"));
    assertThatCode(() -> ConfigLoader.check(ConfigInput.ofFiles(paths, Optional.empty())))
        .doesNotThrowAnyException();
  }

  @Test
  void namesTheFlag() {
    List<FlagValue> flags =
        List.of(new FlagValue("data-dir", "/tmp/no-such"), new FlagValue("segment", "alpha"));
    assertThatThrownBy(() -> ConfigLoader.check(ConfigFlags.input(flags)))
        .hasMessageStartingWith("segment (-segment) is not supported");
  }

  /// A new key that protects something and has no effect yet must be refused.
  @Test
  void coversEveryKeyWhoseNamePromisesProtection() {
    var ignored = new TreeSet<String>();
    KeySchema.CONSUL
        .paths()
        .forEach((path, spec) -> {
          if (spec.state() == State.INACTIVE
              && path.matches("(?!tls\\.(grpc|https)).*(verify|allow|block|enforc|encrypt).*")) {
            ignored.add(path);
          }
        });
    org.assertj.core.api.Assertions.assertThat(ignored).isEmpty();
  }
}
