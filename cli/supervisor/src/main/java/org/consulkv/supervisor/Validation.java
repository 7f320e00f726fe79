package org.consulkv.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.process.ChildProcesses;
import org.consulkv.base.text.GoDuration;

/// The command of `-validate`. In it, `{}` stands for the folder of the new files.
///
/// @param command for `/bin/sh`
public record Validation(String command, Duration timeout, Map<String, String> environment)
    implements Validator {

  /// The end of the output that is kept, because the error usually comes last.
  private static final int OUTPUT_BYTES = 400;

  /// The time for the last output, which a background process may keep open.
  private static final Duration LAST_OUTPUT = Duration.ofSeconds(1);

  /// Runs the command, and returns why it rejects the files; empty if it accepts them. At the
  /// timeout or an interrupt, it is killed with its descendants.
  @Override
  public Optional<Rejection> check(Path folder) throws IOException, InterruptedException {
    ProcessBuilder builder =
        ChildProcesses.builder(
                List.of("/bin/sh", "-c", ShellTemplate.fill(command, folder.toString())),
                environment)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true);
    Process process = ChildProcesses.start(builder);
    var output = new Tail();
    Thread reader = Thread.ofVirtual().name("validation").start(() -> output.fill(process));
    try {
      if (!process.waitFor(timeout)) {
        return Optional.of(
            new Rejection(
                "-validate has not ended within " + GoDuration.format(timeout),
                output.line(folder)));
      }
      boolean _ = reader.join(LAST_OUTPUT);
      return process.exitValue() == 0
          ? Optional.empty()
          : Optional.of(
              new Rejection("-validate exited with " + process.exitValue(), output.line(folder)));
    } finally {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /// The last bytes of the output.
  ///
  /// Threading: guarded by its own lock.
  private static final class Tail extends OutputStream {
    private byte[] kept = {};

    void fill(Process process) {
      try {
        boolean _ = ChildProcesses.readOutput(process, this);
      } catch (IOException | InterruptedException e) {
        byte[] note = (" (the output could not be read: " + e + ")").getBytes(UTF_8);
        write(note, 0, note.length);
      }
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
      byte[] all = Arrays.copyOf(kept, kept.length + length);
      System.arraycopy(bytes, offset, all, kept.length, length);
      kept = Arrays.copyOfRange(all, Math.max(0, all.length - OUTPUT_BYTES), all.length);
    }

    /// Returns the output as one line. It names files without their folder, which is temporary and
    /// differs between instances.
    synchronized String line(Path folder) {
      return new String(kept, UTF_8)
          .replace(folder + "/", "")
          .replaceAll("[\\s\\p{Cc}]+", " ")
          .strip();
    }
  }
}
