package org.consulkv.login.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OidcConfigTest {
  @ParameterizedTest
  @CsvSource({
    "https://idp, https://other/token, true",
    "https://idp, http://idp/token, false",
    "http://idp, http://idp/token, true",
    "http://idp, https://idp/token, true",
    "http://idp, javascript:x, false"
  })
  void endpointsAreAtLeastAsSecureAsTheDiscovery(
      String discovery, String endpoint, boolean allowed) {
    assertThat(OidcConfig.allowsEndpoint(discovery, endpoint)).isEqualTo(allowed);
  }
}
