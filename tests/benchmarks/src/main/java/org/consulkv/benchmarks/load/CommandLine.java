package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import org.consulkv.benchmarks.load.Workload.Measurement;

/// `consul kv get`: wall time of the whole process.
final class CommandLine implements Workload {
  private static final int RUNS = 30;

  @Override
  public Measurement run(Setting setting) throws IOException {
    try (ServerProcess server = ServerProcess.dev(setting.consul())) {
      Client.awaitOk(server, Requests.put("bench/key").with(0));
      List<String> command =
          List.of(
              setting.consul().toString(),
              "kv",
              "get",
              "-http-addr=127.0.0.1:" + server.http().getPort(),
              "bench/key");
      double[] millis = new double[RUNS];
      for (int i = 0; i < RUNS; i++) {
        setting.turns().pass();
        long start = System.nanoTime();
        run(command);
        millis[i] = (System.nanoTime() - start) / 1e6;
      }
      Arrays.sort(millis);
      double median = millis[RUNS / 2];
      return Measurement.of(
          median,
          "%.0f ms median | | fastest %.0f ms, slowest %.0f ms",
          median,
          millis[0],
          millis[RUNS - 1]);
    }
  }

  private static void run(List<String> command) throws IOException {
    ProcessBuilder builder = Programs.builder(command);
    builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
    builder.redirectError(ProcessBuilder.Redirect.INHERIT);
    try {
      int status = builder.start().waitFor();
      if (status != 0) {
        throw new IOException(command + ": exit status " + status);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("while " + command + " ran").initCause(e);
    }
  }
}
