package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentCommandsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ports { http = 8600 } | ports.dns and ports.http cannot both use port 8600
          client_addr = "0.0.0.0 127.0.0.1" | ports.dns cannot listen on both 0.0.0.0:8600 and 127.0.0.1:8600
          ports { https = 8500 } | ports.http and ports.https cannot both use port 8500
          ports { http = 8301 } | ports.http and ports.serf_lan cannot both use port 8301
          server = true ports { server = 8302 } | ports.serf_wan and ports.server cannot both use port 8302
          ports { server = 8302 serf_wan = 8500 } | ''
          ports { http = 8301 } bind_addr = "10.0.0.1" | ''
          secure = true ports { http = 8501 } | ports.http and ports.https cannot both use port 8501
          secure_join = "absent.json" acl { enabled = false } | -secure requires acl.enabled = true
          ports { http = -1 dns = -1 grpc = 8301 } | ''
          tls { https { tls_cipher_suites = "X" } } | tls_cipher_suites: unsupported cipher "X"; expected an IANA name such as TLS_AES_128_GCM_SHA256
          tls { internal_rpc { tls_cipher_suites = "X" } } | tls_cipher_suites: unsupported cipher "X"; expected an IANA name such as TLS_AES_128_GCM_SHA256
          tls_cipher_suites = "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305" | ''
          """)
  void validatesPortsAndCipherSuites(String settings, String problem, @TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("a.hcl"), "data_dir = \"data\" " + settings);
    assertThat(new AgentCommands().validate(List.of(file.toString()), "").problem())
        .isEqualTo(problem);
  }
}
