package org.consulkv.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.GZIPOutputStream;
import org.consulkv.base.tar.Tar;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
  private static final String META =
      "{\"Version\":1,\"ID\":\"2-5-99\",\"Index\":5,\"Term\":2,\"Size\":40}";
  private static final String STATE = "KVS a/b/c 3000\nKVS a/b/d 10\nSession - 20";

  private final CliRunner shell = new CliRunner();
  @TempDir private Path folder = Path.of("");

  @Test
  void printsTheSizeOfEachRecordType() throws IOException {
    assertThat(shell.run("snapshot", "inspect", file(STATE, sum(STATE)))).isZero();
    assertThat(shell.out())
        .isEqualTo(
            """
             ID           2-5-99
             Size         40
             Index        5
             Term         2
             Version      1

             Type                      Count      Size
             ----                      ----       ----
             KVS                       2          2.9KB
             Session                   1          20B
             ----                      ----       ----
             Total                                3KB
            """);
  }

  @Test
  void printsTheSizeOfKeysAndJson() throws IOException {
    String file = file(STATE, sum(STATE));
    shell.run("snapshot", "inspect", "-kvdetails", file);
    assertThat(shell.out()).contains(" a/b                       2          2.9KB\n");
    shell.run("snapshot", "inspect", "-kvdetails", "-kvdepth=3", "-kvfilter=a/b/d", file);
    assertThat(shell.out())
        .contains(" a/b/d                     1          10B\n")
        .doesNotContain("a/b/c");
    shell.run("snapshot", "inspect", "-format=json", file);
    assertThat(shell.out()).contains("\"TotalSize\": 3030,").contains("\"StatsKV\": [],");
  }

  @Test
  void refusesAFileThatIsNotASnapshot() throws IOException {
    Path junk = Files.writeString(folder.resolve("junk"), "junk");
    assertThat(shell.run("snapshot", "inspect", junk.toString())).isEqualTo(1);
    assertThat(shell.err())
        .startsWith("Error reading snapshot: failed to decompress snapshot: unexpected EOF\n");
    Files.writeString(junk, "a longer piece of junk");
    shell.run("snapshot", "inspect", junk.toString());
    assertThat(shell.err())
        .startsWith(
            "Error reading snapshot: failed to decompress snapshot: gzip: invalid header\n");
    shell.run("snapshot", "inspect", "nosuch");
    assertThat(shell.err())
        .startsWith("Error opening snapshot file: open nosuch: no such file or directory\n");
  }

  @Test
  void verifiesTheChecksumsInADryRun() throws IOException {
    assertThat(shell.run("snapshot", "restore", "-dry-run", file(STATE, sum(STATE)))).isZero();
    assertThat(shell.run("snapshot", "restore", "-dry-run", file(STATE, sum("other"))))
        .isEqualTo(1);
    assertThat(shell.err()).contains("hash check failed");
  }

  @Test
  void refusesASnapshotWithAWrongChecksum() throws IOException {
    assertThat(shell.run("snapshot", "inspect", file(STATE, sum("another state")))).isEqualTo(1);
    assertThat(shell.err())
        .isEqualTo(
            "Error reading snapshot: failed checking integrity of snapshot: hash check failed for"
                + " \"state.bin\"\n");
  }

  @Test
  void refusesATruncatedSnapshot() throws IOException {
    Path file = Path.of(file(STATE, sum(STATE)));
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, whole.length - 20));
    assertThat(shell.run("snapshot", "inspect", file.toString())).isEqualTo(1);
    assertThat(shell.err())
        .startsWith("Error reading snapshot: failed to decompress snapshot: unexpected EOF\n");
  }

  @Test
  void decodesOnlyAFileThatIsIntact() throws IOException {
    assertThat(shell.run("snapshot", "decode", file(STATE, sum(STATE)))).isZero();
    assertThat(shell.out())
        .isEqualTo("{\"Data\":" + META + ",\"Type\":\"SnapshotHeader\"}\n" + STATE);
    assertThat(shell.err()).isEqualTo("Warning: the output omits\n  1 row\n");

    assertThat(shell.run("snapshot", "decode", file(STATE, sum("other")))).isEqualTo(1);
    assertThat(shell.out()).isEmpty();
  }

  @Test
  void appendsFactsAboutTheAgentToTheNameOfTheFile() throws IOException {
    String archive =
        Files.readString(Path.of(file(STATE, sum(STATE))), StandardCharsets.ISO_8859_1);
    try (var agent = new FakeAgent()) {
      agent.on(
          "GET /v1/agent/self",
          200,
          """
          {"Config": {"Version": "1.2.3", "Datacenter": "eu", "NodeName": "a/b"}, "Stats": {"consul": {"leader": "true"}}}\
          """);
      agent.onBytes(
          "GET /v1/snapshot",
          ("HTTP/1.1 200 OK\r\nContent-Length: " + archive.length() + "\r\n\r\n" + archive)
              .getBytes(StandardCharsets.ISO_8859_1));
      CliRunner save = CliRunner.of(agent);
      String file = folder.resolve("backup.snap").toString();

      assertThat(save.run("snapshot", "save", "-append-filename=status,dc,version,node", file))
          .as(save.err())
          .isZero();
      assertThat(folder.resolve("backup-1.2.3-eu-a_b-leader.snap")).exists();
      assertThat(save.run("snapshot", "save", "-append-filename=date", file)).isEqualTo(1);
      assertThat(save.err()).startsWith("Invalid -append-filename");
    }
  }

  private String file(String state, String stateSum) throws IOException {
    ByteArrayOutputStream tar = new ByteArrayOutputStream();
    add(tar, "meta.json", META);
    add(tar, "state.bin", state);
    add(tar, "SHA256SUMS", sum(META) + "  meta.json\n" + stateSum + "  state.bin\n");
    Tar.writeEnd(tar);
    ByteArrayOutputStream zipped = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(zipped)) {
      tar.writeTo(gzip);
    }
    return Files.write(folder.resolve("file.snap"), zipped.toByteArray()).toString();
  }

  private static void add(ByteArrayOutputStream tar, String name, String text) throws IOException {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    Tar.writeHeader(tar, name, content.length, 0);
    tar.writeBytes(content);
    Tar.writePadding(tar, content.length);
  }

  private static String sum(String text) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
