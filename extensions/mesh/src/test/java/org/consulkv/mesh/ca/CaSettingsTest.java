package org.consulkv.mesh.ca;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The roots were created with `openssl req -x509`. Their validity does not matter here.
class CaSettingsTest {
  private static CaSettings withRoot(String name) throws IOException {
    try (InputStream file =
        Objects.requireNonNull(CaSettingsTest.class.getResourceAsStream(name + ".pem"))) {
      return CaSettings.parse(
          Fields.NONE.with("RootCert", new Text(new String(file.readAllBytes(), UTF_8))));
    }
  }

  @Test
  void acceptsARootWithStandardCriticalExtensions() throws IOException {
    assertThat(withRoot("supported").root()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "secp256k1, unsupported curve",
    "ed25519, unsupported key type",
    "explicit-curve, named curve",
    "compressed-point, uncompressed",
    "critical-extension, unknown critical extension",
    "ripemd160, unsupported signature algorithm"
  })
  void explainsWhyARootIsUnusable(String root, String reason) {
    assertThatThrownBy(() -> withRoot(root))
        .isInstanceOf(ApiException.class)
        .hasMessageContainingAll("RootCert", reason)
        .hasMessageNotContaining("Exception");
  }
}
