package org.consulkv.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxySettingsTest {
  private static final HostPort WEB = new HostPort("web", 80);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''               | web.example:80 | true
          ''               | localhost:80   | false
          ''               | 127.0.0.9:80   | false
          ''               | [::1]:80       | false
          *                | web:80         | false
          a, Example       | web.example:80 | false
          example          | example:80     | false
          example          | myexample:80   | true
          .example         | example:80     | true
          *.example        | web.example:80 | false
          web:80           | web:80         | false
          web:81           | web:80         | true
          10.0.0.0/8       | 10.2.3.4:80    | false
          10.0.0.0/8       | 11.0.0.0:80    | true
          10.0.0.1         | 10.0.0.1:80    | false
          0.1              | 10.0.0.1:80    | true
          fd00::/8         | [fd01::1]:80   | false
          [fd00::1]:80     | [fd00::1]:80   | false
          """)
  void appliesTheExceptions(String exceptions, String target, boolean proxied) throws IOException {
    var settings = new ProxySettings(Map.of("http_proxy", "proxy:3128", "NO_PROXY", exceptions));
    assertThat(settings.select(false, HostPort.parse(target)).isPresent()).isEqualTo(proxied);
  }

  @Test
  void takesTheVariableOfTheSchemeWithItsCredentials() throws IOException {
    var settings = new ProxySettings(Map.of("HTTPS_PROXY", "http://a:b%40@p/", "https_proxy", "q"));
    assertThat(settings.select(false, WEB)).isEmpty();
    assertThat(settings.select(true, WEB))
        .contains(new HttpProxy(HttpProxy.Protocol.HTTP, new HostPort("p", 80), "a:b%40"));
    assertThat(settings.select(true, WEB).orElseThrow().authorization())
        .isEqualTo("Basic YTpiQA==");
  }

  @ParameterizedTest
  @CsvSource({"HTTPS://p, HTTPS, 443", "socks5://p, SOCKS5, 1080", "socks5h://p:9, SOCKS5, 9"})
  void takesTheProtocolFromTheScheme(String url, HttpProxy.Protocol protocol, int port)
      throws IOException {
    assertThat(new ProxySettings(Map.of("HTTP_PROXY", url)).select(false, WEB))
        .contains(new HttpProxy(protocol, new HostPort("p", port), ""));
  }

  @Test
  void refusesAnotherKindOfProxyWithoutShowingItsPassword() {
    var settings = new ProxySettings(Map.of("HTTP_PROXY", "socks4://a:secret@p"));
    assertThatThrownBy(() -> settings.select(false, WEB))
        .hasMessageContaining("HTTP_PROXY")
        .hasMessageNotContaining("secret");
  }
}
