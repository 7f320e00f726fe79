package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.GZIPOutputStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.base.tar.Tar;

/// `consul snapshot restore` of a file in the format of HashiCorp Consul into a durable server.
record ConsulRestore(int keys) implements Workload {
  @Override
  public Measurement run(Setting setting) throws IOException {
    Path file = Files.createTempFile("consul-benchmark", ".snap");
    try (ServerProcess server = ServerProcess.durable(setting.consul())) {
      write(file);
      Client.awaitOk(server, Requests.put("bench/first").with(0));
      var command =
          new ProcessBuilder(
                  setting.consul().toString(),
                  "snapshot",
                  "restore",
                  "-http-addr=127.0.0.1:" + server.http().getPort(),
                  file.toString())
              .redirectErrorStream(true);
      command.environment().keySet().removeIf(name -> name.startsWith("CONSUL_"));
      command.environment().put("CONSUL_BUILD", "0");
      double cpuBefore = server.cpuSeconds();
      long start = System.nanoTime();
      Process process = command.start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException("the restore failed: " + output);
      }
      double seconds =
          (Client.awaitOk(server, Requests.get("/v1/kv/" + key(keys - 1))) - start) / 1e9;
      return Measurement.of(
          seconds,
          "%.2f s until the last key is read | %.1f s | %.0f MB resident",
          seconds,
          server.cpuSeconds() - cpuBefore,
          server.residentBytes() / 1e6);
    } finally {
      Files.delete(file);
    }
  }

  private String key(int number) {
    return "bench/many/" + (keys + number);
  }

  private void write(Path file) throws IOException {
    MsgWriter state = new MsgWriter().map(1).text("LastIndex").integer(keys);
    for (int i = 0; i < keys; i++) {
      state.type(2).map(7).text("CreateIndex").integer(i + 1L).text("Flags").integer(0);
      state.text("Key").text(key(i)).text("LockIndex").integer(0);
      state.text("ModifyIndex").integer(i + 1L).text("Session").text("");
      state.text("Value").text("the value of key " + i);
    }
    Bytes content = state.toBytes();
    Bytes meta =
        Bytes.utf8(
            "{\"Version\":1,\"Index\":" + keys + ",\"Term\":1,\"Size\":" + content.length() + "}");
    try (OutputStream tar = new GZIPOutputStream(Files.newOutputStream(file), 1 << 16)) {
      add(tar, "meta.json", meta);
      add(tar, "state.bin", content);
      add(
          tar,
          "SHA256SUMS",
          Bytes.utf8(sum(meta) + "  meta.json\n" + sum(content) + "  state.bin\n"));
      Tar.writeEnd(tar);
    }
  }

  private static void add(OutputStream tar, String name, Bytes content) throws IOException {
    Tar.writeHeader(tar, name, content.length(), 0);
    content.writeTo(tar);
    Tar.writePadding(tar, content.length());
  }

  private static String sum(Bytes content) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(content.shared()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
