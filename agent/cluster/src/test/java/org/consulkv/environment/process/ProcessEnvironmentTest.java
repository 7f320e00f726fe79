package org.consulkv.environment.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.consulkv.environment.AgentException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessEnvironmentTest {
  @TempDir Path folder;

  @Test
  void writesAndDeletesThePidFile() {
    Path file = folder.resolve("pid");
    try (PidFile _ = PidFile.write(file)) {
      assertThat(file).hasContent(Long.toString(ProcessHandle.current().pid()));
    }
    assertThat(file).doesNotExist();
  }

  @Test
  void rejectsAnInvalidPidFile() {
    assertThatThrownBy(() -> PidFile.write(folder))
        .isInstanceOf(AgentException.class)
        .hasMessageContaining("is a directory");
    assertThatThrownBy(() -> PidFile.write(folder.resolve("no/such")))
        .hasMessageContaining("Could not write pid file");
  }

  @Test
  void requiresMoreFileDescriptorsThanOneClientMayUse() {
    FileDescriptorLimit.requireEnough(200, OptionalLong.of(220));
    FileDescriptorLimit.requireEnough(200, OptionalLong.empty());
    FileDescriptorLimit.requireEnough(0, OptionalLong.of(10));
    assertThatThrownBy(() -> FileDescriptorLimit.requireEnough(200, OptionalLong.of(219)))
        .hasMessage(
            "system allows a max of 219 file descriptors, but limits.http_max_conns_per_client:"
                + " 200 needs at least 220");
  }

  @Test
  void readsTheSoftLimitOfFileDescriptors() {
    assertThat(
            FileDescriptorLimit.parse(
                List.of(
                    "Limit  Soft  Hard", "Max open files            1024                 4096")))
        .hasValue(1024);
    assertThat(FileDescriptorLimit.parse(List.of("Max open files  unlimited  unlimited")))
        .isEmpty();
  }

  @Test
  void rejectsAServerPortInUse() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> ServerPort.requireFree("127.0.0.1", taken.getLocalPort()))
          .isInstanceOf(AgentException.class)
          .hasMessage(
              "Failed to start Consul server: Failed to start RPC layer: listen tcp 127.0.0.1:"
                  + taken.getLocalPort()
                  + ": bind: address already in use");
    }
  }

  @Test
  void readsIgnoredSignalsFromTheMask() {
    assertThat(IgnoredSignals.isIgnored(0b10, 2)).isTrue();
    assertThat(IgnoredSignals.isIgnored(0b10, 1)).isFalse();
    assertThat(IgnoredSignals.isIgnored(1L << 14, 15)).isTrue();
  }
}
