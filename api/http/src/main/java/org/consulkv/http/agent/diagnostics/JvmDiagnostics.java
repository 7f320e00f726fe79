package org.consulkv.http.agent.diagnostics;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import jdk.jfr.Configuration;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

/// Takes thread dumps and flight recordings of this process. Both block, and pass through a
/// temporary directory that only this user can read.
final class JvmDiagnostics {
  private static final long MAX_RECORDING_BYTES = 16 << 20;

  /// The only events of a recording. Others contain secrets: the environment, system properties,
  /// the arguments of this and other processes, and the messages of exceptions.
  private static final Set<String> EVENTS =
      Set.of(
          "jdk.ContainerCPUThrottling",
          "jdk.CPUInformation",
          "jdk.CPULoad",
          "jdk.ExecuteVMOperation",
          "jdk.ExecutionSample",
          "jdk.FileForce",
          "jdk.FileRead",
          "jdk.FileWrite",
          "jdk.GarbageCollection",
          "jdk.GCConfiguration",
          "jdk.GCHeapConfiguration",
          "jdk.GCHeapSummary",
          "jdk.GCPhasePause",
          "jdk.JavaMonitorEnter",
          "jdk.JavaThreadStatistics",
          "jdk.NativeMethodSample",
          "jdk.ObjectAllocationSample",
          "jdk.PhysicalMemory",
          "jdk.ResidentSetSize",
          "jdk.SafepointBegin",
          "jdk.ThreadCPULoad",
          "jdk.ThreadPark",
          "jdk.VirtualThreadPinned");

  private JvmDiagnostics() {}

  /// The stacks of all threads as text, including virtual threads.
  static byte[] threads() throws IOException {
    return contentOf(file ->
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .dumpThreads(file.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN));
  }

  /// Records until `end` completes, and returns a file in the format of JDK Flight Recorder.
  ///
  /// @param started runs when events are being recorded
  static byte[] recording(Runnable started, CompletableFuture<?> end) throws IOException {
    try (var recording = new Recording(settings())) {
      recording.setName("consul debug");
      recording.setMaxSize(MAX_RECORDING_BYTES);
      recording.start();
      started.run();
      var _ = end.join();
      recording.stop();
      return contentOf(file -> dump(recording, file));
    }
  }

  private static Map<String, String> settings() throws IOException {
    try {
      var settings = new HashMap<>(Configuration.getConfiguration("profile").getSettings());
      settings.keySet().removeIf(setting -> !EVENTS.contains(setting.split("#", 2)[0]));
      return settings;
    } catch (ParseException e) {
      throw new IOException("the JDK's settings for profiling are invalid", e);
    }
  }

  /// Filters the events again: recordings that run at the same time share all of theirs.
  private static void dump(Recording recording, Path file) throws IOException {
    Path unfiltered = file.resolveSibling("unfiltered.jfr");
    try {
      recording.dump(unfiltered);
      try (var events = new RecordingFile(unfiltered)) {
        events.write(file, event -> EVENTS.contains(event.getEventType().getName()));
      }
    } finally {
      Files.deleteIfExists(unfiltered);
    }
  }

  private interface FileProducer {
    void write(Path file) throws IOException;
  }

  private static byte[] contentOf(FileProducer producer) throws IOException {
    Path directory = Files.createTempDirectory("consul-debug-").toAbsolutePath();
    Path file = directory.resolve("result");
    try {
      producer.write(file);
      return Files.readAllBytes(file);
    } finally {
      Files.deleteIfExists(file);
      Files.delete(directory);
    }
  }
}
