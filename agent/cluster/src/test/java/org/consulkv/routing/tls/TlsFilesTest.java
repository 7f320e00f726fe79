package org.consulkv.routing.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.consulkv.environment.AgentException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsFilesTest {
  private static final String CERTIFICATE =
      """
      -----BEGIN CERTIFICATE-----
      MIIBdDCCARugAwIBAgIUAq2nPKurS2+QFy9QJZQrnHygMJwwCgYIKoZIzj0EAwIw
      DzENMAsGA1UEAwwEdGVzdDAgFw0yNjEyMTgwMDE5NDFaGA8yMTI2MTEyNDAwMTk0
      MVowDzENMAsGA1UEAwwEdGVzdDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABG3s
      LYy8Q15b7NhZf8S5KRudiXBCY08hFBJIuK/IE3Sjm9/xWxU2/IGgaHFx8AIKMRxl
      U9O8qhk57RgPLX0F5jCjUzBRMB0GA1UdDgQWBBStqyaZ5cT/bxpV8BngxiU7Kqsq
      iTAfBgNVHSMEGDAWgBStqyaZ5cT/bxpV8BngxiU7KqsqiTAPBgNVHRMBAf8EBTAD
      AQH/MAoGCCqGSM49BAMCA0cAMEQCIDL8Wj0pN67K/pEgqEcV8fMhv1Adt5gp3xwC
      9r8td7bQAiBHY9qWBoEr4Joktyiu4THpjNDEQMverdYuiA1GfyOqQw==
      -----END CERTIFICATE-----
      """;

  @TempDir private Path folder = Path.of("");

  @Test
  void namesOnlyTheInvalidFile() throws IOException {
    Path good = Files.writeString(folder.resolve("good.pem"), CERTIFICATE);
    Path missing = folder.resolve("missing.pem");
    Path empty = Files.writeString(folder.resolve("empty.pem"), "");
    Path text = Files.writeString(folder.resolve("text.pem"), "not a certificate");
    Path damaged =
        Files.writeString(
            folder.resolve("damaged.pem"),
            "-----BEGIN PRIVATE KEY-----\nMHcC\n-----END PRIVATE KEY-----\n");

    for (Path certificate : new Path[] {missing, empty, text, folder}) {
      assertNamesOnce(certificate, () -> TlsFiles.keys(certificate.toString(), good.toString()));
      assertNamesOnce(certificate, () -> TlsFiles.trust(certificate.toString(), ""));
    }
    for (Path key : new Path[] {missing, empty, text, good, damaged}) {
      assertNamesOnce(
          key,
          () ->
              TlsFiles.keys(
                  Files.copy(good, folder.resolve("own" + key.getFileName())).toString(),
                  key.toString()));
    }
    assertNamesOnce(missing, () -> TlsFiles.trust("", missing.toString()));
  }

  private static void assertNamesOnce(Path file, ThrowingCallable reading) {
    String message = String.valueOf(catchThrowableOfType(AgentException.class, reading));
    assertThat(message).contains(file.getFileName().toString());
    assertThat(message.split("\\.pem", -1).length).as(message).isLessThanOrEqualTo(2);
  }
}
