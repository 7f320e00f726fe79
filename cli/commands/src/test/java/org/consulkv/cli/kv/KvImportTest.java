package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KvImportTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"value\"}",
        "{\"key\":\"a\",\"flags\":0,\"value\":\"eA==\"}",
        "null",
        "7",
        "\"a\"",
        "[\"a\"]",
        "[null]",
        "[{}]",
        "[{\"value\":\"eA==\"}]",
        "[{\"key\":7,\"value\":\"eA==\"}]",
        "[{\"key\":\"a\",\"value\":7}]",
        "[{\"key\":\"a\",\"flags\":\"7\"}]",
        "[{\"key\":\"a\",\"flags\":-1}]",
        "[{\"key\":\"a\",\"flags\":1.5}]",
        "[{\"key\":\"a\",\"flags\":18446744073709551616}]",
        "[{\"key\":\"a\",\"value\":\"eA==\"},{\"b\":\"eA==\"}]",
      })
  void writesNothingIfTheFormatIsInvalid(String data) {
    assertThat(shell.run("kv", "import", data)).isEqualTo(1);
    assertThat(shell.err())
        .startsWith("Cannot unmarshal data: expected a list as \"consul kv export\" prints it");
    assertThat(agent.requests()).isEmpty();
  }

  @Test
  void writesNothingIfTheEndOfALongPipeIsMissing() {
    String data = export(3_000, "eHh4".repeat(200));

    assertThat(shell.input(data.substring(0, data.length() - 1)).run("kv", "import", "-"))
        .isEqualTo(1);
    assertThat(shell.err()).startsWith("Cannot unmarshal data: unexpected end of JSON input\n");
    assertThat(agent.requests()).isEmpty();
  }

  /// A second write could undo that of another client, and the first could arrive after the import.
  @ParameterizedTest
  @CsvSource({"2, PUT /v1/kv/k1", "1280, PUT /v1/txn"})
  void failsInsteadOfRepeatingAWriteWhoseResponseIsLost(int keys, String second) {
    agent.keepConnections().on("PUT /v1/kv/k0", 200, "true").on("PUT /v1/txn", 200, "{}");
    agent.onBytes(second, "").on(second, 200, "{}");

    assertThat(shell.run("kv", "import", export(keys, "eA=="))).isEqualTo(1);
    assertThat(agent.requests()).hasSize(2);
    assertThat(agent.connections()).isEqualTo(1);
  }

  @Test
  void leavesOutTheKeysThatControlARollout() {
    agent.on("PUT /v1/kv/web/a", 200, "true");
    String data = "[{\"key\":\"web/..retry\"},{\"key\":\"web/.now\"},{\"key\":\"web/a\"}]";

    assertThat(shell.run("kv", "import", data)).isZero();
    assertThat(agent.requests()).hasSize(1);
  }

  @Test
  void writesManyKeysInTransactions() {
    agent.keepConnections().on("PUT /v1/txn", 200, "{}");

    assertThat(shell.input(export(1_280, "eHh4".repeat(300))).run("kv", "import", "-")).isZero();
    assertThat(agent.requests()).hasSize(20);
    assertThat(shell.out().lines())
        .containsExactlyElementsOf(
            IntStream.range(0, 1_280).mapToObj(i -> "Imported: k" + i).toList());
  }

  @Test
  void stopsAtTheKeyForWhichATransactionIsRefused() {
    agent.keepConnections().on("PUT /v1/txn", 200, "{}").on("PUT /v1/txn", 409, "{}");
    agent.on("PUT /v1/kv/k64", 200, "true").on("PUT /v1/kv/k65", 403, "Permission denied");

    assertThat(shell.run("kv", "import", export(1_280, "eA=="))).isEqualTo(1);
    assertThat(shell.out()).endsWith("Imported: k63\nImported: k64\n");
    assertThat(shell.err()).startsWith("Error! Failed writing data for key k65: ");
  }

  @Test
  void showsProgressOnATerminal() {
    agent.on("PUT /v1/kv/k0", 200, "true");

    shell.showingProgressAfter(Duration.ZERO).run("kv", "import", export(1, "eA=="));
    assertThat(shell.err()).contains("\rChecking: ", "\rImporting: 1 of 1 keys (100 %)");
    assertThat(shell.out()).isEqualTo("Imported: k0\n");
  }

  @Test
  void anExportPrintsKeysBeforeAllAreParsed() {
    String entries =
        export(1_000, "eHh4".repeat(100)).replace("key", "Key").replace("value", "Value");
    agent.on("GET /v1/kv/?details=&recurse=", 200, entries.replace("]", ",{"));

    assertThat(shell.showingProgressAfter(Duration.ZERO).run("kv", "export")).isEqualTo(1);
    assertThat(shell.out()).startsWith("[\n\t{\n\t\t\"key\": \"k0\",").doesNotContain("]");
    assertThat(shell.err()).contains("\rExporting: ", "unexpected end of JSON input");
  }

  /// Otherwise a pager or a slow pipe would stall the connection, and the agent would close it.
  @ParameterizedTest
  @CsvSource({
    "kv export, details=&recurse=",
    "kv get -recurse, recurse=",
    "kv get -keys, keys=&separator=%2F"
  })
  void printsNothingOfALongListBeforeAllOfItHasArrived(String command, String query) {
    String entries =
        export(4_000, "eHh4".repeat(100)).replace("key", "Key").replace("value", "Value");
    String request = "GET /v1/kv/a?" + query;
    agent.onBytes(
        request, "HTTP/1.1 200 OK\r\nContent-Length: 9999999\r\n\r\n" + entries.replace("]", ","));
    agent.on(request, 200, entries);
    String[] arguments = (command + " a").split(" ", -1);

    assertThat(shell.run(arguments)).isEqualTo(1);
    assertThat(shell.err()).contains("unexpected EOF");
    assertThat(shell.out()).isEmpty();

    assertThat(shell.run(arguments)).isZero();
    assertThat(shell.out().lines().count()).isGreaterThanOrEqualTo(4_000);
  }

  private static String export(int keys, String base64) {
    return IntStream.range(0, keys)
        .mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":\"" + base64 + "\"}")
        .collect(Collectors.joining(",", "[", "]"));
  }
}
