package org.consulkv.config.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsConfigTest {
  private static final String FILES = "ca_file = \"ca\" cert_file = \"cert\" key_file = \"key\" ";

  @TempDir Path folder;

  private AgentConfig check(String text) {
    return new ConfigFiles(folder).check("x.hcl", text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "verify_incoming = true | true | true",
        "verify_incoming_rpc = true | false | true",
        "verify_incoming_https = true tls { defaults { verify_incoming = false } } | true | false",
        "verify_incoming = true tls { https { verify_incoming = false } } | false | true"
      })
  void prefersTheKeyOfAListener(String text, boolean https, boolean rpc) {
    AgentConfig config = check(FILES + text);

    assertThat(config.https().verifyIncoming()).isEqualTo(https);
    assertThat(config.rpcTls().certificates().verifyIncoming()).isEqualTo(rpc);
  }

  @Test
  void hasAMinimumVersionForEachListener() {
    AgentConfig config =
        check("tls_min_version = \"tls13\" tls { https { tls_min_version = \"TLSv1_2\" } }");

    assertThat(config.https().protocols()).containsExactly("TLSv1.2", "TLSv1.3");
    assertThat(config.rpcTls().certificates().protocols()).containsExactly("TLSv1.3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tls {} | false | true",
        "tls { https { use_auto_cert = true } } | true | true",
        "tls { defaults { use_auto_cert = false } } | false | false"
      })
  void choosesBetweenTheConfiguredAndTheAutomaticCertificate(
      String text, boolean https, boolean rpc) {
    AutoEncryptConfig config =
        check(FILES + "auto_encrypt { tls = true } " + text).rpcTls().autoEncrypt();

    assertThat(config.forHttps()).isEqualTo(https);
    assertThat(config.forRpc()).isEqualTo(rpc);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "auto_encrypt { tls = true } | no CA certificate",
            "auto_encrypt { allow_tls = true } | only be used on a server",
        "server = true auto_encrypt { tls = true } | only be used on a client",
            "server = true auto_encrypt { allow_tls = true } | no Cert/Key pair",
        "auto_encrypt { dns_san = [\"\"] } | not a DNS name",
            "auto_encrypt { dns_san = [\"é.test\"] } | not a DNS name",
        "auto_encrypt { ip_san = [\"localhost\"] } | not an IP address",
            "auto_encrypt { ca_generation = -1 } | negative"
      })
  void refusesInvalidSettingsOfAutoEncrypt(String text, String error) {
    assertThatThrownBy(() -> check(text)).hasMessageContainingAll("auto_encrypt.", error);
  }
}
