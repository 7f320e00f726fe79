package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KvTreeCommandsTest {
  private static final String TREE =
      """
      [{"Key":"a/1","Flags":0,"Value":"MQ==","LockIndex":0,"CreateIndex":1,"ModifyIndex":2},
       {"Key":"a/2","Flags":7,"Value":null,"LockIndex":0,"CreateIndex":3,"ModifyIndex":4}]\
      """;

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void printsALineForEachKey() {
    agent.on("GET /v1/kv/a/?recurse=", 200, TREE);
    assertThat(shell.run("kv", "get", "-recurse", "a/")).isZero();
    assertThat(shell.out()).isEqualTo("a/1:1\na/2:\n");
  }

  @Test
  void succeedsIfThereAreNoKeys() {
    assertThat(shell.run("kv", "get", "-recurse", "nosuch")).isZero();
    assertThat(shell.run("kv", "get", "-keys", "nosuch")).isZero();
    assertThat(shell.out()).isEmpty();
  }

  @Test
  void anExportOmitsTheKeysThatEndWithTheirSession() {
    agent
        .on(
            "GET /v1/kv/a/?details=&recurse=",
            200,
            """
            [{"Key":"a/hidden","Session":"s3"},{"Key":"a/leader","Session":"s1"},
             {"Key":"a/plain"},{"Key":"a/worker","Session":"s2"}]
            """)
        .on(
            "GET /v1/session/list",
            200,
            """
            [{"ID":"s1","Behavior":"release"},{"ID":"s2","Behavior":"delete"}]
            """);
    assertThat(shell.run("kv", "export", "a/")).isZero();
    assertThat(shell.out()).contains("a/hidden", "a/leader", "a/plain").doesNotContain("a/worker");
    assertThat(shell.err()).contains("session:read");
  }

  @Test
  void listsKeysUpToTheSeparator() {
    agent
        .on("GET /v1/kv/a?keys=&separator=%2F", 200, "[\"a/\"]")
        .on("GET /v1/kv/a?keys=", 200, "[\"a/1\"]");
    shell.run("kv", "get", "-keys", "a");
    assertThat(shell.out()).isEqualTo("a/\n");
    shell.run("kv", "get", "-keys", "-separator=", "a");
    assertThat(shell.out()).isEqualTo("a/1\n");
  }

  @Test
  void warnsThatAPurgeDoesNotCoverAPrefix() {
    agent
        .on("PUT /v1/kv-purge/a?details=", 200, "{}")
        .on("PUT /v1/kv-purge/a/?details=", 200, "{}");
    assertThat(shell.run("kv", "purge", "a")).isZero();
    assertThat(shell.err()).isEmpty();
    assertThat(shell.run("kv", "purge", "a/")).isZero();
    assertThat(shell.err()).contains("keys under a/ were not purged");
  }

  @Test
  void countsTheKeysThatARollbackHasSkipped() {
    agent.on("PUT /v1/kv-rollback/a?at=5&require-undo=", 200, "{\"Written\": 0, \"Skipped\": 1}");
    assertThat(shell.run("kv", "rollback", "-at=5", "a")).isZero();
    assertThat(shell.out())
        .isEqualTo(
            """
            Skipped 1 key of sessions with Behavior=delete
            No changes: nothing to roll back in a
            """);
  }

  @Test
  void reportsNoSuccessForAPurgeOfAnUnknownKey() {
    agent.on("PUT /v1/kv-purge/a?details=", 200, "{\"UnknownKey\": true}");
    assertThat(shell.run("kv", "purge", "a")).isOne();
    assertThat(shell.out()).doesNotContain("Success");
  }

  @Test
  void namesTheBackupsThatKeepPurgedValues() {
    agent.on(
        "PUT /v1/kv-purge/a?details=",
        200,
        """
        {"Backups": [{"Server": "s1", "Known": true, "Files": ["/b/1.snap"]},
                     {"Server": "s2", "Known": false, "Files": []}]}\
        """);
    assertThat(shell.run("kv", "purge", "a")).isZero();
    assertThat(shell.out()).contains("s1: /b/1.snap", "s2: unknown", "your own snapshots");
  }

  @Test
  void exportsAndImportsTtls() {
    agent
        .on("GET /v1/kv/a?details=&recurse=", 200, "[{\"Key\":\"a\",\"TTL\":\"30s\"}]")
        .on("PUT /v1/kv/a?ttl=30s", 200, "true");
    assertThat(shell.run("kv", "export", "a")).isZero();
    assertThat(shell.run("kv", "import", shell.out())).isZero();
    assertThat(shell.out()).isEqualTo("Imported: a\n");
  }

  @Test
  void exportsKeysAsJson() {
    agent.on("GET /v1/kv/a/?details=&recurse=", 200, TREE);
    assertThat(shell.run("kv", "export", "a/")).isZero();
    assertThat(shell.out())
        .isEqualTo(
            """
            [
            \t{
            \t\t"key": "a/1",
            \t\t"flags": 0,
            \t\t"value": "MQ=="
            \t},
            \t{
            \t\t"key": "a/2",
            \t\t"flags": 7,
            \t\t"value": ""
            \t}
            ]
            """);
    assertThat(shell.run("kv", "export", "nosuch")).isZero();
    assertThat(shell.out()).isEqualTo("[]\n");
  }

  @Test
  void importsKeysUnderAPrefix() {
    agent.keepConnections();
    agent.on("PUT /v1/kv/copy/a/1?flags=7", 200, "true").on("PUT /v1/kv/copy/b", 200, "true");
    String data = "[{\"key\":\"a/1\",\"flags\":7,\"value\":\"YQ==\"},{\"Key\":\"b\"}]";
    assertThat(shell.run("kv", "import", "-prefix=copy", data)).isZero();
    assertThat(shell.out()).isEqualTo("Imported: copy/a/1\nImported: copy/b\n");
    assertThat(agent.requests())
        .containsExactly("PUT /v1/kv/copy/a/1?flags=7 a", "PUT /v1/kv/copy/b");
  }

  @Test
  void refusesToImportInvalidJson() {
    assertThat(shell.input("not json").run("kv", "import", "-")).isEqualTo(1);
    assertThat(shell.err())
        .startsWith(
            "Cannot unmarshal data: invalid character 'o' in literal null (expecting 'u')\n");
  }

  @Test
  void deletesAllKeysUnderAPrefix() {
    agent.on("DELETE /v1/kv/a/?recurse=&require-undo=", 200, "true");
    assertThat(shell.run("kv", "delete", "-recurse", "a/")).isZero();
    assertThat(shell.out()).isEqualTo("Success! Deleted keys with prefix: a/\n");
  }

  @Test
  void refusesToWaiveTheUndoOfADeleteThatSavesNoSnapshot() {
    assertThat(shell.run("kv", "delete", "-allow-no-undo", "a")).isEqualTo(1);
    assertThat(shell.err()).contains("-allow-no-undo needs -recurse");
  }

  @Test
  void refusesToDeleteWithoutAKey() {
    agent.on("DELETE /v1/kv/a?cas=5", 200, "false");
    assertThat(shell.run("kv", "delete", "")).isEqualTo(1);
    assertThat(shell.err()).isEqualTo("Error! Missing KEY argument\n");
    assertThat(shell.run("kv", "delete", "-cas", "-modify-index=5", "a")).isEqualTo(1);
    assertThat(shell.err()).startsWith("Error! Did not delete key a: CAS failed\n");
  }

  @Test
  void reportsARecursiveDeleteOnlyOnATerminal() {
    agent
        .on("DELETE /v1/kv/app?recurse=&require-undo=", 200, "true")
        .on("GET /v1/kv/app?keys=", 200, "[\"app\",\"app/a\",\"apple/x\",\"apple/y\",\"apps\"]")
        .on("GET /v1/kv-rollback/app?at=now&recurse=", 400, "History is disabled");

    assertThat(shell.run("kv", "delete", "-recurse", "app")).isZero();
    String out = shell.out();
    assertThat(shell.err()).isEmpty();
    assertThat(agent.requests()).hasSize(1);

    assertThat(shell.onScreen().run("kv", "delete", "-recurse", "app")).isZero();
    assertThat(shell.out()).isEqualTo(out);
    assertThat(shell.err())
        .startsWith("Deleted 5 keys.\nWarning: that includes 3 outside \"app/\": apple/, apps.")
        .contains("consul kv export -snapshot=FILE");
  }

  @ParameterizedTest
  @CsvSource({"200, consul kv rollback -datacenter=b -recurse -at=7 a/", "410, from a backup"})
  void offersARollbackIfTheHistoryHasTheDeletedKeys(int status, String advice) {
    agent
        .on("DELETE /v1/kv/a/?dc=b&recurse=&require-undo=", 200, "true")
        .on("GET /v1/kv/a/?dc=b&keys=", 200, "[\"a/1\"]")
        .on("GET /v1/kv-rollback/a/?at=now&dc=b&recurse=", 200, "{\"At\":7}")
        .on("GET /v1/kv/a/?at=7&dc=b&keys=&limit=1", status, "[]");

    assertThat(shell.onScreen().run("kv", "delete", "-datacenter=b", "-recurse", "a/")).isZero();
    assertThat(shell.err()).startsWith("Deleted 1 key.\nHint: ").contains(advice);
  }
}
