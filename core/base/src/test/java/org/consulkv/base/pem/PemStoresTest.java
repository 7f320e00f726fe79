package org.consulkv.base.pem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemStoresTest {
  @TempDir private Path folder = Path.of("");

  /// A mounted secret has a link to the directory `..data`, and links to the files in it.
  @Test
  void readsTheAuthoritiesInAVolumeOfKubernetes() throws Exception {
    Path version = Files.createDirectory(folder.resolve("..2026_12_18"));
    Files.writeString(version.resolve("ca.pem"), PemKeyTest.P256_CERTIFICATE);
    Files.createSymbolicLink(folder.resolve("..data"), version.getFileName());
    Files.createSymbolicLink(folder.resolve("ca.pem"), Path.of("..data/ca.pem"));
    X509TrustManager trust =
        (X509TrustManager) PemStores.trust("", folder.toString()).getTrustManagers()[0];
    assertThat(trust.getAcceptedIssuers()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"UTF-8", "ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "X-UTF-32LE-BOM"})
  void readsACertificateAsPeopleSaveIt(Charset encoding) throws IOException {
    Path clean = Files.writeString(folder.resolve("clean.pem"), PemKeyTest.P256_CERTIFICATE);
    String text = ("# büro\n" + PemKeyTest.P256_CERTIFICATE).replace("\n", "\r\n");
    Path saved = Files.writeString(folder.resolve("saved.pem"), text, encoding);

    assertThat(PemStores.certificates(saved)).isEqualTo(PemStores.certificates(clean));
    assertThat(PemStores.authorities(Files.readAllBytes(saved)))
        .isEqualTo(PemStores.certificates(clean));
  }

  @Test
  void refusesADirectoryWithoutFiles() {
    assertThatThrownBy(() -> PemStores.trust("", folder.toString()))
        .isInstanceOf(IOException.class)
        .hasMessage("no certificates in " + folder);
  }
}
