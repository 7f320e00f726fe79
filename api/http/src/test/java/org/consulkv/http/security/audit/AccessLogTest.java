package org.consulkv.http.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessLogTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v1/kv/a?token=s3cret",
        "/v1/kv/a?%74oken=s3cret",
        "/v1/kv/a?Token=s3cret",
        "/v1/kv/a?api_key=s3cret",
        "/v1/kv/a?http=https://user:s3cret@host/",
        "/v1/kv/a?http=https://host/?key=s3cret",
        "/v1/acl/tokens?filter=SecretID==s3cret",
        "/v1/kv/a&token=s3cret",
        "/v1/kv/a%3Ftoken%3D!s3cret",
        "/v1/kv/a?cas=0?token=s3cret",
        "/v1/kv/a??token=s3cret",
        "/v1/kv/a?token%3Ds3cret",
        "/v1/kv/a?cas=0;token=s3cret",
        "/v1/kv/a?token=s3cret%",
        "/v1/kv/%?token=s3cret",
        "/v1/acl/info/s3cret",
        "/v1/acl/clone/s3cret",
        "/v1/acl/destroy/s3cret",
        "/v1/acl/token/s3cret",
        "/v1/acl/rules/translate/s3cret",
        "/v1/agent/token/s3cret",
        "/v1//acl/./%69nfo/s3cret",
        "/consul/v1/acl/info/s3cret",
        "http://user:s3cret@host/v1/kv/a",
        "/http://user:s3cret@host/v1/kv/a"
      })
  void hidesSecrets(String target) {
    assertThat(AccessLog.withoutSecrets(target)).doesNotContain("s3cret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      textBlock =
          """
          /v1/kv/a?index=7&wait=5m&raw&token=x /v1/kv/a?index=7&wait=5m&raw&token=<hidden>
          /v1/acl/token/self /v1/acl/token/self
          /v1/agent/token/default /v1/agent/token/default
          /v1/kv/a%0A%1b%C2%9B?dc=%0D&%0A /v1/kv/a%0A%1B%C2%9B?dc=%0D&%0A
          /v1/kv/6a1253d2-1785-24fd-91c2-f8e78c745511 /v1/kv/6a1253d2-1785-24fd-91c2-f8e78c745511
          /v1/kv/a?6a1253d2-1785-24fd-91c2-f8e78c745511 /v1/kv/a?6a1253d2-<hidden>
          /v1/query/6a1253d2-1785-24fd-91c2-f8e78c745511/execute /v1/query/6a1253d2-<hidden>/execute
          """)
  void keepsWhatIsHarmless(String target, String shown) {
    assertThat(AccessLog.withoutSecrets(target)).isEqualTo(shown);
  }
}
