package org.consulkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.consulkv.http.listener.RawClient;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class DiagnosticsRoutesTest {
  private static final String THREADS = "/v1/agent/debug/threads";
  private static final String RECORDING = "/v1/agent/debug/recording?seconds=";

  @TempDir Path folder;

  @Test
  void needEnableDebugWithoutAccessControl() {
    try (var api = new RunningApi("enable_debug = false")) {
      assertThat(api.send("", "GET", THREADS, "").text()).contains("enable_debug");
      assertThat(api.send("", "GET", RECORDING + 1, "").status()).isEqualTo(403);
    }
  }

  @Test
  void dumpsTheStacksOfAllThreads() {
    try (var api = new RunningApi("enable_debug = true")) {
      assertThat(api.send("", "GET", THREADS, "").text()).contains("DiagnosticsRoutesTest");
    }
  }

  @Test
  void pointsFromTheProfilesOfGoToConsulDebug() {
    try (var api = new RunningApi("enable_debug = true")) {
      RawClient.Answer profile = api.send("", "GET", "/debug/pprof/heap", "");
      assertThat(profile.status()).isEqualTo(501);
      assertThat(profile.text()).contains("consul debug");
    }
  }

  @Test
  void recordsNoSecretsEvenBesideARecordingThatDoes() throws IOException {
    try (var api = new RunningApi("enable_debug = true");
        var other = new Recording()) {
      other.enable("jdk.InitialEnvironmentVariable");
      other.enable("jdk.JVMInformation");
      other.enable("jdk.InitialSystemProperty");
      other.start();
      byte[] recorded = api.send("", "GET", RECORDING + 1, "").body().toArray();

      assertThat(RecordingFile.readAllEvents(Files.write(folder.resolve("a.jfr"), recorded)))
          .extracting(event -> event.getEventType().getName())
          .contains("jdk.GCConfiguration")
          .doesNotContain("jdk.InitialEnvironmentVariable", "jdk.JVMInformation");
      assertThat(new String(recorded, ISO_8859_1).contains(System.getenv("PATH"))).isFalse();
    }
  }

  @Test
  void takesOneRecordingAtATimeAndEndsItWithItsConnection() throws IOException {
    try (var api = new RunningApi("enable_debug = true")) {
      assertThat(api.send("", "GET", RECORDING + 301, "").status()).isEqualTo(400);
      try (RawClient client = api.client()) {
        client.send("GET " + RECORDING + "300 HTTP/1.1\r\nHost: x\r\n\r\n");
        Await.until(DiagnosticsRoutesTest::isRecording);
        assertThat(api.send("", "GET", RECORDING + 1, "").status()).isEqualTo(409);
      }
      Await.until(() -> !isRecording());
    }
  }

  private static boolean isRecording() {
    return FlightRecorder.getFlightRecorder().getRecordings().stream()
        .anyMatch(recording -> recording.getName().equals("consul debug"));
  }
}
