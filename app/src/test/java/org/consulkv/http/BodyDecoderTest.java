package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.nCopies;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BodyDecoderTest {
  private static final String ROOT = RunningApi.MANAGEMENT;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final RunningApi api = RunningApi.secured();

  @AfterAll
  void close() {
    api.close();
  }

  private static String fields(int count) {
    return IntStream.range(0, count).mapToObj(i -> "\"n" + i + "\":{}").collect(joining(","));
  }

  private static String numbers(int count, int digits) {
    return String.join(",", nCopies(count, "9".repeat(digits)));
  }

  /// The test itself makes three copies of the request. A tree of the body takes more than ten.
  private static void assertIsNotParsedOnTheEventLoop(String request) throws IOException {
    var direct = new DirectApi();
    byte[] unfinished = request.getBytes(UTF_8);
    direct.send(unfinished); // loads the classes

    long before = THREADS.getCurrentThreadAllocatedBytes();
    direct.send(unfinished);

    assertThat(THREADS.getCurrentThreadAllocatedBytes() - before)
        .isLessThan(5L * unfinished.length);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PUT catalog/register",
        "PUT config",
        "PUT txn",
        "PUT session/create",
        "PUT acl/policy",
        "POST query",
        "POST discovery-chain/web",
        "POST connect/intentions"
      })
  void theEventLoopBuildsNothingOfABodyWithManyValues(String route) throws IOException {
    assertIsNotParsedOnTheEventLoop(route + " {" + fields(30_000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT config", "PUT catalog/register"})
  void theEventLoopConvertsNoNumberOfABodyWithManyDigits(String route) throws IOException {
    assertIsNotParsedOnTheEventLoop(route + " {\"n\":[" + numbers(300, 999));
  }

  @Test
  void storesAnEntryWithManyDigits() {
    String entry =
        "{\"Kind\":\"proxy-defaults\",\"Name\":\"global\",\"Config\":{\"n\":["
            + numbers(1_000, 100)
            + ",7]}}";

    assertThat(api.send(ROOT, "PUT", "/v1/config", entry).text()).startsWith("true");
    assertThat(api.send(ROOT, "GET", "/v1/config/proxy-defaults/global", "").text())
        .containsIgnoringWhitespaces(",7]");
  }

  @Test
  void storesAnEntryWithManyValues() {
    String entry =
        "{\"Kind\":\"service-resolver\",\"Name\":\"web\",\"Subsets\":{" + fields(5_000) + "}}";

    assertThat(api.send(ROOT, "PUT", "/v1/config", entry).text()).startsWith("true");
    assertThat(api.send(ROOT, "GET", "/v1/config/service-resolver/web", "").text())
        .contains("\"n4999\"");
  }

  @Test
  void aGuardThatReadsTheBodyDecidesWithItsContent() {
    String token = api.token("service \"db\" { policy = \"write\" }");
    String path = "/v1/agent/connect/authorize";
    String rest =
        "\"ClientCertURI\":\"spiffe://a/ns/default/dc/dc1/svc/web\"," + fields(5_000) + "}";

    assertThat(api.send(token, "POST", path, "{\"Target\":\"db\"," + rest).status()).isEqualTo(200);
    assertThat(api.send(token, "POST", path, "{\"Target\":\"other\"," + rest).status())
        .isEqualTo(403);
  }
}
