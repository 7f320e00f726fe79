package org.consulkv.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.Security;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class NativeCryptoTest {
  @Test
  @EnabledOnOs(
      value = OS.LINUX,
      architectures = {"amd64", "aarch64"})
  void loadsWithoutBecomingAProviderOfTheJvm() {
    assertThat(Security.getProviders()).doesNotContain(NativeCrypto.PROVIDER.orElseThrow());
  }
}
