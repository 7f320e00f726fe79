package org.consulkv.checks.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpTargetTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {
        "http://[127.0.0.1]:8500/|127.0.0.1:8500|/",
        "http://[::1]:8500|[::1]:8500|/",
        "http://[2001:db8::5]/x|[2001:db8::5]:80|/x",
        "HTTPS://web/|web:443|/",
        "http://web:/|web:80|/",
        "http://web?a=b|web:80|/?a=b",
        "http://web/a b|web:80|/a%20b",
        "http://web/a |web:80|/a%20",
        "http://web/a b%2Fc|web:80|/a%20b/c",
        "http://web/a%2Fc|web:80|/a%2Fc",
        "http://web/{id}/<x>|web:80|/%7Bid%7D/%3Cx%3E",
        "http://web/prüfung|web:80|/pr%C3%BCfung",
        "http://web/a;b=c:d@e!$&'()*+,|web:80|/a;b=c:d@e!$&'()*+,",
        "http://web/q?query=up{job=\"x\"}|web:80|/q?query=up{job=\"x\"}",
        "http://web/q?a=b c&d=%zz|web:80|/q?a=b c&d=%zz",
        "http://web/q#part|web:80|/q",
        "http://user:pass@web/|web:80|/",
      })
  void parsesUrlsOfCommonDefinitions(String url, String where, String requested) {
    HttpTarget target = HttpTarget.parse(url);
    assertThat(target.hostPort()).hasToString(where);
    assertThat(target.pathAndQuery()).isEqualTo(requested);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {
        "https://other/x|https://other:443/x",
        "//other/x y|http://other:80/x%20y",
        "/x |http://web:81/x%20",
        "x?y={1}|http://web:81/a/x?y={1}",
        "../x|http://web:81/x",
        "../../../x|http://web:81/x",
        "./|http://web:81/a/",
        "..|http://web:81/",
        "?z|http://web:81/a/b?z",
        "#top|http://web:81/a/b?q",
        "x:y|x:y",
      })
  void resolvesLocations(String location, String expected) {
    HttpTarget from = HttpTarget.parse("http://web:81/a/b?q");
    if (expected.equals(location)) {
      assertThatIllegalArgumentException().isThrownBy(() -> from.resolve(location));
      return;
    }
    HttpTarget to = from.resolve(location);
    assertThat((to.tls() ? "https://" : "http://") + to.hostPort() + to.pathAndQuery())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ftp://web/|unsupported protocol scheme \"ftp\"",
        "127.0.0.1:80/x|unsupported protocol scheme \"\"",
        "http:///x|http: no Host in request URL",
        "http:web|http: no Host in request URL",
        "http://a b/|parse \"http://a b/\": invalid character \" \" in host name",
        "http://web:x/|parse \"http://web:x/\": invalid port \":x\" after host",
        "http://[::1/|parse \"http://[::1/\": missing ']' in host",
        "http://web/%zz|parse \"http://web/%zz\": invalid URL escape \"%zz\"",
      })
  void reportsWhyAUrlIsInvalid(String url, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> HttpTarget.parse(url))
        .withMessage(message);
  }
}
