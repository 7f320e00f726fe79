package org.consulkv.config.definition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.checks.definition.CheckDefinition;
import org.junit.jupiter.api.Test;

class OwnChecksTest {
  /// Keys compare their own checks by these bytes.
  @Test
  void storesTheFieldsInAFixedOrder() throws Exception {
    String json =
        """
        {"Name":"n","OutputMaxSize":9,"HTTP":"https://a","Method":"PUT","Header":{"A":["b"]},\
        "Body":"b","DisableRedirects":true,"ExpectStatus":[204],"ExpectBody":"e","RejectBody":"r",\
        "CertificateWarningDays":3,"TCPUseTLS":true,"GRPCUseTLS":true,"TLSServerName":"s",\
        "TLSSkipVerify":true,"Shell":"sh"}\
        """;
    CheckDefinition check = CheckJson.REQUEST.read(json.getBytes(UTF_8));

    byte[] stored = OwnChecks.of("node", check).definition().shared();

    assertThat(new String(stored, UTF_8).strip()).isEqualTo(json);
  }
}
